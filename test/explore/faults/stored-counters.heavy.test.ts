/** Servers hand out serial numbers from a stored counter, which an upgrade or a damaged file can set back. */
import { describe, expect, test } from 'vitest'
import { afterwards } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario, type ScenarioDefinition, type ServerSetup } from '../../../explore/scenario/define-scenario.ts'
import { readAtomically, writeAtomically } from '../../../nodes/storage/atomic-file.ts'
import { workloadClient } from '../../../nodes/workload-client.ts'
import type { Disk, Machine, NodeId } from '../../../sim/machine/machine.ts'
import { protocol } from '../../../sim/machine/protocol.ts'
import { sized } from '../../support/extended.ts'

type Message =
  | { readonly type: 'ask'; readonly id: number }
  | { readonly type: 'serial'; readonly id: number; readonly serial: string }
  | { readonly type: 'upgraded' }

interface Store {
  load(disk: Disk): number
  save(disk: Disk, count: number): void
}

const checked: Store = {
  load: (disk) => Number(readAtomically(disk, 'count') ?? 0),
  save: (disk, count) => writeAtomically(disk, 'count', count),
}

/** Replaces its file atomically, but has no checksum. */
const unchecked: Store = {
  load: (disk) => disk.read('count')?.[0] ?? 0,
  save: (disk, count) => {
    disk.write('next', 0, Uint8Array.of(count))
    disk.sync()
    disk.rename('next', 'count')
    disk.sync()
  },
}

const besideLog: Store = {
  load: unchecked.load,
  save: (disk, count) => {
    disk.append('log', Uint8Array.of(count))
    unchecked.save(disk, count)
  },
}

interface State {
  count: number
  readonly upgraded: Set<NodeId>
}

function counter(store: Store): Machine<State, Message> {
  return {
    start: (ctx) => ({ count: store.load(ctx.disk), upgraded: new Set() }),
    onMessage: (state, ctx, from, message) => {
      if (message.type !== 'ask') return
      store.save(ctx.disk, ++state.count)
      ctx.send(from, { type: 'serial', id: message.id, serial: `${ctx.self} ${state.count}` })
    },
  }
}

/** Announces itself with each request, and calls `migrate` once it has heard that from all servers. */
function migrating(servers: readonly NodeId[], migrate: (state: State) => void): Machine<State, Message> {
  const plain = counter(checked)
  return {
    ...plain,
    onMessage: (state, ctx, from, message) => {
      plain.onMessage(state, ctx, from, message)
      if (message.type === 'ask') for (const server of servers) ctx.send(server, { type: 'upgraded' })
      else if (!state.upgraded.has(from) && state.upgraded.add(from).size === servers.length) migrate(state)
    },
  }
}

const unique = afterwards('serial numbers are unique', (history) => {
  const serials = history.filter(({ outcome }) => outcome === 'ok').map(({ output }) => output)
  return new Set(serials).size < serials.length
    ? { summary: 'a serial number was repeated', operations: [] }
    : undefined
})

/** The first violated property in the given number of runs. */
function search(fields: Partial<ScenarioDefinition>, firstSeed: number, runs: number): string | undefined {
  const datagram = { transport: 'datagram' } as const
  const scenario = defineScenario({
    name: 'serials',
    about: 'Serial numbers',
    protocol: protocol<Message>({ ask: { ...datagram, open: true }, serial: datagram, upgraded: datagram }),
    server: () => counter(checked),
    client: ({ operations, servers }) =>
      workloadClient<Message>({
        operations,
        servers,
        timeoutMs: 100,
        request: ({ id }) => ({ type: 'ask', id }),
        reply: (reply) =>
          reply.type === 'serial' ? { operation: reply.id, outcome: 'ok', output: reply.serial } : undefined,
      }),
    operation: () => ({ action: 'ask' }),
    properties: [unique],
    ...fields,
  })
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const [violation] = executeRun(scenario, planRun(scenario, seed, scenario.defaults)).violations
    if (violation !== undefined) return violation.property
  }
  return undefined
}

const PASSING_RUNS = sized(40, 1000)

describe.each([1, 100_001, 200_001])('from seed %i, the default plans find', (seed) => {
  test('a bug that needs all five servers to be upgraded', () => {
    const upgradedServer = ({ servers }: ServerSetup) => migrating(servers, (state) => (state.count = 0))
    expect(search({ defaults: { nodes: 5 }, upgradedServer }, seed, 50)).toBe(unique.name)
  })

  test.each([
    ['a flipped bit in a file without a checksum', unchecked, 'bit-rot'],
    ['the same beside a log that is never read', besideLog, 'bit-rot'],
    ['a cut in a file without a checksum', unchecked, 'truncated-file'],
    ['a lost file that is taken for a new disk', checked, 'lost-file'],
  ] as const)('%s', (_bug, store, kind) => {
    expect(search({ server: () => counter(store), faults: { kinds: [kind, 'kill'] } }, seed, 50)).toBe(unique.name)
  })
})

test('an upgrade of five servers that keeps the count passes', () => {
  const upgradedServer = ({ servers }: ServerSetup) => migrating(servers, () => {})
  expect(search({ defaults: { nodes: 5 }, upgradedServer }, 1, PASSING_RUNS)).toBeUndefined()
})

test('a checksum reveals flipped bits and cuts', () => {
  expect(search({ faults: { kinds: ['bit-rot', 'truncated-file', 'kill'] } }, 1, PASSING_RUNS)).toBeUndefined()
})

test('an upgrade that the old code cannot read fails only if it may be rolled back', () => {
  const negated: Store = {
    load: (disk) => Math.abs(checked.load(disk)),
    save: (disk, count) => checked.save(disk, -count),
  }
  const upgradedServer = () => counter(negated)
  expect(search({ upgradedServer }, 1, PASSING_RUNS)).toBeUndefined()
  expect(search({ upgradedServer, faults: { rollbacks: true } }, 1, 100)).toBe(unique.name)
})
