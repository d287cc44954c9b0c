/** So many numbers are thrown away after the key was taken in. */
const DISCARDED = 64
const SLASH = 47

interface Words {
  x: number
  y: number
  z: number
  w: number
}

/**
 * Marsaglia's xorshift generator, with the numbers that `xor128` of seedrandom gives for the same key. That one hides its
 * state in a closure, and takes in the whole key again for each name that is added to it.
 */
export class Xor128 {
  private readonly afterKey: Words
  private readonly words: Words

  /** `before`: what the beginning of the key has led to. */
  constructor(key: string, before: Words = { x: 0, y: 0, z: 0, w: 0 }) {
    this.afterKey = takenIn(before, key, key.length)
    this.words = takenIn(this.afterKey, '', DISCARDED)
  }

  int32(): number {
    const { words } = this
    const { x, y, z, w } = words
    words.x = y
    words.y = z
    words.z = w
    return (words.w = following(x, w))
  }

  /** That of the key `key/name`. */
  named(name: string): Xor128 {
    const { x, y, z, w } = this.afterKey
    return new Xor128(String(name), { x: y, y: z, z: w, w: following(x ^ SLASH, w) })
  }
}

function takenIn({ x, y, z, w }: Words, text: string, steps: number): Words {
  for (let step = 0; step < steps; step++) {
    const next = following(step < text.length ? x ^ text.charCodeAt(step) : x, w)
    x = y
    y = z
    z = w
    w = next
  }
  return { x, y, z, w }
}

function following(x: number, w: number): number {
  const shifted = x ^ (x << 11)
  return w ^ (w >>> 19) ^ shifted ^ (shifted >>> 8)
}
