import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { monitorCluster } from './clusters/monitor-cluster.ts'

const noted =
  (by: string, note: string) =>
  ({ node, notes }: TraceEvent) =>
    node === by && notes.some(({ event }) => event === note)
const receives =
  (by: string, type: string, from = by) =>
  ({ kind, node, peer, label }: TraceEvent) =>
    kind === 'deliver' && node === by && peer === from && label === type

interface Computer {
  /** The process on this host. Undefined once it is killed. */
  readonly process?: {
    readonly hangs: boolean
    readonly state: { readonly standing?: string; readonly leader?: string | null }
  }
  /** Processes that run here but belong on another host. */
  readonly guests: ReadonlySet<string>
}
const doing = ({ process }: Computer): string => {
  if (process === undefined) return 'killed'
  if (process.hangs) return 'hung'
  const { standing, leader } = process.state
  if (standing === undefined) return 'running'
  if (standing === 'leading') return 'leader'
  return standing === 'following' ? `follows ${leader}` : 'in an election'
}
const nodeWords = (state: Computer | object): readonly string[] =>
  'guests' in state ? [doing(state), ...[...state.guests].map((guest) => `runs another ${guest}`)] : []

const MESSAGE_WORDS: Readonly<Record<string, string>> = {
  Election: 'anyone above?',
  Answer: 'I take over',
  Coordinator: 'I am leader',
  StopProcess: 'kill w1',
  StartProcess: 'start w1',
}

function eventWords({ kind, label, body, notes }: TraceEvent): string | undefined {
  if (kind === 'invoke') return 'makes w1 hang'
  if (kind === 'return') return 'w1 hangs'
  if (label === 'ProcessChanged') return `w1 is ${(body as { readonly status: string }).status}`
  return MESSAGE_WORDS[label] ?? notes.find(({ event }) => event === 'leads' || event === 'calls an election')?.event
}

export const lesson: Lesson = {
  title: 'Split-brain',
  about: 'two leaders replace the same worker',
  reference: 'Garcia-Molina, "Elections in a Distributed Computing System" (1982)',
  ...monitorCluster({
    name: 'split-brain',
    about: 'two monitors that cannot hear each other, and a worker that hangs',
    workers: 1,
    monitors: 2,
    variants: {
      'starts it on its own computer': { bug: 'W05' },
      'waits twice as long': { bug: 'W05', maxFailedAttempts: 6 },
      'starts it where it was': { bug: 'as-published-start' },
      'ends it first': {},
    },
    troubles: [{ atMs: 1_000, action: 'hang', node: 'w1' }],
    faults: [
      {
        id: 1,
        kind: 'partition',
        atMs: 300,
        forMs: 1_700,
        groups: [
          ['m1', 'w1', 'c1'],
          ['m2', 'w1', 'c1'],
        ],
      },
    ],
    calmAtMs: 2_500,
    durationMs: 5_000,
  }),
  nodeWords,
  eventWords,
  areWordsBeside: true,
  propertyLabels: {
    'no node lives twice': 'at most one instance',
    'every node is up': 'worker is running',
    'one monitor leads': 'single leader',
  },
  steps: [
    {
      until: ({ atUs }) => atUs >= 200_000,
      tell: 'w1 is a worker, and m1 and m2 are monitors, each on its own host. The monitors elect a leader with the Bully algorithm: the highest ID that responds wins. The leader, m2, pings w1 and replaces it after three timeouts. Replacing a failed process is called failover.',
    },
    {
      until: ({ kind }) => kind === 'fault',
      tell: 'The link between m1 and m2 fails. This is a partial partition: both can still reach w1.',
    },
    {
      until: noted('m1', 'leads'),
      tell: 'm1 gets no heartbeats from m2 and declares itself leader. The Bully algorithm uses no quorum: it assumes that a silent node has crashed. Two leaders now act independently, which is called split-brain.',
    },
    {
      until: ({ kind }) => kind === 'return',
      tell: 'Now w1 hangs, as in a long garbage collection pause (c1 injected this fault). It responds to nothing, but has not crashed and may resume at any time.',
    },
    {
      ask: 'Each leader will start a replacement on its own host. How many instances of w1 will exist?',
      answers: [
        { text: 'One', why: 'Neither leader knows what the other starts, and the original still exists.' },
        { text: 'Two', why: 'Each leader starts one, but nobody has stopped the original.' },
        { text: 'Three', isRight: true, why: 'There are two replacements, and the original that hangs.' },
      ],
    },
    {
      until: receives('m1', 'StartProcess'),
      tell: 'Both leaders have started a replacement. When the original resumes, three workers will do the same job. This violates the safety property that at most one instance exists.',
    },
    {
      change: 'What should a leader do when w1 times out?',
      choices: [
        {
          text: 'Ask the host of w1 to start it, unless it is already running',
          variant: 'starts it where it was',
          helps: false,
          why: 'That is safe, but not live: the hung process counts as running, so it is never replaced.',
        },
        {
          text: 'Ask the host of w1 to kill it, then to start it',
          variant: 'ends it first',
          helps: true,
          until: receives('w1', 'StartProcess', 'm1'),
          why: 'Each leader waited for the host to confirm the kill. m2 then started the new instance, so the request from m1 had no effect.',
        },
        {
          text: 'Confirm the failure with three more pings before replacing it',
          variant: 'waits twice as long',
          helps: false,
          why: 'A process can hang for longer than any timeout.',
        },
      ],
    },
    {
      until: noted('m1', 'follows'),
      tell: 'The partition has healed. m2 has the higher ID, so m1 follows it again.',
    },
  ],
  summary:
    'A timeout does not prove a crash. Failover needs fencing: making sure that the old instance can no longer act before a new one does. Here one host handles every kill and start in order, so even two leaders cannot create two instances.',
}
