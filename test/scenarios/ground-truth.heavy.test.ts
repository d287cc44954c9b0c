import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import type { ChordState } from '../../nodes/chord/state/state.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import type { SearchNodeState } from '../../nodes/distrisearch/state/state.ts'
import type { MonitorState, Watch } from '../../nodes/monitor/state/monitor.ts'
import type { ComputerState } from '../../nodes/monitor/trial/computer.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { chord } from '../../scenarios/chord.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { distributedSnapshot } from '../../scenarios/distributed-snapshot.ts'
import { distriSearch } from '../../scenarios/distrisearch.ts'
import { monitor } from '../../scenarios/monitor.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { replicatedData } from '../../scenarios/replicated-data.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { AnyMachine, Context } from '../../sim/machine/machine.ts'

type Handler = AnyMachine['onMessage']
type Mutation = (onMessage: Handler) => Handler

/** Corrupts the state after each message. */
function after<State>(corrupt: (state: State, ctx: Context<never, string>) => void): Mutation {
  return (onMessage) => (state, ctx, from, message) => {
    onMessage(state, ctx, from, message)
    corrupt(state, ctx)
  }
}

/** Runs mutated servers with one property, and returns what it reports. */
function report(
  base: Scenario,
  property: string,
  mutate: Mutation,
  faults: readonly Fault[] = [],
  settings: Partial<Settings> = {},
): string {
  const mutated = (machine: AnyMachine): AnyMachine => ({ ...machine, onMessage: mutate(machine.onMessage) })
  const scenario: Scenario = {
    ...base,
    properties: (given) => base.properties(given).filter(({ name }) => name === property),
    topology: (input) => {
      const topology = base.topology(input)
      const nodes = topology.nodes.map((node) =>
        node.role === 'client' ? node : { ...node, machine: () => mutated(node.machine()) },
      )
      return { ...topology, nodes }
    },
  }
  const [violation] = executeRun(scenario, {
    ...planRun(scenario, 1, { ...base.defaults, ...settings }),
    faults,
  }).violations
  return `${violation?.implementationRule === true ? 'rule: ' : ''}${violation?.summary ?? 'nothing'}`
}

const SMALL = { nodes: 3, operations: 6 }
const N3_DIES: readonly Fault[] = [{ id: 1, kind: 'kill', node: 'n3', atMs: 2_000, forGood: true }]

test.each([
  ['like', /has 0 likes/],
  ['rename', /has the title ""/],
  ['tag', /lacks the tag/],
  ['untag', /which was removed/],
])('replicas that all ignore %s are reported although they agree', (action, expected) => {
  const ignore: Mutation = (onMessage) => (state, ctx, from, message) =>
    onMessage(
      state,
      ctx,
      from,
      message.change?.action === action ? { ...message, change: { action: 'like', by: 0 } } : message,
    )
  expect(report(replicatedData, 'a replica holds the result of the operations it has seen', ignore)).toMatch(expected)
})

describe('monitors', () => {
  const inProcess = (corrupt: (state: Partial<MonitorState>, ctx: Context<never, string>) => void): Mutation =>
    after((state: ComputerState, ctx) => corrupt(state.process?.state ?? {}, ctx))
  const watches = (change: Partial<Watch>): Mutation =>
    inProcess((state) => state.watches?.forEach((watch) => Object.assign(watch, change)))

  test.each<[Partial<Watch>, RegExp]>([
    [{ failedAttempts: 2 }, /after only 1 consecutive/],
    [{ givenUp: true }, /gave up on/],
    [{ notBeforeMs: 0 }, /before its backoff/],
    [{ notBeforeMs: 8_000 }, /later than/],
  ])('a leader whose restart state is corrupted with %j is reported', (change, expected) => {
    expect(report(monitor, 'restart decisions follow the health checks', watches(change))).toMatch(expected)
  })

  test('restarting healthy processes is reported', () => {
    const deaf: Mutation = (onMessage) => (state, ctx, from, message) => {
      if (message.type !== 'health/Ok' || ctx.now < 10_000) onMessage(state, ctx, from, message)
    }
    expect(report(monitor, 'healthy processes are left running', deaf, [], { operations: 1 })).toMatch(
      /stopped the healthy/,
    )
  })

  test('a follower that starts an election too early is reported', () => {
    const impatient = inProcess((state, ctx) => state.standing === 'following' && ctx.setTimer('election', 45))
    expect(report(monitor, 'a leader is suspected only when it is silent', impatient)).toMatch(/started an election/)
  })

  test('a wrong uptime is reported', () => {
    const older = inProcess((state) => Object.assign(state.health ?? {}, { startedAtMs: -5_000 }))
    expect(report(monitor, 'health checks report the true uptime', older)).toMatch(/reported an uptime/)
  })
})

describe.each([
  'dead members are suspected and live members are trusted',
  'a member is suspected exactly when it is silent or disconnected',
])('%s', (property) => {
  const heardAt = (atMs: number): Mutation =>
    after(({ heartbeats: { heardMs }, severed }: DhtState) => {
      severed.clear()
      for (const member of heardMs.keys()) heardMs.set(member, atMs)
    })

  test('fails for a detector that suspects everyone', () => {
    expect(report(dhtKv, property, heardAt(-Infinity), [], SMALL)).toMatch(/suspect(s|ing) n/)
  })

  test('fails for a detector that suspects nobody', () => {
    expect(report(dhtKv, property, heardAt(Infinity), N3_DIES, SMALL)).toMatch(/trust(s|ing) n3/)
  })
})

describe('DistriSearch', () => {
  test.each([
    ['HEALTHY', /n3 as down/],
    ['DOWN', /as healthy/],
  ] as const)('a roster that always says %s is reported', (status, expected) => {
    const stuck = after(({ roster }: SearchNodeState) => {
      roster.services = new Map([...roster.services].map(([node, service]) => [node, { ...service, status }]))
    })
    expect(
      report(distriSearch, 'the roster shows live nodes as healthy and dead nodes as down', stuck, N3_DIES, SMALL),
    ).toMatch(expected)
  })

  test('a coordinator whose token was superseded gets a new one and keeps the roster current', () => {
    const plan = planRun(distriSearch, 9115, distriSearch.defaults, { strategy: 'default' })
    expect(executeRun(distriSearch, plan).violations).toEqual([])
  })

  const BREAKERS = 'searches skip exactly the members that keep failing'

  test('a circuit breaker that opens without failures is reported', () => {
    const open = after(({ circuits, storage }: SearchNodeState, { now }) => {
      for (const id of storage.history.members.keys()) circuits.set(id, { state: 'OPEN', failures: 3, sinceMs: now })
    })
    expect(report(distriSearch, BREAKERS, open, [], SMALL)).toMatch(/wrongly skips/)
  })

  test('a circuit breaker that never opens is reported', () => {
    const closed: Mutation = (onMessage) => (state: SearchNodeState, ctx, from, message) => {
      state.circuits.clear()
      if (message.type !== 'Count') onMessage(state, ctx, from, message)
    }
    expect(report(distriSearch, BREAKERS, closed, [], { nodes: 3 })).toMatch(/wrongly uses/)
  })
})

test('Chord nodes that drop live neighbours are reported', () => {
  const deaf: Mutation = (onMessage) => (state: ChordState, ctx, from, message) => {
    if (message.type !== 'Neighbours' || ctx.now < 9_000) onMessage(state, ctx, from, message)
  }
  expect(report(chord, 'live neighbours are not dropped', deaf, [], { operations: 6 })).toMatch(/dropped the live/)
})

test('a safe variant of Raft breaks an implementation rule and no safety property', () => {
  const recordsWinner = after((state: RaftState) => {
    if (state.role === 'follower' && state.votedFor !== null && state.commitIndex > 0) state.votedFor = 'the winner'
  })
  expect(report(raftKv, 'a vote holds for its term', recordsWinner)).toMatch(/^rule: /)
  expect(report(raftKv, 'election safety', recordsWinner)).toBe('nothing')
})

test.each([distributedSnapshot, replicatedData])('$name works with a single node', (scenario) => {
  expect(executeRun(scenario, planRun(scenario, 1, { ...scenario.defaults, nodes: 1 })).violations).toEqual([])
})
