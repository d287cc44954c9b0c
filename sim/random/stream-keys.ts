import { finish, mixText } from './mix.ts'

/** Gives the keys of the streams that have names within the stream with this key. */
export type Naming = (key: string) => (name: string) => string

/** The generator has 128 bits of state: a key fills them with four hashes, which begin with these. */
const LANES = [0x243f6a88, 0x13198a2e, 0x299f31d0, 0x082efa98] as const

/**
 * The generator is linear: where two keys differ in one letter, their numbers differ in the same bits under every seed. Two
 * coins of such streams always agree, or never. A hash in between leaves nothing of that.
 */
export const hashedNames: Naming = (key) => {
  const lanes = LANES.map((first) => mixText(first, key))
  return (name) => {
    const a = finish(mixText(lanes[0]!, name))
    const b = finish(mixText(lanes[1]!, name))
    const c = finish(mixText(lanes[2]!, name))
    const d = finish(mixText(lanes[3]!, name))
    return String.fromCharCode(a & 0xffff, a >>> 16, b & 0xffff, b >>> 16, c & 0xffff, c >>> 16, d & 0xffff, d >>> 16)
  }
}

/** Gives related streams. Tokens of version 1 and recordings of version 3 were made with these. */
export const joinedNames: Naming = (key) => (name) => `${key}/${name}`
