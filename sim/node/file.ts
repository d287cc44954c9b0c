import { slabBytes, slabCopy } from '../encoding/slab.ts'
import type { FileAttributes } from '../machine/kernel.ts'

/** The minimum capacity. Unused space is cheaper than many small reallocations. */
const FIRST_GROWTH_BYTES = 256
const NOTHING = new Uint8Array(0)

/** A file's contents in the page cache, which is what reads return. */
export class File {
  bytes: Uint8Array = NOTHING
  length = 0
  /** The offset of the last synced write. The bytes before it were already durable when it was made. */
  settledLength = 0
  /** Ranges in which the disk differs from the page cache. They become visible after a power loss. */
  latent: { readonly offset: number; readonly bytes: Uint8Array }[] = []
  /** Created when a Node.js program first needs them. */
  attributes: FileAttributes | undefined
  /** What the disk holds in place of pages that a failed sync dropped, the oldest last. */
  unwritten: File['latent'] | undefined
  /** True once it has had a hard link. */
  wasLinked = false
  /** True if it got its name by a rename, and neither it nor a file that it has replaced was written to since. */
  isReplacedWhole = false
  hasRotted = false

  reserve(length: number): void {
    if (length <= this.bytes.length) return
    let capacity = Math.max(FIRST_GROWTH_BYTES, this.bytes.length * 4)
    while (capacity < length) capacity *= 2
    const larger = slabBytes(capacity)
    if (this.length > 0) larger.set(this.bytes)
    this.bytes = larger
  }

  put(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length
    this.reserve(end)
    if (offset > this.length) this.bytes.fill(0, this.length, offset)
    this.bytes.set(bytes, offset)
    if (end > this.length) this.length = end
  }

  /** How it appears in a recorded call. */
  toJSON(): string {
    return `inode ${this.attributes?.inode}`
  }

  /** The contents without a copy, valid until the next write. */
  view(): Uint8Array {
    return this.bytes.subarray(0, this.length)
  }

  copy(): File {
    const copy = new File()
    copy.bytes = slabCopy(this.bytes.subarray(0, this.length))
    copy.length = this.length
    copy.wasLinked = this.wasLinked
    copy.isReplacedWhole = this.isReplacedWhole
    copy.hasRotted = this.hasRotted
    copy.settledLength = this.settledLength
    if (this.attributes !== undefined) copy.attributes = { ...this.attributes }
    return copy
  }
}
