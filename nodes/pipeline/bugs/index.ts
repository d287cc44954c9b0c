import { encodeParcel, type End } from '../batches/parcel.ts'
import { hasCome, isWhole } from '../batches/progress.ts'
import { REFUSED } from '../declaration/plan.ts'
import { isKnown, type KeptSession, lanesOf } from '../keeping/keeper.ts'
import { noteParcel, syncStore } from '../keeping/store.ts'
import type { Rules } from '../rules.ts'
import { type Bug, type BugOption, findBug } from '../../planted-bug.ts'
import type { Pipeline } from '../declaration/pipeline.ts'
import { pipelineGateway } from '../gateway/gateway.ts'
import type { GatewayOptions } from '../gateway/state.ts'
import type { WorkerOptions } from '../worker/state.ts'
import { pipelineWorker } from '../worker/worker.ts'

export type PipelineBug = Bug<Rules>

const WRONG = 'answers are those of a plain computation'
const STUCK = 'all sessions of living clients are answered'

/** The planted pipeline bugs, sorted by id. */
export const pipelineBugs: readonly PipelineBug[] = [
  {
    id: 'as-published-buffer',
    about: 'The gateway acknowledges a batch before the broker confirms it',
    violates: STUCK,
    rarity: 'common',
    rules: { takesLast: false },
  },
  {
    id: 'as-published-ends',
    about: 'The gateway treats an abandoned upload as complete and returns partial results',
    violates: WRONG,
    rarity: 'common',
    rules: {
      endsFor: endsOfCutTables,
    },
  },
  {
    id: 'as-published-expiry',
    about: 'Finished sessions leave no tombstone, so a late batch recreates one',
    violates: 'nothing is kept of sessions that are over',
    rarity: 'common',
    rules: { isOver: () => false },
  },
  {
    id: 'as-published-ids',
    about: 'Batches are deduplicated by sequence number alone, so distinct batches are dropped',
    violates: STUCK,
    rarity: 'common',
    rules: {
      isKnown: (session, parcel) =>
        parcel.kind === 'end'
          ? isKnown(session, parcel)
          : [...session.progress.values()].some((progress) => hasCome(progress, parcel.sequence)),
    },
  },
  {
    id: 'as-published-sibling',
    about: 'A worker takes over the queue of another worker without its state',
    violates: STUCK,
    rarity: 'common',
    rules: {
      standingOf: () => 'holds',
      instanceOf: ({ instances }, worker) => (instances === 0 ? undefined : Math.min(worker, instances - 1)),
    },
  },
  {
    id: 'as-published-sync',
    about: 'A stage acknowledges a batch before syncing it to disk',
    violates: STUCK,
    rarity: 'common',
    rules: { makeDurable: () => {} },
  },
  {
    id: 'as-published-unbegun',
    about: 'The gateway closes only the started tables of an abandoned upload, so the session never ends',
    violates: STUCK,
    rarity: 'common',
    rules: {
      endsFor: (session, sources) => endsOfCutTables(session, sources).filter(({ batches }) => batches > 0),
    },
  },
  {
    id: 'broker-deadlock',
    about: 'Workers that a full broker has blocked keep their batches unacknowledged, so the broker stays full',
    violates: STUCK,
    rarity: 'rare',
    rules: { parksWhenBlocked: false },
  },
  {
    id: 'P01',
    about: 'A worker acknowledges a batch before processing it',
    violates: STUCK,
    rarity: 'common',
    rules: { acknowledgesLast: false },
  },
  {
    id: 'P03',
    about: 'Batches are deduplicated by the redelivered flag instead of by id',
    violates: WRONG,
    rarity: 'common',
    rules: { isKnown: (_session, _parcel, { redelivered }) => redelivered },
  },
  {
    id: 'P05',
    about: 'A stage emits its result as soon as one upstream instance finishes',
    violates: WRONG,
    rarity: 'common',
    rules: {
      isComplete: (session, { inputs }) =>
        [...inputs].every(([from, lanes]) => lanesOf(session, from, lanes).some(isWhole)),
    },
  },
  {
    id: 'P07',
    about: 'End-of-table markers are not persisted',
    violates: STUCK,
    rarity: 'common',
    rules: {
      note: (store, disk, keeper, parcel, body) => {
        if (parcel.kind !== 'end') noteParcel(store, disk, keeper, body)
      },
    },
  },
  {
    id: 'P08',
    about: 'A stage emits its result after the end markers, without counting the batches',
    violates: WRONG,
    rarity: 'common',
    rules: {
      isComplete: (session, { inputs }) =>
        [...inputs].every(([from, lanes]) => lanesOf(session, from, lanes).every(({ batches }) => batches !== null)),
    },
  },
  {
    id: 'P10',
    about: 'The id of a batch is persisted before its rows',
    violates: WRONG,
    rarity: 'common',
    rules: {
      note: (store, disk, keeper, parcel, body) => {
        if (parcel.kind === 'batch') {
          noteParcel(store, disk, keeper, encodeParcel({ ...parcel, rows: [] }))
          syncStore(store, disk)
        }
        noteParcel(store, disk, keeper, body)
      },
    },
  },
  {
    id: 'P12',
    about: 'A join does not wait for its table to be complete',
    violates: WRONG,
    rarity: 'common',
    rules: {
      isComplete: (session, { stage, inputs }) =>
        [...inputs].every(
          ([from, lanes]) =>
            (stage?.kind === 'join' && from === stage.table) || lanesOf(session, from, lanes).every(isWhole),
        ),
    },
  },
  {
    id: 'W05',
    about: 'A second copy of a worker with a different disk is accepted without fencing',
    violates: STUCK,
    rarity: 'rare',
    rules: { standingOf: () => 'holds' },
  },
]

/** Planted bugs that show only if the gateway loses its disk. */
export const gatewayBugs: readonly PipelineBug[] = [
  {
    id: 'as-published-clock',
    about: 'A gateway that lost its disk reuses an epoch, so stale sessions are never freed',
    violates: 'nothing is kept of sessions that are over',
    rarity: 'common',
    rules: { firstEpoch: () => 1 },
  },
]

/** Builds end markers that treat each partly uploaded table as complete. */
function endsOfCutTables(session: KeptSession, sources: readonly string[]): readonly End[] {
  return lanesOf(session, REFUSED, sources.length).flatMap(({ next: batches }, place): readonly End[] => {
    const end = { kind: 'end', session: session.session, epoch: session.epoch, batches } as const
    return [
      { ...end, from: sources[place]!, lane: 0 },
      { ...end, from: REFUSED, lane: place },
    ]
  })
}

export interface WorkerOptionsWithBug extends WorkerOptions, BugOption {}
export interface GatewayOptionsWithBug extends GatewayOptions, BugOption {}

/**
 * Creates a worker that runs one instance of each stage. It acknowledges a batch only when the result is on its disk or
 * confirmed by the broker, so it can crash at any time.
 */
export function pipelineWorkerWithBug(
  pipeline: Pipeline,
  { bug, ...options }: WorkerOptionsWithBug,
): ReturnType<typeof pipelineWorker> {
  return pipelineWorker(pipeline, options, findBug(pipelineBugs, bug)?.rules)
}

/** Creates the pipeline's only gateway, which accepts rows from concurrent clients and returns each client's results. */
export function pipelineGatewayWithBug(
  pipeline: Pipeline,
  { bug, ...options }: GatewayOptionsWithBug,
): ReturnType<typeof pipelineGateway> {
  return pipelineGateway(pipeline, options, findBug([...pipelineBugs, ...gatewayBugs], bug)?.rules)
}
