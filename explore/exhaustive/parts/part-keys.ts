import type { Fingerprint } from '../fingerprints/fingerprint.ts'

/**
 * Gives each part of a state a 64-bit key under each renaming of nodes. The fingerprint of a state is the sum of the
 * keys of its parts (Zobrist hashing), under the renaming that makes it smallest.
 */
export class PartKeys {
  private readonly wordsPerKey: number
  private words: Int32Array
  private length: number

  constructor(renamings: number) {
    this.wordsPerKey = 2 * renamings
    this.words = new Int32Array(this.wordsPerKey)
    // The handle 0 is the key of no part, which is all zeros.
    this.length = this.wordsPerKey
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

  /** Replaces one key in a sum of keys, which has two words for each renaming. */
  replace(sum: Int32Array, removed: number, added: number): void {
    const { words } = this
    for (let word = 0; word < sum.length; word++)
      sum[word] = (sum[word]! - words[removed + word]! + words[added + word]!) | 0
  }
}
