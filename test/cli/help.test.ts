import type { Command, OptionValues } from 'commander'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { builtCommandLine, petrelInProcess } from './support/in-process.ts'

const { createProgram } = builtCommandLine()

/** Parses a command line without running the command. Throws if it is invalid. */
async function optionsOf(line: string): Promise<OptionValues | undefined> {
  let options: OptionValues | undefined
  const replaceActions = (command: Command): void => {
    command.action(() => void (options = command.opts()))
    command.commands.forEach(replaceActions)
  }
  const program = await createProgram()
  replaceActions(program)
  program.parse(line.split(' '), { from: 'user' })
  return options
}

test('help leads with the three ways to test, and groups all commands under headings', async () => {
  const { stdout } = await petrelInProcess(ROOT, ['--help'])
  const steps = stdout.match(/(?<=^ {2}\d\. .* petrel ).*?(?= {2})/gm) ?? []
  expect(steps).toEqual(['init --async', 'init --machine', 'test -- npm test'])
  for (const step of steps) expect(await optionsOf(step)).toBeDefined()
  expect(stdout).toMatch(/Show help\n\nStart here:\n {2}init /)
  expect(stdout).not.toContain('Commands:')
})

const NAMES = (await createProgram()).commands.map((command) => command.name())

test.each(NAMES)('%s --help has valid examples', async (name) => {
  const { stdout } = await petrelInProcess(ROOT, [name, '--help'])
  const examples = stdout.match(/(?<=\$ petrel ).*/g) ?? []
  expect(examples.map((example) => example.split(' ')[0])).toContain(name)
  for (const example of examples) expect(await optionsOf(example)).toBeDefined()
})

test.each([
  ['fleet work', '--redis-timeout', '--patience', '2s', { patience: 2000 }],
  ['fleet run', '--redis-timeout', '--patience', '2s', { patience: 2000 }],
  ['setup raft-kv', '--nodes', '--servers', '3', { servers: 3 }],
])('%s accepts both %s and %s', async (command, alias, original, value, expected) => {
  for (const flag of [`${alias} `, `${alias}=`, `${original} `])
    expect(await optionsOf(`${command} ${flag}${value}`)).toMatchObject(expected)
})
