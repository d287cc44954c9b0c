import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { raftCluster } from './clusters/raft-cluster.ts'
import { raftEventWords } from './clusters/raft-words.ts'

const answered = (operation: number) => (event: TraceEvent) => event.kind === 'return' && event.operation === operation
const noted =
  (note: string) =>
  ({ notes }: TraceEvent) =>
    notes.some(({ event }) => event === note)

interface Server {
  readonly data: ReadonlyMap<string, string>
  /** The last serial number of each client. */
  readonly sessions: ReadonlyMap<string, { readonly serial: number }>
}
interface Client {
  /** The pending request, if any. */
  readonly current: object | null
}
const nodeWords = (state: Server | Client): readonly string[] => {
  if ('current' in state) return state.current === null ? [] : ['waiting for a reply']
  return [
    ...[...state.data].map(([key, value]) => `${key} = ${value}`),
    ...[...state.sessions].map(([client, { serial }]) => `session ${client.slice(0, 2)}: seq ${serial}`),
  ]
}

/** A session is the server's record of a client. In this lesson any request opens one, even a retry. */
const server = (sessionTtlMs: number) => () => ({
  electionTimeoutMs: [100, 100] as const,
  heartbeatMs: 1_000,
  sessionTtlMs,
  unopenedSessions: true,
})

export const lesson: Lesson = {
  title: 'Exactly once',
  about: 'a reply is lost, and the client retries',
  reference:
    'Birrell and Nelson, "Implementing Remote Procedure Calls" (1984); Herlihy and Wing, "Linearizability" (1990)',
  ...raftCluster({
    name: 'exactly-once',
    about: 'a server whose answer is lost',
    servers: 1,
    clients: 2,
    variants: {
      'remembers for 50 ms': server(50),
      'remembers for 50 ms, c1 waits longer': server(50),
      'remembers the last request': server(Infinity),
      'remembers for 50 ms, c1 retries sooner': server(50),
    },
    clientOptions: (variant) => ({
      serverTimeoutMs: variant.includes('c1 waits longer') ? 300 : variant.includes('sooner') ? 100 : 150,
    }),
    operations: [
      { client: 0, atMs: 150, input: { action: 'set', key: 'door', value: 'open' } },
      { client: 1, atMs: 200, input: { action: 'get', key: 'door' } },
      { client: 1, atMs: 230, input: { action: 'set', key: 'door', value: 'closed' } },
      { client: 1, atMs: 600, input: { action: 'get', key: 'door' } },
    ],
    faults: [{ id: 1, kind: 'loss', atMs: 140, forMs: 40, probability: 1, from: ['n1'], to: ['c1'] }],
    calmAtMs: 1_000,
    durationMs: 1_500,
  }),
  nodeWords,
  eventWords: raftEventWords,
  propertyLabels: { linearizable: 'linearizability' },
  steps: [
    {
      until: ({ kind }) => kind === 'invoke',
      tell: 'n1 is a key-value server, and c1 and c2 are its clients. They use remote procedure calls (RPC): a request and a reply, either of which the network may lose. c1 is sending the write door = open. In the diagram, time runs downward and arrows are messages.',
    },
    {
      until: ({ kind }) => kind === 'drop',
      tell: 'n1 has executed the write: its state is on the left. But the network has dropped the reply. c1 will wait until its timeout, the time after which it stops expecting a reply.',
    },
    {
      ask: 'When the timeout expires, what does c1 know about its write?',
      answers: [
        { text: 'It was not executed', why: 'It was. A lost request and a lost reply look the same to the client.' },
        {
          text: 'It was executed, or n1 has crashed',
          why: 'The request itself could have been lost while n1 was healthy.',
        },
        {
          text: 'Nothing',
          isRight: true,
          why: 'So c1 retries until it gets a reply, which gives at-least-once execution.',
        },
      ],
    },
    {
      until: noted('session expired'),
      tell: "c2 has read door = open, then written door = closed. Each request has a sequence number, and n1 keeps each client's latest one in a session, to detect duplicates. To save memory, sessions expire after 50 ms. The session of c1 has just expired.",
    },
    {
      until: ({ kind, node, label }) => kind === 'timer' && node === 'c1' && label === 'retry',
      tell: 'After 150 ms, c1 times out and resends door = open with the same sequence number. The write is idempotent: executing it twice in a row has the same effect as executing it once.',
    },
    {
      ask: 'What does the retry do?',
      answers: [
        {
          text: 'It undoes the write of c2',
          isRight: true,
          why: 'Idempotence does not help when another write comes between the two executions.',
        },
        {
          text: 'No harm, because the write is idempotent',
          why: 'The two executions are not in a row: c2 closed the door between them.',
        },
        {
          text: 'Nothing, because n1 recognizes the sequence number',
          why: 'n1 discarded that number with the session.',
        },
      ],
    },
    {
      until: answered(3),
      tell: 'c2 reads door = open again. This violates linearizability: each operation must appear to take effect at one instant between its call and its return. Concurrent operations may take either order, but one that has returned precedes any that starts later. The write of c1 took effect both before and after that of c2.',
    },
    {
      change: 'Which change fixes this?',
      choices: [
        {
          text: 'c1 backs off, and retries after 300 ms instead of 150',
          variant: 'remembers for 50 ms, c1 waits longer',
          helps: false,
          why: 'A later retry finds the session expired too.',
        },
        {
          text: "n1 keeps each client's session indefinitely",
          variant: 'remembers the last request',
          helps: true,
          until: answered(3),
          why: 'n1 recognized the sequence number and resent its saved reply without executing the write again. c2 reads door = closed.',
        },
        {
          text: 'c1 retries after 100 ms, to leave less time for other writes',
          variant: 'remembers for 50 ms, c1 retries sooner',
          helps: false,
          why: 'The window is shorter, but still there. No timeout can close it, because the network can delay the retry.',
        },
      ],
    },
  ],
  summary:
    'Retries give at-least-once execution, and deduplication gives at-most-once execution. Together they give exactly-once semantics, provided that sessions are as durable as the data. Build it yourself: petrel lab start kv',
}
