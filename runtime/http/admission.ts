/** Admits requests by the size of their bodies, so that a server's memory does not depend on its load. */

/** A body up to this size is small. Small bodies have a share of their own, so large ones cannot crowd them out. */
const MAX_SMALL_BODY_BYTES = 16 * 1024
const LARGE_SHARE = 0.75

/** The bytes that all admitted requests hold, and their limit. */
export class Admission {
  private readonly maxBytes: number
  private readonly largestBodyBytes: number
  private heldBytes = 0
  private largeBytes = 0

  /** A body up to `largestBodyBytes` is admitted beyond `maxBytes` if it is the only large one. */
  constructor(maxBytes: number, largestBodyBytes: number) {
    this.maxBytes = maxBytes
    this.largestBodyBytes = largestBodyBytes
  }

  /** Starts the account of one request, which holds nothing yet. */
  open(): Allowance {
    let ownBytes = 0
    const hold = (bytes: number): void => {
      this.heldBytes += bytes - ownBytes
      this.largeBytes += largePart(bytes) - largePart(ownBytes)
      ownBytes = bytes
    }
    return {
      growTo: (bytes) => {
        if (bytes <= ownBytes) return true
        if (!this.fits(bytes, ownBytes)) return false
        hold(bytes)
        return true
      },
      isLarge: () => ownBytes > MAX_SMALL_BODY_BYTES,
      release: () => hold(0),
    }
  }

  private fits(bytes: number, ownBytes: number): boolean {
    const shareBytes = LARGE_SHARE * this.maxBytes
    const otherLargeBytes = this.largeBytes - largePart(ownBytes)
    const otherSmallBytes = this.heldBytes - ownBytes - otherLargeBytes
    if (bytes <= MAX_SMALL_BODY_BYTES)
      return otherSmallBytes + bytes <= this.maxBytes - Math.min(otherLargeBytes, shareBytes)
    if (otherLargeBytes === 0) return bytes <= Math.max(this.maxBytes, this.largestBodyBytes)
    return otherLargeBytes + otherSmallBytes + bytes <= shareBytes
  }
}

function largePart(bytes: number): number {
  return bytes > MAX_SMALL_BODY_BYTES ? bytes : 0
}

/** What one request holds, from its headers until the work on it has ended. */
export interface Allowance {
  /** Returns false, and changes nothing, if a body of this size does not fit now. */
  readonly growTo: (bytes: number) => boolean
  readonly isLarge: () => boolean
  /** It may be called more than once. */
  readonly release: () => void
}
