/**
 * Counter-based randomness: each number is a hash of the decision that it is for, so no decision affects another. The
 * mixing steps are those of 32-bit MurmurHash3 (Appleby, 2011).
 */

/** Folds a value, taken as 32 bits, into a running hash. */
export function mix(hash: number, value: number): number {
  let k = Math.imul(value, 0xcc9e2d51)
  k = (k << 15) | (k >>> 17)
  let h = hash ^ Math.imul(k, 0x1b873593)
  h = (h << 13) | (h >>> 19)
  return (Math.imul(h, 5) + 0xe6546b64) | 0
}

/** Spreads a running hash over all 32 bits: an integer from 0 to 2^32 − 1. */
export function finish(hash: number): number {
  return drawSigned(hash, -1) >>> 0
}

/** The unsigned 32-bit random number at `index` in the sequence of `key`. */
export function draw(key: number, index: number): number {
  return drawSigned(key, index) >>> 0
}

/** Signed, because V8 boxes return values of 2^31 and above. The unsigned wrappers are short enough to be inlined. */
const drawSigned = (key: number, index: number): number => {
  let h = (key + Math.imul(index + 1, 0x9e3779b9)) | 0
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return h ^ (h >>> 16)
}

/** Folds a text, by its UTF-16 code units. */
export function mixText(hash: number, text: string): number {
  let h = mix(hash, text.length)
  for (let index = 0; index < text.length; index++) h = mix(h, text.charCodeAt(index))
  return h
}

/** The key of a whole run, from a seed of up to 53 bits. */
export function seedKey(seed: number): number {
  return finish(mix(mix(0x70657472, seed | 0), Math.floor(seed / 4294967296)))
}

/** Scales an unsigned 32-bit number to [0, 1). */
export const UNIT = 1 / 4294967296

/** A 32-bit draw as an integer from `min` to `max`, both included. */
export function within(drawn: number, min: number, max: number): number {
  return min + Math.floor(drawn * UNIT * (max - min + 1))
}
