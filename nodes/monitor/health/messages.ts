import { z } from 'zod'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { Schema } from '../../../sim/machine/protocol.ts'

/** A health check request. */
export interface Ping {
  readonly type: 'Ping'
  readonly id: number
}

export interface Ok {
  readonly type: 'Ok'
  readonly id: number
  /** How long the node has been up, by its own clock. */
  readonly upMs: Millis
}

export type HealthMessage = Ping | Ok

const id = z.int().nonnegative()

export const pingSchema: Schema<Ping> = z.strictObject({ type: z.literal('Ping'), id })
export const okSchema: Schema<Ok> = z.strictObject({ type: z.literal('Ok'), id, upMs: z.number().nonnegative() })
