import { canonical } from '../plain.ts'

/** A Map or Set key that compares plain values by content. */
export function identity(value: unknown): unknown {
  // The prefix distinguishes a serialized object from a client's string with the same text.
  return typeof value === 'object' && value !== null ? `\u0000${canonical(value)}` : value
}
