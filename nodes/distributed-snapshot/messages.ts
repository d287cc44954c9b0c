import { z } from 'zod'
import type { NodeId } from '../../sim/machine/machine.ts'
import { protocol, type Protocol, type Schema } from '../../sim/machine/protocol.ts'

/** Transfers an item. Items in flight are what makes a consistent snapshot difficult. */
interface Pass {
  readonly type: 'Pass'
  readonly item: number
}

/** Separates the messages sent before the sender recorded its state from those sent after. */
interface Marker {
  readonly type: 'Marker'
  readonly snapshot: number
  /** The node that collects the reports. */
  readonly initiator: NodeId
}

/** The items recorded on one node and its incoming channels. */
interface Report {
  readonly type: 'Report'
  readonly snapshot: number
  readonly items: readonly number[]
}

/** A client's request for a snapshot. The reply is `Snapshot`. */
interface TakeSnapshot {
  readonly type: 'TakeSnapshot'
  readonly snapshot: number
}

interface Snapshot {
  readonly type: 'Snapshot'
  readonly snapshot: number
  /** In ascending order. */
  readonly items: readonly number[]
}

export type Message = Pass | Marker | Report | TakeSnapshot | Snapshot

type Schemas = { readonly [Type in Message['type']]: Schema<Extract<Message, { readonly type: Type }>> }

const number = z.int().nonnegative()
const items = z.array(number).max(100_000)

const schemas: Schemas = {
  Pass: z.strictObject({ type: z.literal('Pass'), item: number }),
  Marker: z.strictObject({ type: z.literal('Marker'), snapshot: number, initiator: z.string().min(1).max(128) }),
  Report: z.strictObject({ type: z.literal('Report'), snapshot: number, items }),
  TakeSnapshot: z.strictObject({ type: z.literal('TakeSnapshot'), snapshot: number }),
  Snapshot: z.strictObject({ type: z.literal('Snapshot'), snapshot: number, items }),
}

const bySnapshot = (message: { readonly snapshot: number }): number => message.snapshot

/** Markers share the items' stream, so that the two cannot be reordered. */
export function snapshotProtocol(markers: 'stream' | 'datagram' = 'stream'): Protocol<Message> {
  return protocol<Message>({
    Pass: { transport: 'stream', schema: schemas.Pass, identity: ({ item }) => item },
    Marker: { transport: markers, schema: schemas.Marker, identity: bySnapshot },
    Report: { transport: 'stream', schema: schemas.Report, identity: bySnapshot },
    TakeSnapshot: { transport: 'stream', schema: schemas.TakeSnapshot, identity: bySnapshot, open: true },
    Snapshot: { transport: 'stream', schema: schemas.Snapshot, identity: bySnapshot },
  })
}
