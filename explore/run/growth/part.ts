/** A part of a node's state or disk, with its size at each sample of a run. */

export const SAMPLES = 128
/** Stands for all entries of a collection. */
const EACH = '[*]'
/** An object with more fields than this is a dictionary, so its further fields are entries. */
const MAX_NAMED_PARTS = 100
/** A part at this depth includes all that is below it, such as the rest of a linked list. */
const MAX_DEPTH = 12

export class Part {
  readonly name: string
  /** Its bytes, without those of its inner parts until `addInnerBytes` is called. */
  readonly bytes = new Float64Array(SAMPLES)
  /** How many entries it has, if it is a collection. */
  readonly entries = new Float64Array(SAMPLES)
  readonly isIgnored: boolean
  readonly inner = new Map<string, Part>()
  private readonly ignored: readonly string[]
  private readonly depth: number

  constructor(name: string, ignored: readonly string[], depth = 0) {
    this.name = name
    this.ignored = ignored
    this.depth = depth
    this.isIgnored = ignored.includes(name)
  }

  /** The part for one entry of this collection, which is counted. */
  enter(sample: number): Part {
    this.entries[sample]!++
    return this.inner.get(EACH) ?? this.add(EACH, this.name + EACH)
  }

  /** Undefined if it has too many inner parts already. */
  addNamed(key: string, name: string): Part | undefined {
    return this.inner.size < MAX_NAMED_PARTS ? this.add(key, name) : undefined
  }

  private add(key: string, name: string): Part {
    if (this.depth === MAX_DEPTH) return this
    const part = new Part(name, this.ignored, this.depth + 1)
    this.inner.set(key, part)
    return part
  }

  /** Call once, after the last sample. */
  addInnerBytes(): void {
    for (const part of this.inner.values()) {
      part.addInnerBytes()
      for (let sample = 0; sample < SAMPLES; sample++) this.bytes[sample]! += part.bytes[sample]!
    }
  }
}
