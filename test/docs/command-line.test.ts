import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { builtCommandLine } from '../cli/support/in-process.ts'
import { ROOT } from '../support/compiler.ts'

const page = readFileSync(join(ROOT, 'docs/reference/command-line.md'), 'utf8')
/** The first cell of every table row. */
const entries = page.split('\n').flatMap((line) => (line.startsWith('| ') ? [line.split(' | ')[0]!.slice(2)] : []))

test('the command-line reference has a row for every command', async () => {
  const program = await builtCommandLine().createProgram()
  const commands = program.commands.map((command) => command.name())
  expect(commands).toContain('run')
  expect(commands.filter((name) => !entries.some((entry) => entry.includes(`\`petrel ${name}\``)))).toEqual([])
})

test('the command-line reference has a row for every exit code', () => {
  expect(entries.filter((entry) => /^\d+$/.test(entry))).toEqual(Object.values(ExitCode).map(String))
})
