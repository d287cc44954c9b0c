import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { exclusionCluster } from './clusters/exclusion-cluster.ts'

const enters =
  (by: string) =>
  ({ node, notes }: TraceEvent) =>
    node === by && notes.some(({ event }) => event === 'enters')
const receives =
  (by: string, type: string, from?: string) =>
  ({ kind, node, peer, label }: TraceEvent) =>
    kind === 'deliver' && node === by && label === type && (from === undefined || peer === from)

interface Participant {
  readonly lock: {
    /** The timestamp of its request, or 0 if it does not want the lock. */
    readonly own: number
    readonly isInside: boolean
    readonly awaited: ReadonlySet<string>
    readonly deferred: ReadonlyMap<string, number>
  }
}
const doing = ({ own, isInside, awaited }: Participant['lock']): readonly string[] => {
  if (isInside) return ['in critical section']
  return own === 0 ? ['idle'] : [`requesting, timestamp ${own}`, `waiting for ${[...awaited].join(', ')}`]
}
const nodeWords = (state: Participant | object): readonly string[] => {
  if (!('lock' in state)) return []
  const { deferred } = state.lock
  return [...doing(state.lock), ...(deferred.size === 0 ? [] : [`deferring ${[...deferred.keys()].join(', ')}`])]
}

export const lesson: Lesson = {
  title: 'Mutual exclusion',
  about: 'two nodes request a Ricart-Agrawala lock at once',
  reference: 'Ricart and Agrawala, "An Optimal Algorithm for Mutual Exclusion in Computer Networks" (1981)',
  ...exclusionCluster({
    name: 'one-inside',
    about: 'two nodes that want to change the same thing',
    servers: 3,
    clients: 2,
    variants: {
      'most must agree': { retryMs: 50, bug: 'as-published-majority' },
      'most must agree, and are asked again sooner': { retryMs: 8, bug: 'as-published-majority' },
      'all must agree': { retryMs: 50 },
      'all must agree, no tie-break': { retryMs: 50, bug: 'no-tie-break' },
      'silence is permission': { retryMs: 200, bug: 'Q02' },
    },
    operations: [
      { client: 0, atMs: 50, input: { action: 'add' } },
      { client: 1, atMs: 50, input: { action: 'add' } },
    ],
    faults: [],
    calmAtMs: 400,
    durationMs: 800,
  }),
  nodeWords,
  areWordsBeside: true,
  propertyLabels: { 'one node is inside': 'mutual exclusion' },
  steps: [
    {
      until: receives('n2', 'Add'),
      tell: 'n1 and n2 both want to read a shared register, modify the value and write it back. If they overlap, an update is lost. Such code is a critical section, and needs mutual exclusion: at most one node may be in it at a time.',
    },
    {
      until: receives('n3', 'Request', 'n2'),
      tell: 'In the Ricart-Agrawala algorithm, a node asks the others for permission. Its request has a timestamp from a logical clock: a counter set above every timestamp that the node has seen. A node defers its reply while it is in the critical section or has an earlier request. Both timestamps are 1, so the lower ID wins: n1 defers its reply to n2.',
    },
    {
      ask: 'n3 does not want the lock. To whom does it reply?',
      answers: [
        {
          text: 'Both n1 and n2',
          isRight: true,
          why: 'A reply is not an exclusive vote. It only says that n3 has no earlier claim.',
        },
        { text: 'Only n1, which has priority', why: 'n3 compares a request only with its own, and it has none.' },
        {
          text: 'Only the node whose request arrived first',
          why: 'That is how Raft votes work. Here n3 does not track whom it has replied to.',
        },
      ],
    },
    {
      until: enters('n1'),
      tell: 'To tolerate a crash, this faulty version waits only for a majority. n1 has the reply of n2, counts itself, and enters the critical section.',
    },
    {
      until: enters('n2'),
      tell: 'n2 has the reply of n3 and enters too, which violates mutual exclusion. The two majorities intersect, but that does not help when a node can support two requests at once.',
    },
    {
      change: 'Which change fixes this?',
      choices: [
        {
          text: 'Wait for all replies',
          variant: 'all must agree',
          helps: true,
          until: enters('n2'),
          why: 'n2 now needs the reply of n1, which n1 deferred until it left the critical section.',
        },
        {
          text: 'Wait for all replies, but do not defer on a tie, to avoid deadlock',
          variant: 'all must agree, no tie-break',
          helps: false,
          why: 'n1 and n2 have equal timestamps, so each lets the other enter. Requests need a total order.',
        },
        {
          text: 'Keep the majority, but resend requests sooner to reveal conflicts',
          variant: 'most must agree, and are asked again sooner',
          helps: false,
          why: 'No request was lost. n3 replies to both, however often they ask.',
        },
      ],
    },
    {
      variant: 'silence is permission',
      until: enters('n1'),
      tell: 'Now one crash would block everyone, so this version treats 200 ms of silence as permission. This run passes. Your task: make it violate mutual exclusion. Select a node with 1-3, then crash it (c) or isolate it (P).',
      task: {
        solution: ['1', 'P'],
        why: 'A node that is isolated in the critical section is as silent as one that has crashed, but it still holds the lock.',
      },
    },
  ],
  summary:
    'Ricart-Agrawala orders requests by timestamp and ID, and needs a reply from every other node: 2(N - 1) messages per entry for N nodes. It tolerates no crash, and neither a majority nor a timeout is a safe shortcut.',
}
