import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { broker } from '../../../scenarios/broker.ts'
import { withChoices } from '../../../scenarios/overlaps/overlap.ts'
import { raftKv, raftKvTopology } from '../../../scenarios/raft-kv.ts'
import { cut, repeat, restart, ring, set, split, type Timed, type Witness } from './reported-bug-plans.ts'

interface Cluster {
  /** The election timeout of n2. n1 leads if it can, and the others never campaign. */
  readonly successorMs: number
  readonly nodes?: number
  readonly preVote?: boolean
  readonly choices?: Readonly<Record<string, readonly unknown[]>>
}

/** The client never repeats a write that a leader has received, so each write is one entry. */
function cluster({ successorMs, nodes = 3, preVote = false, choices }: Cluster): Scenario {
  const fixed = {
    'client transport': ['datagram'],
    'server timeout': [1_000],
    'time to retry': [900],
    'reads from': ['leader'],
    'session time to live': [Infinity],
    'snapshot after': [Infinity],
    'entries behind a snapshot': [0],
    'bytes of a snapshot at a time': [Infinity],
    'messages in flight': [16],
    'repeated entries': [0],
    ...choices,
  }
  const electionMs = (id: string): number => ({ n1: 150, n2: successorMs })[id] ?? 60_000
  return {
    ...raftKv,
    defaults: { ...raftKv.defaults, nodes, durationMs: 14_000 },
    topology: (input) =>
      raftKvTopology(withChoices(input, fixed), (id) => ({
        electionTimeoutMs: [electionMs(id), electionMs(id)],
        preVote,
        checkQuorum: false,
      })),
  }
}

const IMPATIENT = { 'server timeout': [60] }
const get = () => ({ action: 'get', key: 'x' })
/** Several, because one that is sent to a dead server gets no answer. */
const readsFrom = (atMs: number): Timed[] => repeat(6, 10, get, atMs)
const lostForGood = (node: string, atMs: number) => ({ kind: 'kill', node, atMs, forGood: true })
const block = (from: string[], to: string[], atMs: number, untilMs: number) => ({
  kind: 'one-way-partition',
  from,
  to,
  atMs,
  forMs: untilMs - atMs,
})
const hold = (from: string, to: string, atMs: number, untilMs: number) => ({
  kind: 'clog',
  from: [from],
  to: [to],
  atMs,
  forMs: untilMs - atMs,
})

const BROKER_CHOICES = { segment: [3_000], memory: [1_000_000], heartbeat: [1_000], prefetch: [3], thinks: [1] }
const publishing = {
  scenario: { ...broker, topology: (input) => broker.topology(withChoices(input, BROKER_CHOICES)) } as Scenario,
  operations: repeat(60, 50, () => ({ action: 'publish', route: 'task', messages: 4, bytes: 400 })),
}
/** The id decides what becomes of the unsynced writes. With this one, some of them are damaged. */
const DAMAGING_POWER_LOSS = { kind: 'power-loss', id: 12, node: 'broker', restartAfterMs: 20 }
const put = (value: string) => ({ action: 'put', key: 'key', value, isBlind: true })

export const MORE_WITNESSES: Record<string, Witness> = {
  // n1 is alone with a write. It then hears a heartbeat of n2, and confirms that write, which nobody else has.
  'ra-508': {
    scenario: cluster({ successorMs: 300 }),
    operations: [[500, set(0)], [1_050, set(1)], ...readsFrom(2_500)],
    faults: [
      block(['n2', 'n3'], ['n1'], 1_000, 1_600),
      block(['n1'], ['n2', 'n3'], 1_000, 1_800),
      lostForGood('n1', 1_700),
    ],
  },
  // The first copy of write 1 reaches n2 after write 2, which only n1 and n2 have.
  'akka-raft-66': {
    scenario: cluster({ successorMs: 600 }),
    operations: [[500, set(0)], [1_000, set(1)], [1_300, set(2)], ...readsFrom(3_000)],
    faults: [
      cut('n3', ['n1'], 900, 1_000),
      {
        kind: 'delay',
        probability: 1,
        delay: { shape: 'constant', ms: 500 },
        from: ['n1'],
        to: ['n2'],
        atMs: 1_000,
        forMs: 10,
      },
      lostForGood('n1', 1_400),
    ],
  },
  // n3 gets entry 10, and n2 also entry 11. The reply of n3 comes first, so n1 compacts and sends n2 its snapshot.
  // The reply of n2 then commits entry 11, which n2 has removed meanwhile.
  'camunda-6092': {
    scenario: cluster({ successorMs: 1_500, choices: { 'snapshot after': [10] } }),
    operations: [...repeat(8, 50, set), [1_000, set(10)], [1_950, set(11)], ...readsFrom(5_000)],
    faults: [
      hold('n3', 'n1', 1_000, 2_300),
      block(['n1'], ['n3'], 1_020, 2_700),
      block(['n1'], ['n2'], 1_000, 2_000),
      hold('n2', 'n1', 2_050, 2_500),
      lostForGood('n1', 2_600),
    ],
  },
  // n2 loses power between the two renames that install a snapshot. When n3 is lost as well, n1 is left alone.
  'etcd-8082': {
    scenario: cluster({ successorMs: 2_000, choices: { ...IMPATIENT, 'snapshot after': [10] } }),
    operations: repeat(12, 50, set),
    faults: [
      restart('n2', 300, 1_200),
      {
        kind: 'power-loss',
        node: 'n2',
        atMs: 2.5,
        keptWrites: 0,
        restartAfterMs: 20,
        when: { note: 'snapshot installed', occurrence: 1 },
      },
      lostForGood('n3', 3_000),
    ],
  },
  // n3 misses two elections. When n1 is lost, n2 has the later term and the longer log, and needs the vote of n3.
  'etcd-8243': {
    scenario: cluster({ successorMs: 400, preVote: true, choices: IMPATIENT }),
    operations: repeat(4, 50, set),
    faults: [
      cut('n3', ['n1', 'n2'], 1_000, 3_100),
      restart('n1', 1_200),
      restart('n2', 1_200),
      restart('n1', 2_400),
      restart('n2', 2_400),
      restart('n3', 3_900),
      lostForGood('n1', 4_000),
    ],
  },
  // n1 adds n4 and n5 while n2 and n3 elect a leader of their own. The client writes on one side and reads on the other.
  'redpanda-17675': {
    scenario: cluster({
      successorMs: 600,
      nodes: 5,
      choices: { ...IMPATIENT, members: ['change'], 'first members': [3] },
    }),
    operations: [
      [500, set(0)],
      [1_100, { action: 'add server', server: 'n4' }],
      [2_100, { action: 'add server', server: 'n5' }],
      [3_100, set(1)],
      ...readsFrom(4_300),
    ],
    faults: [
      split(['n1', 'n4', 'n5', 'c1'], ['n2', 'n3'], 1_000, 4_200),
      split(['n1', 'n4', 'n5'], ['n2', 'n3', 'c1'], 4_200, 6_000),
    ],
  },
  // Nobody learns that n2 has fetched its keys for the ring without n4.
  'cockroach-30031': {
    scenario: ring(4),
    operations: [
      [400, put('0')],
      [3_000, { action: 'leave', node: 'n4' }],
    ],
    faults: [{ kind: 'clock-jump', node: 'n2', byMs: -3_600_000, atMs: 1_000 }, restart('n2', 1_100)],
  },
  // n1 misses the second value, and no read repairs it.
  'ferrosa-47': {
    scenario: ring(3),
    operations: [
      [400, put('0')],
      [1_500, put('1')],
    ],
    faults: [restart('n1', 1_000, 4_000)],
  },
  // The first power loss tears a record. The restart comes while confirmed messages wait behind it.
  'cqlite-1390': {
    ...publishing,
    faults: [
      cut('broker', ['w1', 'w2', 'w3'], 500, 3_500),
      { kind: 'slow-sync', node: 'broker', byMs: 20, atMs: 990, forMs: 30 },
      { ...DAMAGING_POWER_LOSS, atMs: 1_010 },
      restart('broker', 3_500),
    ],
  },
  // w1 holds a few messages until compaction moves them. The broker then loses power, and w1 forgets them.
  'bookkeeper-1534': {
    ...publishing,
    faults: [
      { kind: 'pause', node: 'w1', atMs: 500, forMs: 1_500 },
      { ...DAMAGING_POWER_LOSS, atMs: 0.5, when: { note: 'moved old messages', occurrence: 1 } },
      restart('w1', 1_900),
    ],
  },
}
