import type { Fingerprint } from '../fingerprints/fingerprint.ts'

/**
 * Gives each part of a state a 64-bit key under each renaming of nodes. The fingerprint of a state is the sum of the
 * keys of its parts (Zobrist hashing), under the renaming that makes it smallest.
 */
export class PartKeys {
  /** The result of the last `sum`, which returns no object because it runs for every step. */
  readonly total = new Int32Array(2)
  private readonly wordsPerKey: number
  private words: Int32Array
  private length = 0

  constructor(renamings: number) {
    this.wordsPerKey = 2 * renamings
    this.words = new Int32Array(this.wordsPerKey)
  }

  /** Stores one fingerprint for each renaming, and returns a handle for them. */
  add(prints: readonly Fingerprint[]): number {
    const handle = this.length
    if (handle === this.words.length) {
      const longer = new Int32Array(2 * handle)
      longer.set(this.words)
      this.words = longer
    }
    for (const { a, b } of prints) {
      this.words[this.length++] = a
      this.words[this.length++] = b
    }
    return handle
  }

  /** Whether two parts count as the same in a state. They may still differ in object identity or order of fields. */
  areEqual(left: number, right: number): boolean {
    return this.words[left] === this.words[right] && this.words[left + 1] === this.words[right + 1]
  }

  sum(handles: Int32Array): void {
    const { words, total } = this
    for (let offset = 0; offset < this.wordsPerKey; offset += 2) {
      let a = 0
      let b = 0
      for (let index = 0; index < handles.length; index++) {
        const at = handles[index]! + offset
        a = (a + words[at]!) | 0
        b = (b + words[at + 1]!) | 0
      }
      if (offset === 0 || a < total[0]! || (a === total[0] && b < total[1]!)) {
        total[0] = a
        total[1] = b
      }
    }
  }
}
