import { finish, mixText } from './mix.ts'

/** The initial values of the four hashes that fill the generator's 128 bits of state. */
const LANES = [0x243f6a88, 0x13198a2e, 0x299f31d0, 0x082efa98] as const

/**
 * Hashes names to decorrelate their streams. The generator is linear, so keys that differ in one letter would give
 * numbers that differ in the same bits for every seed: coin flips would always agree, or always disagree.
 */
export function hashedNames(key: string): (name: string) => string {
  const lanes = LANES.map((first) => mixText(first, key))
  return (name) => {
    const a = finish(mixText(lanes[0]!, name))
    const b = finish(mixText(lanes[1]!, name))
    const c = finish(mixText(lanes[2]!, name))
    const d = finish(mixText(lanes[3]!, name))
    return String.fromCharCode(a & 0xffff, a >>> 16, b & 0xffff, b >>> 16, c & 0xffff, c >>> 16, d & 0xffff, d >>> 16)
  }
}
