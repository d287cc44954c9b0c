import type { Disk, Random } from '../../sim/machine/machine.ts'
import type { Delivery } from '../broker/client/client.ts'
import type { Batch, End } from './batches/parcel.ts'
import type { Step } from './declaration/plan.ts'
import type { Claim } from './fencing/claims.ts'
import { type Places, type Standing, standingOf } from './fencing/places.ts'
import { isComplete, isKnown, type Keeper, type KeptSession } from './keeping/keeper.ts'
import { noteParcel, type Store, syncStore } from './keeping/store.ts'

/** The pipeline's critical decisions. A planted bug replaces one of them. */
export interface Rules {
  /** Whether a parcel is a duplicate. */
  isKnown(session: KeptSession, parcel: Batch | End, delivery: Delivery): boolean
  /** Whether a stage has all its input and can produce its result. */
  isComplete(session: KeptSession, step: Step): boolean
  /** Appends a processed parcel to the journal. */
  note(store: Store, disk: Disk, keeper: Keeper, parcel: Batch | End, body: Uint8Array): void
  /** Called before a processed batch is acknowledged. */
  makeDurable(store: Store, disk: Disk): void
  /** The instance of a step that a worker runs, or undefined if it runs none. */
  instanceOf(step: Step, worker: number): number | undefined
  /** Whether a worker acknowledges a batch only after its effect is durable. */
  readonly acknowledgesLast: boolean
  /** Whether the gateway acknowledges a batch only after the broker has confirmed it. */
  readonly takesLast: boolean
  /** Whether a worker that the broker has blocked moves its batches to its own disk, so that the queues drain. */
  readonly parksWhenBlocked: boolean
  /** Whether a session has ended, so that its late batches are dropped. */
  isOver(keeper: Keeper, session: string): boolean
  /** Evaluates a worker's claim to its queues. */
  standingOf(places: Places, claim: Claim): Standing
  /** Picks the epoch for a gateway with an empty disk. */
  firstEpoch(random: Random): number
  /** The end markers to publish for an abandoned upload. If there are none, the session is aborted. */
  endsFor(session: KeptSession, sources: readonly string[]): readonly End[]
}

const MAX_FIRST_EPOCH = 0xffffffff

export const correctRules: Rules = {
  isKnown,
  isComplete,
  note: (store, disk, keeper, _parcel, body) => noteParcel(store, disk, keeper, body),
  makeDurable: syncStore,
  instanceOf: ({ instances }, worker) => (worker < instances ? worker : undefined),
  acknowledgesLast: true,
  takesLast: true,
  parksWhenBlocked: true,
  isOver: ({ ended }, session) => ended.has(session),
  standingOf,
  firstEpoch: (random) => random.named('epoch').integer(1, MAX_FIRST_EPOCH),
  endsFor: () => [],
}
