import { z } from 'zod'
import { decodePlain, encodePlain } from '../../../sim/encoding/encoding.ts'

/**
 * A worker's claim to its place: the stateful queues that it consumes. Two disks must never share a place, because each
 * would hold only part of a session, so the gateway tracks which disk has which. When one disk replaces another, a new
 * epoch begins. A worker enters it only with the gateway's grant, so the epoch is a fencing token.
 */
export interface Claim {
  readonly kind: 'claim'
  readonly queues: readonly string[]
  readonly disk: string
  /** Grows with each start from this disk. */
  readonly generation: number
  /** A random id that distinguishes starts from copies of one disk, whose generations are equal. */
  readonly start: number
  /** The highest epoch that the worker has seen. */
  readonly epoch: number
  /** The reply queue. */
  readonly inbox: string
  /** Missing if the worker runs without self-checks. */
  readonly layout?: string
}

export type Answer =
  /** The claim is granted for this epoch. */
  | { readonly kind: 'granted'; readonly epoch: number }
  /** Another disk, or a later start from this one, holds the place. */
  | { readonly kind: 'superseded' }
  /** The worker and the gateway have different layouts. */
  | { readonly kind: 'mismatch' }
  /** Keeps these sessions alive, and requests a {@link Report}. */
  | { readonly kind: 'probe'; readonly round: number; readonly sessions: readonly string[] }

const reportSchema = z.object({
  kind: z.literal('report'),
  round: z.int(),
  inbox: z.string(),
  queues: z.array(z.string()),
  received: z.int(),
  isBusy: z.boolean(),
})

/** A worker's reply to a probe. */
export type Report = {
  readonly kind: 'report'
  readonly round: number
  readonly inbox: string
  /** The queues that the worker consumes. */
  readonly queues: readonly string[]
  /** Batches received since it started. */
  readonly received: number
  readonly isBusy: boolean
}

export function readReport(body: Uint8Array): Report | undefined {
  return reportSchema.safeParse(read(body)).data
}

export function encodeClaim(claim: Claim): Uint8Array {
  return encodePlain({ ...claim })
}

/** Returns undefined if the bytes are not a valid claim. */
export function readClaim(body: Uint8Array): Claim | undefined {
  const claim = read(body) as Partial<Claim> | undefined
  const { kind, queues, disk, generation, start, epoch, inbox } = claim ?? {}
  const isClaim =
    kind === 'claim' &&
    Array.isArray(queues) &&
    [disk, inbox, ...queues].every((name) => typeof name === 'string') &&
    [generation, start, epoch].every(Number.isSafeInteger)
  return isClaim ? (claim as Claim) : undefined
}

export function encodeAnswer(answer: Answer): Uint8Array {
  return encodePlain({ ...answer })
}

/** Returns undefined if the bytes are not a valid reply. */
export function readAnswer(body: Uint8Array): Answer | undefined {
  const answer = read(body) as Answer | undefined
  const isAnswer =
    answer?.kind === 'superseded' ||
    answer?.kind === 'mismatch' ||
    (answer?.kind === 'granted' && Number.isSafeInteger(answer.epoch)) ||
    (answer?.kind === 'probe' && Array.isArray(answer.sessions))
  return isAnswer ? answer : undefined
}

function read(body: Uint8Array): unknown {
  try {
    return decodePlain(body) ?? undefined
  } catch {
    return undefined
  }
}
