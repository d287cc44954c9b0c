import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { heartbeatCluster } from './clusters/heartbeat-cluster.ts'

const DEAD_AT_MS = 2_330
const suspects =
  (whom: string) =>
  ({ notes }: TraceEvent) =>
    notes.some(({ event, detail }) => event === 'suspects' && detail === whom)
const beats =
  (from: string, number: number) =>
  ({ kind, peer, body }: TraceEvent) =>
    kind === 'deliver' && peer === from && (body as { readonly number: number }).number === number

interface Watcher {
  readonly arrivals: ReadonlyMap<string, unknown>
  readonly suspected: ReadonlySet<string>
}
/** Shows which nodes the watcher suspects. Other nodes have no status. */
const nodeWords = (state: Watcher | object): readonly string[] => {
  if (!('suspected' in state)) return []
  return [...state.arrivals.keys()].map((node) => `${node} ${state.suspected.has(node) ? 'suspected' : 'trusted'}`)
}

const patience = { phi: 8, gaps: 20, leastDeviationMs: 10 } as const

export const lesson: Lesson = {
  title: 'Failure detection',
  about: 'has a silent node crashed, or is it slow?',
  reference: 'Hayashibara, Defago, Yared and Katayama, "The Phi Accrual Failure Detector" (2004)',
  ...heartbeatCluster({
    name: 'heartbeats',
    about: 'a node that watches two others, one near and one far away',
    servers: 2,
    clients: 0,
    noticedWithinMs: 200,
    variants: {
      'suspects after 160 ms': { heartbeatMs: 100, patience: { afterMs: 160 } },
      'suspects after 400 ms': { heartbeatMs: 100, patience: { afterMs: 400 } },
      'beats more often': { heartbeatMs: 80, patience: { afterMs: 160 } },
      'learns what is usual': { heartbeatMs: 100, patience },
    },
    operations: [],
    faults: [
      {
        id: 1,
        kind: 'delay',
        atMs: 0,
        forMs: 2_900,
        from: ['n2'],
        to: ['watcher'],
        probability: 1,
        delay: { shape: 'uniform', minMs: 0, maxMs: 120 },
      },
      { id: 2, kind: 'kill', node: 'n1', atMs: DEAD_AT_MS, forGood: true },
    ],
    calmAtMs: 2_900,
    durationMs: 3_000,
  }),
  nodeWords,
  foldHeartbeats: false,
  propertyLabels: { 'nobody who lives is suspected': 'accuracy', 'who is dead is soon suspected': 'timely detection' },
  steps: [
    {
      until: beats('n1', 3),
      tell: 'n1 and n2 send a heartbeat every 100 ms. The watcher is a failure detector: it suspects that a node has crashed after 160 ms of silence. A detector should have completeness (every crashed node is eventually suspected) and accuracy (no running node is suspected).',
    },
    {
      until: suspects('n2'),
      tell: 'The watcher suspects n2, which is running. This false positive violates accuracy. Heartbeats from n1 always take 5 ms, but the link from n2 has jitter: its delay varies by up to 120 ms.',
    },
    {
      ask: 'What would a longer timeout cost?',
      answers: [
        {
          text: 'Every crash would be detected later',
          isRight: true,
          why: 'That includes a crash of n1, whose steady link would allow a short timeout.',
        },
        {
          text: 'Some crashes would never be detected',
          why: 'A crashed node stays silent, so any finite timeout eventually expires.',
        },
        {
          text: 'The network would carry more messages',
          why: 'Traffic depends on the heartbeat interval, not on the timeout.',
        },
      ],
    },
    {
      change: 'n1 will crash later. Which change detects that within 200 ms, with no false positive?',
      choices: [
        {
          text: 'Raise the timeout to 400 ms, well above the jitter',
          variant: 'suspects after 400 ms',
          helps: false,
          why: 'n2 is no longer suspected, but n1 has been down for 200 ms unnoticed.',
        },
        {
          text: "Derive each node's timeout from its past heartbeats",
          variant: 'learns what is usual',
          helps: true,
          until: suspects('n1'),
          why: 'The watcher detected the crash in 131 ms. The intervals between heartbeats from n1 were nearly equal, so a short delay is strong evidence. Those from n2 vary, so it gets more time.',
        },
        {
          text: 'Send heartbeats every 80 ms, so that two fit into the timeout',
          variant: 'beats more often',
          helps: false,
          why: 'With 120 ms of jitter, heartbeats from n2 can still arrive 200 ms apart.',
        },
      ],
    },
    {
      until: 'the end',
      tell: 'This is the phi accrual failure detector. From recent intervals, it estimates the probability P that a running node would be silent this long, and reports the suspicion level phi = -log10(P). The threshold here is 8, an estimated chance of one in 100 million.',
    },
    {
      variant: 'learns what is usual',
      until: ({ kind, node, atUs }) => kind === 'timer' && node === 'n1' && atUs >= 2_100_000,
      tell: 'Your task: make this detector suspect a running node. Select a pending message with j and k, then drop it (x) or delay it (z).',
      task: {
        solution: ['j', 'x'],
        why: 'The estimate assumes that the network behaves as it did before. One lost or late heartbeat on a steady link looks like a crash.',
      },
    },
  ],
  summary:
    'An accrual detector adapts the trade-off between detection time and accuracy to each link. But if delays have no upper bound, no detector can be both complete and always accurate.',
}
