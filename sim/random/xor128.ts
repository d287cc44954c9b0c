/** The number of outputs discarded after seeding. */
const DISCARDED = 64

/**
 * Marsaglia's xorshift generator, with the same output as seedrandom's `xor128`. That one hides its state in a closure,
 * where savepoints cannot reach it.
 */
export class Xor128 {
  private readonly words: Words

  constructor(key: string) {
    this.words = wordsOf(key)
  }

  int32(): number {
    const { words } = this
    const { x, y, z, w } = words
    words.x = y
    words.y = z
    words.z = w
    return (words.w = following(x, w))
  }
}

interface Words {
  x: number
  y: number
  z: number
  w: number
}

function wordsOf(key: string): Words {
  let x = 0
  let y = 0
  let z = 0
  let w = 0
  for (let step = 0; step < key.length + DISCARDED; step++) {
    const next = following(step < key.length ? x ^ key.charCodeAt(step) : x, w)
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
