import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../../explore/result.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { broker } from '../../../scenarios/broker.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { withChoices } from '../../../scenarios/overlaps/overlap.ts'
import { raftKv, raftKvTopology } from '../../../scenarios/raft-kv.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'

export type Timed = readonly [atMs: number, input: PlainData]

export interface Witness {
  readonly scenario: Scenario
  readonly faults: readonly object[]
  readonly operations: readonly Timed[]
}

/** One client on lossless 5 ms links. */
export function planWitness({ scenario, faults, operations }: Witness, bug?: string): RunPlan {
  return {
    ...planRun(scenario, 1, { ...scenario.defaults, clients: 1, ...(bug && { bug }) }, { nemesis: [] }),
    network: { latencyMs: [5, 5], loss: 0, duplication: 0 },
    syncMs: [1, 1],
    faults: faults.map((fault, index) => ({ id: index + 1, ...fault }) as Fault),
    operations: [...operations].sort(([a], [b]) => a - b).map(([atMs, input], id) => ({ id, client: 0, atMs, input })),
  }
}

/** n1 leads if it can, and otherwise n3. */
const ELECTION_MS: Record<string, number> = { n1: 150, n2: 20_000, n3: 300, n4: 20_000 }

function threeServers(choices = {}): Scenario {
  const fixed = {
    'leader checks': ['both'],
    'client transport': ['datagram'],
    'server timeout': [60],
    'time to retry': [400],
    'reads from': ['leader'],
    'session time to live': [Infinity],
    'snapshot after': [10],
    'entries behind a snapshot': [0],
    'bytes of a snapshot at a time': [15],
    ...choices,
  }
  return {
    ...raftKv,
    defaults: { ...raftKv.defaults, nodes: 3 },
    topology: (input) =>
      raftKvTopology(withChoices(input, fixed), (id) => ({
        electionTimeoutMs: [ELECTION_MS[id]!, ELECTION_MS[id]!],
        preVote: false,
        checkQuorum: false,
      })),
  }
}

/** Of four servers, the first so many are members. */
function fourServers(members: number): Scenario {
  const choices = { members: ['change'], 'first members': [members], 'bytes of a snapshot at a time': [Infinity] }
  return { ...threeServers(choices), defaults: { ...raftKv.defaults, nodes: 4, durationMs: 14_000 } }
}

export function ring(nodes: number): Scenario {
  const fixed = {
    quorums: [{ replicas: 3, writeQuorum: 2, readQuorum: 2, ownWrites: 1 }],
    'first members': [nodes],
    'transport of contents': ['datagram'],
  }
  return {
    ...dhtKv,
    defaults: { ...dhtKv.defaults, nodes, durationMs: 24_000 },
    topology: (input) => dhtKv.topology(withChoices(input, fixed)),
  }
}

export const repeat = (count: number, everyMs: number, input: (index: number) => PlainData, firstAtMs = 400): Timed[] =>
  Array.from({ length: count }, (_, index) => [firstAtMs + index * everyMs, input(index)])
export const set = (index: number) => ({ action: 'set', key: 'x', value: `${index}` })
const put = (index: number) => ({ action: 'put', key: `key ${index}`, value: `${index}`, isBlind: false })
export const restart = (node: string, atMs: number, restartAfterMs = 5) => ({
  kind: 'kill',
  node,
  atMs,
  restartAfterMs,
})
export const cut = (node: string, others: string[], atMs: number, forMs: number) => ({
  kind: 'partition',
  groups: [[node], others],
  atMs,
  forMs,
})
export const split = (one: string[], other: string[], atMs: number, untilMs: number) => ({
  kind: 'partition',
  groups: [one, other],
  atMs,
  forMs: untilMs - atMs,
})
const lose = (type: string, atMs: number, forMs: number) => ({
  kind: 'loss',
  probability: 1,
  select: { types: [type] },
  atMs,
  forMs,
})

const raft = { scenario: threeServers(), operations: repeat(90, 100, set) }
const withTransfer: Timed[] = [...raft.operations, [850, { action: 'transfer leadership', server: 'n2' }]]
const duringSnapshot = { when: { note: 'installing snapshot', occurrence: 1 } }
const afterAppending = { when: { note: 'configuration appended', occurrence: 1 } }
const publishing = {
  scenario: {
    ...broker,
    topology: (input) => broker.topology(withChoices(input, { prefetch: [3], thinks: [12] })),
  } as Scenario,
  operations: repeat(160, 50, () => ({ action: 'publish', route: 'task', messages: 4, bytes: 50 })),
}

export const WITNESSES: Record<string, Witness> = {
  // n1 is replaced while it waits for n2 to catch up, and wins the election after both others restart.
  'hashicorp-raft-696': {
    ...raft,
    operations: withTransfer,
    faults: [
      cut('n2', ['n1'], 500, 400),
      { kind: 'pause', node: 'n1', atMs: 870, forMs: 700, timersLast: true },
      restart('n2', 3_550),
      restart('n3', 3_550),
    ],
  },
  'openraft-1747': {
    ...raft,
    operations: withTransfer,
    faults: [{ kind: 'kill', node: 'n2', atMs: 500, forGood: true }],
  },
  'dgraph-2707': { ...raft, faults: [restart('n2', 300, 3_000), { ...restart('n2', 15), ...duringSnapshot }] },
  'nebula-1769': {
    ...raft,
    faults: [restart('n3', 300, 3_000), { ...cut('n3', ['n1', 'n2'], 5, 500), ...duringSnapshot }],
  },
  // n2 stays behind, so that it can vote for both n1 and n3, which cannot hear each other.
  'camunda-5356': {
    ...raft,
    faults: [
      restart('n2', 0, 850),
      restart('n1', 850),
      restart('n3', 850),
      cut('n1', ['n3'], 850, 600),
      lose('AppendEntriesReply', 850, 600),
    ],
  },
  // The client has given up on n2 and written again by the time that n2 gets its read index.
  'etcd-21399': {
    scenario: threeServers({ 'reads from': ['any server'], 'server timeout': [400], 'time to retry': [2_000] }),
    operations: repeat(200, 20, (index) => (index % 2 === 0 ? set(index) : { action: 'get', key: 'x' })),
    faults: [
      {
        kind: 'delay',
        probability: 1,
        delay: { shape: 'constant', ms: 700 },
        from: ['n1'],
        to: ['n2'],
        atMs: 500,
        forMs: 5_000,
      },
    ],
  },
  'seaweedfs-6067': { ...raft, faults: ['n1', 'n2', 'n3'].map((node) => restart(node, 3_000)) },
  // Alone, n1 removes n3, while the others remove n4. After a snapshot, n1 and n4 take themselves for a majority.
  'stale-members': {
    scenario: fourServers(4),
    operations: [
      ...repeat(6, 150, set),
      // The client tries servers at random, so it may need several attempts to reach n1.
      ...repeat(2, 10, () => ({ action: 'remove server', server: 'n3' }), 2_600),
      [3_700, { action: 'remove server', server: 'n4' }],
      ...repeat(30, 10, set, 3_800),
      ...repeat(3, 10, (index) => set(100 + index), 5_700),
      ...repeat(3, 10, () => ({ action: 'get', key: 'x' }), 7_100),
    ],
    faults: [
      split(['n1', 'c1'], ['n2', 'n3', 'n4'], 500, 3_600),
      split(['n1'], ['n2', 'n3', 'n4'], 3_600, 5_000),
      split(['n1', 'n4', 'c1'], ['n2', 'n3'], 5_400, 7_000),
      split(['n1', 'n4'], ['n2', 'n3', 'c1'], 7_000, 8_500),
    ],
  },
  // The leader is lost before n4 has the entry that adds it. The three that remain need its vote.
  'silent-newcomer': {
    scenario: fourServers(3),
    operations: [...repeat(130, 100, set), [850, { action: 'add server', server: 'n4' }]],
    faults: [
      { ...cut('n4', ['n1'], 0, 200), ...afterAppending },
      { kind: 'kill', node: 'n1', atMs: 100, forGood: true, ...afterAppending },
    ],
  },
  'riak-kv-847': {
    scenario: ring(4),
    operations: repeat(8, 200, put),
    faults: [restart('n1', 100, 3_000), lose('Handover', 0, 8_000)],
  },
  'scylladb-23712': {
    scenario: ring(3),
    operations: [
      [400, put(0)],
      [600, { action: 'get', key: 'key 0' }],
      [1_000, { action: 'delete', key: 'key 0', isBlind: false }],
      [14_000, { action: 'get', key: 'key 0' }],
    ],
    faults: [restart('n1', 900, 9_800)],
  },
  // The workers ask for some redeliveries by themselves.
  'pulsar-100': { ...publishing, faults: [] },
  // The records of the failed sync stay readable, and later ones are confirmed on top of them.
  'redb-450': {
    ...publishing,
    // A batch fills whole pages, which no later write touches.
    operations: repeat(40, 200, () => ({ action: 'publish', route: 'task', messages: 2, bytes: 3_000 })),
    faults: [
      { kind: 'disk-error', node: 'broker', atMs: 1_000, forMs: 2_000, probability: 0.15, restartAfterMs: 20 },
      { kind: 'power-loss', node: 'broker', atMs: 3_500, restartAfterMs: 20 },
      cut('broker', ['w1', 'w2', 'w3'], 500, 3_200),
    ],
  },
  'rabbitmq-362': { ...publishing, faults: [{ kind: 'disk-full', node: 'broker', atMs: 5_000, forMs: 500 }] },
  'rabbitmq-11228': {
    ...publishing,
    faults: [{ kind: 'pause', node: 'w1', atMs: 1_000, forMs: 200 }, restart('w1', 1_150)],
  },
}
