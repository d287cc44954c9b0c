import type { Command, Option } from 'commander'
import { describe, expect, test, vi } from 'vitest'
import { findRequest } from '../../commands/options/check-options.ts'
import { commandLineOf, OPTION_RULES, pathOf } from '../../commands/catalogue/all-options.ts'
import { builtCommandLine } from './support/in-process.ts'

const { createProgram } = builtCommandLine()

function commandsBelow(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => [child, ...commandsBelow(child)])
}

const COMMANDS = new Map(commandsBelow(await createProgram()).map((command) => [pathOf(command), command]))

/** Parses a command line with the real checks, but runs no command. */
async function tryLine(line: string) {
  const program = await createProgram()
  let started: Command | undefined
  for (const command of commandsBelow(program)) command.action(() => void (started = command))
  let stderr = ''
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((stderr += text)))
  try {
    program.parse(line.split(' '), { from: 'user' })
    return { outcome: stderr === '' ? 'taken' : 'warned', message: stderr, started }
  } catch (error) {
    return { outcome: 'refused', message: (error as Error).message, started }
  } finally {
    write.mockRestore()
  }
}

const STORES = ['raft-kv', 'dht-kv', 'distrisearch']
const PIPELINES = ['coffee-shop', 'bike-rides']
const SYSTEMS = [...STORES, ...PIPELINES]

/** Arguments that select each request of the table. */
const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  run: ['--exhaustive --deviations 1', '--exhaustive', '--watch', '--deployed', 'raft-kv'],
  'fleet run': ['--exhaustive --deviations 1', 'raft-kv'],
  replay: ['. --branch end', '.', 'raft-kv', 'failure.token'],
  chaos: ['distrisearch --https', 'raft-kv'],
  record: ['--from api.har', 'npm test'],
  setup: [...SYSTEMS, 'own'],
  up: [...SYSTEMS, 'own'],
  node: [...SYSTEMS.map((system) => `${system} n1`), 'dht-kv', 'distrisearch', 'own n1'],
  client: [
    ...STORES.flatMap((system) => [`${system} verify file`, `${system} get key`]),
    'raft-kv recover n1 file',
    'dht-kv certificate',
    'dht-kv remove',
    'dht-kv replace',
    'distrisearch remove',
    ...['add', 'replace n1', 'checkpoint folder every=1h'].map((request) => `distrisearch ${request}`),
    ...PIPELINES.flatMap((system) => [system, `${system} status`]),
    'own {}',
  ],
}

const VALUES: Readonly<Record<string, string>> = { '--nemesis': 'kill', '--shard': '1/2', '--time-zone': 'UTC' }

function wordsOf({ long, required, argChoices, flags }: Option): string {
  if (!required) return long!
  return `${long} ${VALUES[long!] ?? argChoices?.[0] ?? (flags.endsWith('<time>') ? '2s' : '2')}`
}

function requestOf(path: string, command: Command) {
  return findRequest(OPTION_RULES[path]!, commandLineOf(command))
}

test('the table lists every command that has options', () => {
  const withOptions = [...COMMANDS].filter(([, { options }]) => options.length > 0).map(([path]) => path)
  expect(Object.keys(OPTION_RULES).sort()).toEqual(withOptions.sort())
})

test('the table names only options that exist, and some request takes each option', () => {
  const existing = new Set([...COMMANDS.values()].flatMap(({ options }) => options.map(({ long }) => long)))
  for (const [path, { requests = [], needs = {}, exceptions = [] }] of Object.entries(OPTION_RULES)) {
    const own = COMMANDS.get(path)!.options.map(({ long }) => long!)
    const taken = requests.flatMap(({ takes }) => takes)
    const named = [...taken, ...Object.entries(needs).flat()]
    const unknown = [
      ...named.filter((flag) => !own.includes(flag)),
      ...exceptions.flatMap(({ flags }) => flags).filter((flag) => !existing.has(flag)),
    ]
    const undeclared = requests.length === 0 ? [] : own.filter((flag) => !taken.includes(flag))
    expect({ path, unknown, undeclared }).toEqual({ path, unknown: [], undeclared: [] })
  }
})

describe.each(Object.entries(OPTION_RULES).filter(([, { requests }]) => requests))('petrel %s', (path, rules) => {
  const lines = (EXAMPLES[path] ?? []).map((words) => `${path} ${words}`)
  const { options } = COMMANDS.get(path)!

  test('has an example of each request', async () => {
    const attempts = await Array.fromAsync(lines, tryLine)
    const reached = attempts.map(({ started }) => requestOf(path, started!)?.name)
    expect(reached.sort()).toEqual(rules.requests!.map(({ name }) => name).sort())
  })

  test.each(lines)('%s takes or refuses each option, as declared', async (line) => {
    const request = requestOf(path, (await tryLine(line)).started!)!
    for (const option of options) {
      const flag = option.long!
      const needed = options.find(({ long }) => long === rules.needs?.[flag] && request.takes.includes(flag))
      const { outcome, message, started } = await tryLine(
        [line, ...[option, needed ?? []].flat().map(wordsOf)].join(' '),
      )
      // Such an option selects another request, as --exhaustive does.
      if (started !== undefined && requestOf(path, started) !== request) continue
      const expected = request.takes.includes(flag) ? 'taken' : 'refused'
      expect({ flag, outcome, message }).toMatchObject({ flag, outcome: expected })
      expect(started === undefined).toBe(outcome === 'refused')
    }
  })
})

test.each([
  ['client raft-kv recover n1 file --address 127.0.0.1:1', '--address does not apply to raft-kv recover'],
  ['client dht-kv certificate --address 127.0.0.1:1', '--address does not apply to dht-kv certificate'],
  ['client distrisearch replace n1 --address 127.0.0.1:1 --key key', '--key does not apply to distrisearch replace'],
  ['client distrisearch search storm --key key', '--key needs --address'],
  ['client raft-kv --allowed-hosts a', '--allowed-hosts needs --http'],
  ['node dht-kv n1 --port 8082', 'Omit the name'],
  ['node dht-kv --tls-cert file', '--tls-cert does not apply'],
  ['up dht-kv --restore file', 'Run petrel setup dht-kv --restore FILE first'],
  ['replay failure.token --runs 3', 'It requires a scenario name, or a recording with --branch'],
  ['client dht-kv get key --name c2', '--name does not apply'],
  ['client coffee-shop status --data sales', '--data does not apply'],
  ['client distrisearch checkpoint folder every=1h --timeout 2s', '--timeout does not apply'],
  ['node dht-kv --directory ring', '--directory does not apply'],
  ['run --exhaustive --strategy uniform', '--strategy does not apply'],
  ['run --deployed --wire', '--wire does not apply'],
  ['run --watch --html page.html', '--html does not apply'],
  ['replay failure.token --bug R14', '--bug does not apply'],
])('%s is refused', async (line, message) => {
  expect(await tryLine(line)).toMatchObject({ outcome: 'refused', message: expect.stringContaining(message) })
})

test.each([
  ['node coffee-shop supervisor --containers project --broker-file file', '--broker-file'],
  ['replay failure.token --watch --save file', '--save'],
  ['replay failure.token --at 3 --save file', '--save'],
  ['replay failure.token --at 3 --reporter mermaid', '--reporter'],
  ['replay failure.token --json --full', '--full'],
  ['record --no-check --service server.js npm test', '--service'],
  ['record --no-fixtures --allow-remote-database npm test', '--allow-remote-database'],
  ['check history --model kv --config file', '--config'],
  ['bench --only raft --histories folder', '--histories'],
  ['maelstrom echo server.js --topology line', '--topology'],
  ['maelstrom echo server.js --watch --runs 2', '--runs'],
  ['maelstrom test --bin server.js -w lin-kv --consistency-models serializable', '--consistency-models'],
  ['maelstrom test --bin server.js --nemesis-interval 2', '--nemesis-interval'],
])('%s still runs, with a warning', async (line, flag) => {
  const message = expect.stringMatching(`^petrel: ${flag} has no effect [^\n]*\n$`)
  expect(await tryLine(line)).toMatchObject({ outcome: 'warned', message })
})

test.each([
  'replay . --at 3 --full',
  'replay failure.token --at 3 --reporter json',
  'check history --scenario own --config file',
  'bench --only linearizable-etcd --histories folder',
  'maelstrom broadcast server.js --topology line',
  'maelstrom test --bin server.js -w kafka --key-count 2 --nemesis partition --nemesis-interval 2',
])('%s runs without a warning', async (line) => {
  expect(await tryLine(line)).toMatchObject({ outcome: 'taken' })
})
