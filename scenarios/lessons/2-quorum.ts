import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { raftCluster } from './clusters/raft-cluster.ts'
import { raftEventWords } from './clusters/raft-words.ts'

const leads =
  (...nodes: readonly string[]) =>
  ({ node = '', notes }: TraceEvent) =>
    nodes.includes(node) && notes.some(({ event }) => event === 'became leader')
const answered = (operation: number) => (event: TraceEvent) => event.kind === 'return' && event.operation === operation

/** n1 times out first and becomes leader. The others use the given election timeout. */
const server = (id: string, minMs = 150, maxMs = 300) => ({
  electionTimeoutMs: id === 'n1' ? ([60, 60] as const) : ([minMs, maxMs] as const),
  preVote: false,
  checkQuorum: false,
})

export const lesson: Lesson = {
  title: 'Quorums',
  about: 'a partition splits four replicas in half',
  reference: 'Gifford, "Weighted Voting for Replicated Data" (1979)',
  ...raftCluster({
    name: 'quorums',
    about: 'four servers, of which two may decide',
    servers: 4,
    clients: 2,
    variants: {
      'half is enough': (id) => ({ ...server(id), bug: 'R14' }),
      'half is enough, all wait longer': (id) => ({ ...server(id, 300, 600), bug: 'R14' }),
      'more than half': (id) => server(id),
      'half is enough, checks quorum': (id) => ({ ...server(id), bug: 'R14', checkQuorum: true }),
    },
    operations: [
      { client: 0, atMs: 150, input: { action: 'set', key: 'x', value: 'old' } },
      { client: 1, atMs: 200, input: { action: 'set', key: 'y', value: 'any' } },
      { client: 0, atMs: 900, input: { action: 'set', key: 'x', value: 'new' } },
      { client: 1, atMs: 1_500, input: { action: 'get', key: 'x' } },
    ],
    faults: [
      {
        id: 1,
        kind: 'partition',
        atMs: 400,
        forMs: 2_200,
        groups: [
          ['n1', 'n2', 'c1'],
          ['n3', 'n4', 'c2'],
        ],
      },
    ],
    calmAtMs: 3_000,
    durationMs: 4_500,
  }),
  nodeWords: ({ data }: { readonly data?: ReadonlyMap<string, string> }) =>
    data === undefined ? [] : [`x = ${data.get('x') ?? '(not set)'}`],
  eventWords: raftEventWords,
  propertyLabels: { linearizable: 'linearizability', 'a leader is known to a majority': 'majority leader' },
  steps: [
    {
      until: leads('n1'),
      tell: 'Four servers each hold a replica, a copy of the same data. They use the Raft algorithm for consensus: agreeing on one order of writes despite failures. An elected leader, here n1, proposes the order. Each election and each write needs a quorum, a set of servers large enough to decide. In this faulty version, any two are a quorum.',
    },
    {
      until: ({ kind }) => kind === 'fault',
      tell: 'A network partition begins: all nodes keep running, but no message crosses between the two sides. n1, n2 and client c1 are on one side; n3, n4 and client c2 are on the other.',
    },
    {
      ask: 'Which side can accept writes?',
      answers: [
        { text: 'Only the side with the leader', why: 'n3 and n4 are a quorum, so they can elect their own leader.' },
        { text: 'Both sides', isRight: true, why: 'Each side has two servers, and here two are a quorum.' },
        { text: 'Neither side', why: 'That would be true if a quorum needed three servers.' },
      ],
    },
    {
      until: leads('n3', 'n4'),
      tell: 'The other side has elected a leader too. The two quorums have no server in common, so neither learns what the other decides.',
    },
    {
      until: answered(2),
      tell: 'c1 has written x = new. A quorum, n1 and n2, has stored the write, so n1 reports it as committed: final, and never to be undone.',
    },
    {
      until: answered(3),
      tell: 'c2 reads x on the other side and gets old. The read began after the write had returned, so this violates linearizability (lesson 1).',
    },
    {
      change: 'Which change fixes this?',
      choices: [
        {
          text: 'A quorum is three servers',
          variant: 'more than half',
          helps: true,
          until: answered(3),
          why: 'Any two majorities intersect, so at most one side can decide. Here neither could: both clients had to wait until the partition healed.',
        },
        {
          text: 'A leader steps down when it loses contact with a quorum',
          variant: 'half is enough, checks quorum',
          helps: false,
          why: 'Each leader is in contact with a quorum of two, so neither steps down.',
        },
        {
          text: 'Servers wait twice as long before electing a new leader',
          variant: 'half is enough, all wait longer',
          helps: false,
          why: 'The second leader is only elected later. A partition can outlast any timeout.',
        },
      ],
    },
    {
      ask: 'With majority quorums, how many of the four servers can crash (stop running) without halting the service?',
      answers: [
        { text: 'Three', why: 'A single server is not a majority of four.' },
        { text: 'Two', why: 'The remaining two are only half.' },
        {
          text: 'One',
          isRight: true,
          why: 'Three servers tolerate one crash too. Tolerating f crashes takes 2f + 1 servers.',
        },
      ],
    },
  ],
  summary:
    'Quorums must intersect, and majority voting guarantees that they do. The price is that a side without a majority cannot serve requests during a partition.',
}
