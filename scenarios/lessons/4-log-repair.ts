import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { stateMachineSafety } from '../../nodes/raft/properties/invariants.ts'
import { raftCluster } from './clusters/raft-cluster.ts'
import { raftEventWords } from './clusters/raft-words.ts'

const answered = (operation: number) => (event: TraceEvent) => event.kind === 'return' && event.operation === operation
const received =
  (by: string, type: string) =>
  ({ kind, node, label }: TraceEvent) =>
    kind === 'deliver' && node === by && label === type

/** n1 is the first leader, and n2 takes over when n1 is partitioned. */
const WAITS_MS: { readonly [server: string]: number } = { n1: 100, n2: 200, n3: 400 }
const server = (id: string) => ({
  electionTimeoutMs: [WAITS_MS[id]!, WAITS_MS[id]!] as const,
  preVote: false,
  checkQuorum: false,
})

interface Entry {
  readonly term: number
  readonly command: { readonly key?: string; readonly value?: string } | null
}
interface Sent {
  readonly entries: readonly Entry[]
}
interface Server {
  readonly log: Sent
  readonly commitIndex: number
  readonly data: ReadonlyMap<string, string>
}
const entryWords = ({ term, command }: Entry): string =>
  command === null ? `t${term}` : `t${term}:${command.key}=${command.value}`
const nodeWords = (state: Server | object): readonly string[] => {
  if (!('log' in state)) return []
  const { log, commitIndex, data } = state
  return [
    `log ${log.entries.map(entryWords).join(' ')}`,
    `commit ${commitIndex}, state ${[...data].map(([key, value]) => `${key}=${value}`).join(' ')}`,
  ]
}

export const lesson: Lesson = {
  title: 'Log repair',
  about: 'a Raft server returns with a conflicting log',
  reference:
    'Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)" (2014), section 5.3',
  ...raftCluster({
    name: 'log-repair',
    about: 'a server that comes back with an entry that nobody else has',
    servers: 3,
    clients: 2,
    variants: {
      'keeps its own entry': (id) => ({ ...server(id), bug: 'R32' }),
      'keeps its own, is sent more': (id) => ({ ...server(id), bug: 'R32', heartbeatMs: 20 }),
      'removes what differs': server,
      'keeps its own, checks quorum': (id) => ({ ...server(id), bug: 'R32', checkQuorum: true, preVote: true }),
    },
    clientOptions: () => ({ serverTimeoutMs: 300, timeToRetryMs: 300 }),
    operations: [
      { client: 0, atMs: 200, input: { action: 'set', key: 'x', value: '1' } },
      { client: 0, atMs: 500, input: { action: 'set', key: 'y', value: '1' } },
      { client: 1, atMs: 900, input: { action: 'set', key: 'x', value: '2' } },
    ],
    faults: [
      {
        id: 1,
        kind: 'partition',
        atMs: 400,
        forMs: 700,
        groups: [
          ['n1', 'c1'],
          ['n2', 'n3', 'c2'],
        ],
      },
    ],
    properties: [stateMachineSafety],
    calmAtMs: 1_500,
    durationMs: 2_500,
  }),
  nodeWords,
  eventWords: raftEventWords,
  propertyLabels: {
    linearizable: 'linearizability',
    'a leader is known to a majority': 'leader is known',
    'state machine safety': 'state machine safety',
  },
  steps: [
    {
      until: ({ atUs }) => atUs >= 275_000,
      tell: 'Each Raft server has a log, a list of commands that it applies in order to its state machine, here a key-value map. The leader replicates each new entry with AppendEntries, and commits it once a majority has stored it. Entries record their term: entry 2 is t1:x=1, from term 1. A bare t1 is the empty no-op entry with which a leader begins its term.',
    },
    {
      until: ({ kind }) => kind === 'fault',
      tell: 'A partition separates the leader n1 and client c1 from n2, n3 and client c2.',
    },
    {
      until: received('n1', 'ClientRequest'),
      tell: 'n1 appends y=1 as entry 3, but cannot replicate it. Its commit index, the last entry known to be committed, stays at 2. So n1 does not apply the entry, and c1 gets no reply.',
    },
    {
      until: answered(2),
      tell: 'n2 has won term 2 and written its no-op as entry 3. The write x=2 from c2 is entry 4. Two of three servers have stored both entries, so they are committed.',
    },
    {
      until: ({ node, notes }) => node === 'n1' && notes.some(({ event }) => event === 'became follower'),
      tell: 'The partition has healed. n1 sees the higher term and becomes a follower. The logs conflict: entry 3 is from term 1 on n1, but from term 2 on the others.',
    },
    {
      ask: 'What has Raft promised c1 about y=1?',
      answers: [
        {
          text: 'Nothing',
          isRight: true,
          why: 'The entry was never committed or acknowledged, so it may or may not survive.',
        },
        {
          text: 'It will be applied, because a leader wrote it to disk',
          why: 'One disk is not a majority. Only committed entries must survive.',
        },
        {
          text: 'It will be applied after the entries of term 2',
          why: 'Raft never moves an entry to another index. c1 would have to retry.',
        },
      ],
    },
    {
      until: (event) => received('n1', 'AppendEntries')(event) && (event.body as Sent).entries.length > 0,
      tell: 'n2 sends entries 3 and 4. This faulty follower skips entry 3 because it already has one, and then applies its own y=1. That violates state machine safety: no two servers may apply different entries at the same index.',
    },
    {
      change: 'Which change fixes this?',
      choices: [
        {
          text: 'A leader steps down when it loses contact with the majority',
          variant: 'keeps its own, checks quorum',
          helps: false,
          why: 'Noticing a partition takes a timeout. n1 had already appended y=1.',
        },
        {
          text: 'A follower deletes its entries from the first whose term differs',
          variant: 'removes what differs',
          helps: true,
          until: ({ notes }) => notes.some(({ event }) => event === 'log conflict'),
          why: "n1 found term 1 at index 3, where the leader has term 2. It truncated its log there and took the leader's entries.",
        },
        {
          text: 'The leader sends AppendEntries more often, so followers catch up sooner',
          variant: 'keeps its own, is sent more',
          helps: false,
          why: 'However often entry 3 arrives, n1 keeps its own.',
        },
      ],
    },
  ],
  summary:
    "A follower replaces conflicting entries with the leader's. No committed entry is lost, because servers vote only for a candidate whose log is at least as up-to-date as theirs: it ends in a later term, or in the same term and is no shorter.",
}
