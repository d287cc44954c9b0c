import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { snapshotCluster } from './clusters/snapshot-cluster.ts'

const receives =
  (by: string, type: string, from?: string) =>
  ({ kind, node, peer, label }: TraceEvent) =>
    kind === 'deliver' && node === by && label === type && (from === undefined || peer === from)

interface Holder {
  readonly items: readonly number[]
  readonly recordings: ReadonlyMap<number, { readonly held: readonly number[] }>
}
const nodeWords = (state: Holder | object): readonly string[] => {
  if (!('recordings' in state)) return []
  const noted = [...state.recordings.values()].map(({ held }) => `recorded ${held.join(' ') || 'no coins'}`)
  return [`holds ${state.items.join(' ') || 'no coins'}`, ...noted]
}

function eventWords({ kind, label, body, message }: TraceEvent): string | undefined {
  if (kind === 'invoke') return 'wants a snapshot'
  if (kind === 'return' && Array.isArray(body)) return `coins ${body.join(' ')}`
  if (message === undefined) return undefined
  return label === 'Pass' ? `coin ${(body as { readonly item: number }).item}` : label
}

export const lesson: Lesson = {
  title: 'Snapshots',
  about: 'a Chandy-Lamport snapshot loses a coin',
  reference: 'Chandy and Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems" (1985)',
  ...snapshotCluster({
    name: 'count-them',
    about: 'six coins that three nodes pass to each other, and somebody who counts them',
    servers: 3,
    clients: 1,
    variants: {
      'what each node has': { markers: 'stream', bug: 'channels-left-out' },
      'what each node has, and markers apart': { markers: 'datagram', bug: 'channels-left-out' },
      'what is on its way as well': { markers: 'stream' },
      'a majority reports': { markers: 'stream', bug: 'as-published-snapshot' },
      'markers are not FIFO': { markers: 'datagram' },
    },
    itemsPerNode: 2,
    operations: [{ client: 0, atMs: 100, input: { action: 'count' } }],
    faults: [],
    calmAtMs: 300,
    durationMs: 600,
  }),
  nodeWords,
  eventWords,
  areWordsBeside: true,
  propertyLabels: { 'a snapshot holds every item once': 'coin conservation' },
  steps: [
    {
      until: receives('n2', 'Pass', 'n1'),
      tell: 'Three nodes keep passing six coins to each other. Their channels are reliable and FIFO (first in, first out): messages arrive in the order sent. c1 wants a snapshot, a record of the global state, without stopping the system.',
    },
    {
      until: receives('n1', 'TakeSnapshot'),
      tell: 'n1 starts the Chandy-Lamport algorithm: it records its coins and sends a special message, a marker, on each channel. Every other node does the same on its first marker. The recording points form a consistent cut: any message received before the cut was also sent before it.',
    },
    {
      ask: 'How many coins can the three recorded states contain in total?',
      answers: [
        { text: 'Exactly six', why: 'A coin can be sent before the cut and received after it.' },
        {
          text: 'Six or fewer',
          isRight: true,
          why: 'A consistent cut never counts a coin twice, but a coin in transit is at no node.',
        },
        { text: 'Six or more', why: 'To count twice, a coin would have to overtake a marker, which FIFO rules out.' },
      ],
    },
    {
      until: receives('n1', 'Pass', 'n3'),
      tell: 'n3 sent coin 3 before recording its state, and n1 receives it after recording its own. The coin crosses the cut, and this faulty version will leave it out.',
    },
    {
      until: ({ kind }) => kind === 'return',
      tell: 'c1 receives a snapshot with five coins. The system was never in such a state.',
    },
    {
      change: 'Which change counts every coin once?',
      choices: [
        {
          text: 'Send markers on a separate channel, so they never queue behind coins',
          variant: 'what each node has, and markers apart',
          helps: false,
          why: 'However markers travel, some coins are in transit at the cut.',
        },
        {
          text: "Add coins that arrive before a channel's marker; use a majority of nodes",
          variant: 'a majority reports',
          helps: false,
          why: 'The nodes are not replicas. Each has state that no other node can report.',
        },
        {
          text: "Add coins that arrive before a channel's marker; use all nodes",
          variant: 'what is on its way as well',
          helps: true,
          until: ({ kind }) => kind === 'return',
          why: 'Coin 3 arrived after n1 recorded its state, but before the marker from n3. It belongs to the channel state: the messages in transit at the cut.',
        },
      ],
    },
    {
      variant: 'markers are not FIFO',
      until: ({ kind, node, atUs }) => kind === 'timer' && node === 'n3' && atUs > 115_000,
      tell: 'In this version, markers travel outside the FIFO channels. n1 has just sent its markers, and this run still passes. Your task: make the snapshot wrong. Select a pending message with j and k, and delay it with z.',
      task: {
        solution: ['j', 'j', 'z'],
        why: 'If coins and markers can overtake each other, a marker no longer separates the coins sent before the cut from those sent after it.',
      },
    },
  ],
  summary:
    'A global state consists of node states and channel states. Chandy-Lamport records both along a consistent cut, provided that channels are reliable and FIFO. The result is a state that the system could have passed through.',
}
