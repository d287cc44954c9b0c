/** Recognises a client that keeps connecting after its trial has ended, to a server that no test has used. */
import type { Origin } from './state.ts'

export interface Reconnect {
  /** The id of the origin whose call has started the client. */
  readonly originId: number
  /** True if the client seems never to give up. */
  readonly isEndless: boolean
}

/** HTTP clients give up after a few retries. Those of queues and stores often have no limit. */
const MAX_RECONNECTS = 10

/** The number of reconnects since a trial ended, by its call and then by each server that the call had tried. */
const countsByOrigin = new WeakMap<Origin, Map<string, number>>()

/** Notes an attempt to connect to an unknown server. Returns undefined unless it repeats an attempt of an ended trial. */
export function noteConnectAttempt(origin: Origin | undefined, server: string): Reconnect | undefined {
  if (origin?.isTrial !== true) return undefined
  const counts = countsByOrigin.get(origin) ?? new Map<string, number>()
  countsByOrigin.set(origin, counts)
  if (!origin.isOver) {
    counts.set(server, 0)
    return undefined
  }
  const count = counts.get(server)
  // A queue may run new work with the origin of an earlier call.
  if (count === undefined) return undefined
  counts.set(server, count + 1)
  return { originId: origin.id, isEndless: count >= MAX_RECONNECTS }
}
