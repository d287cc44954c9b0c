import { channel } from 'node:diagnostics_channel'

/** Work that blocks its thread, so that whoever shows progress must be told about it. */
export interface LongWork {
  /** For example "Building index.html with Vite". */
  readonly phrase: string
  /** How much of it is done, from 0 to 1. Undefined if it gives no further sign until it ends. */
  readonly share?: number
  /** How long it took the last time. */
  readonly expectedMs?: number | undefined
}

export const longWork = channel('petrel:long-work')

export function announceWork(work: LongWork): void {
  longWork.publish(work)
}
