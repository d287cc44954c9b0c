import type { Context } from '../../../sim/machine/machine.ts'
import type { Delivery } from '../../broker/client/client.ts'
import type { OwnDisk } from '../fencing/places.ts'
import { noteOwn, type Store, syncStore } from '../keeping/store.ts'
import { randomUuid } from '../../uuid.ts'

/** The state of a worker's claim to its queues. */
export interface Place {
  /** A random id for this start. Undefined before the first claim. */
  start: number | undefined
  /** The highest epoch that the gateway has granted to this start, if any. */
  grantedEpoch?: number
  /** Batches from a newer epoch, by step. They are held because another worker may now own the queue. */
  aside: Map<string, readonly Delivery[]>
}

export function newPlace(): Place {
  return { start: undefined, aside: new Map() }
}

/** Returns the ids of this disk and this start. The first call persists a new generation before any claim is sent. */
export function beginPlace(place: Place, store: Store, { disk, random }: Context<never>): OwnDisk & { start: number } {
  const known = store.own as OwnDisk | undefined
  if (known !== undefined && place.start !== undefined) return { ...known, start: place.start }
  const stream = random.named('places')
  const start = (place.start = stream.integer(0, 0xffffffff))
  const own = { disk: known?.disk ?? randomUuid(stream), generation: (known?.generation ?? 0) + 1 }
  noteOwn(store, disk, own)
  syncStore(store, disk)
  return { ...own, start }
}
