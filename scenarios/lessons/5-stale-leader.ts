import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { raftCluster } from './clusters/raft-cluster.ts'
import { raftEventWords } from './clusters/raft-words.ts'

const noted = (note: string, who: (node: string) => boolean) => (event: TraceEvent) =>
  who(event.node ?? '') && event.notes.some((one) => one.event === note)
const answered = (operation: number) => (event: TraceEvent) => event.kind === 'return' && event.operation === operation

/** n1 times out first and becomes leader. As in the paper, a partitioned leader does not step down. */
const server = (id: string) => ({
  electionTimeoutMs: id === 'n1' ? ([60, 60] as const) : ([150, 300] as const),
  preVote: false,
  checkQuorum: false,
})

export const lesson: Lesson = {
  title: 'Stale leader',
  about: 'a deposed Raft leader serves a read',
  reference:
    'Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)" (2014), section 8',
  ...raftCluster({
    name: 'stale-leader',
    about: 'a leader that is cut off, and does not know it',
    servers: 3,
    clients: 2,
    variants: {
      'answers at once': (id) => ({ ...server(id), bug: 'R23' }),
      'answers at once, beats faster': (id) => ({ ...server(id), bug: 'R23', heartbeatMs: 10 }),
      'asks a majority first': server,
      'answers at once, elects sooner': (id) => ({
        ...server(id),
        bug: 'R23',
        electionTimeoutMs: id === 'n1' ? [60, 60] : [80, 160],
      }),
    },
    operations: [
      { client: 0, atMs: 150, input: { action: 'set', key: 'x', value: 'old' } },
      { client: 1, atMs: 200, input: { action: 'set', key: 'y', value: 'any' } },
      { client: 0, atMs: 900, input: { action: 'set', key: 'x', value: 'new' } },
      { client: 1, atMs: 1_800, input: { action: 'get', key: 'x' } },
    ],
    faults: [
      {
        id: 1,
        kind: 'partition',
        atMs: 400,
        forMs: 2_000,
        groups: [
          ['n1', 'c2'],
          ['n2', 'n3', 'c1'],
        ],
      },
    ],
    calmAtMs: 3_000,
    durationMs: 4_500,
  }),
  nodeWords: ({ data }: { readonly data?: ReadonlyMap<string, string> }) =>
    data === undefined ? [] : [`x = ${data.get('x') ?? '(not set)'}`],
  eventWords: raftEventWords,
  propertyLabels: { linearizable: 'linearizability', 'a leader is known to a majority': 'leader is known' },
  steps: [
    {
      until: noted('became leader', (node) => node === 'n1'),
      tell: 'n1 leads a Raft cluster of three servers. Writes go through the log and need a majority. Reads change nothing, so this version saves time by serving them directly from the state of the leader.',
    },
    {
      until: answered(0),
      tell: 'c1 has written x = old. A majority has stored the entry, so it is committed. Followers apply it when they learn that from the leader.',
    },
    {
      until: ({ kind }) => kind === 'fault',
      tell: 'A partition separates n1 and client c2 from n2, n3 and client c1.',
    },
    {
      ask: 'n2 and n3 no longer receive heartbeats. What do they do?',
      answers: [
        { text: 'Wait, because n1 has not crashed', why: 'They cannot distinguish a partition from a crash.' },
        {
          text: 'Elect a new leader',
          isRight: true,
          why: 'Their election timeouts expire, and two of three servers are a majority.',
        },
        {
          text: 'Hold elections that fail without the vote of n1',
          why: 'An election needs only a majority, which need not include the old leader.',
        },
      ],
    },
    {
      until: noted('became leader', (node) => node !== 'n1'),
      tell: 'Term 2 has a leader. n1 has not heard of that term, and still acts as the leader of term 1: it is a stale leader. Raft allows this, because n1 cannot commit anything.',
    },
    {
      until: answered(2),
      tell: 'c1 has written x = new through the new leader, which has committed and acknowledged the write.',
    },
    {
      ask: 'Now c2 reads x. Which results does linearizability allow?',
      answers: [
        {
          text: 'Only new',
          isRight: true,
          why: 'The write returned before the read began. n1 does not have that value, so it must not return one.',
        },
        {
          text: 'Only old, because c2 has not seen the write',
          why: 'Real-time order applies across all clients, whatever each has seen.',
        },
        { text: 'Either old or new', why: 'That would be true only if the read overlapped the write in time.' },
      ],
    },
    {
      until: answered(3),
      tell: 'n1 answers from its own state: old. This is a stale read, which returns a value that was overwritten before the read began. It violates linearizability.',
    },
    {
      change: 'Which change fixes this?',
      choices: [
        {
          text: 'The leader waits for a round of heartbeat replies before each read',
          variant: 'asks a majority first',
          helps: true,
          until: answered(3),
          why: 'n1 cannot get replies from a majority, so it does not serve the read. c2 reads new after the partition heals.',
        },
        {
          text: 'The leader sends heartbeats five times as often, to learn of new terms',
          variant: 'answers at once, beats faster',
          helps: false,
          why: 'No heartbeat crosses the partition, and n1 does not wait for the replies.',
        },
        {
          text: 'Followers time out sooner, so that a lost leader is replaced quickly',
          variant: 'answers at once, elects sooner',
          helps: false,
          why: 'n1 is replaced sooner, but still does not know it.',
        },
      ],
    },
    {
      ask: 'With a lease, a leader skips that round for a fixed time in which the others promise not to replace it. What must be true for that to be safe?',
      answers: [
        { text: 'Messages are never lost', why: 'Lost messages only prevent renewal, and then the lease expires.' },
        {
          text: 'All clocks show the same time of day',
          why: 'A lease is a duration, so a constant offset between clocks does no harm.',
        },
        {
          text: 'Clocks run at nearly the same rate',
          isRight: true,
          why: 'A leader with a slow clock would keep using a lease that has expired.',
        },
      ],
    },
  ],
  summary:
    'This is the ReadIndex protocol. A leader that has committed an entry in its term notes its commit index, confirms its leadership with a majority, and replies once that index is applied. Build it yourself: petrel lab start raft',
}
