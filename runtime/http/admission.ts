/** Admits requests by the size of their bodies, so that a server's memory does not depend on its load. */

/** A body up to this size is small. Small bodies have a share of their own, so large ones cannot crowd them out. */
const MAX_SMALL_BODY_BYTES = 16 * 1024
const LARGE_SHARE = 0.75

/** The bytes that all admitted requests hold, and their limit. */
export class Admission {
  private readonly maxBytes: number
  private heldBytes = 0

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /** Starts the account of one request, which holds nothing yet. */
  open(): Allowance {
    let ownBytes = 0
    return {
      growTo: (bytes) => {
        if (bytes <= ownBytes) return true
        if (!this.fits(bytes, this.heldBytes - ownBytes)) return false
        this.heldBytes += bytes - ownBytes
        ownBytes = bytes
        return true
      },
      isLarge: () => ownBytes > MAX_SMALL_BODY_BYTES,
      release: () => {
        this.heldBytes -= ownBytes
        ownBytes = 0
      },
    }
  }

  private fits(bytes: number, othersBytes: number): boolean {
    const mayUseAll = bytes <= MAX_SMALL_BODY_BYTES || othersBytes === 0
    return othersBytes + bytes <= (mayUseAll ? this.maxBytes : LARGE_SHARE * this.maxBytes)
  }
}

/** What one request holds, from its headers until the work on it has ended. */
export interface Allowance {
  /** Returns false, and changes nothing, if a body of this size does not fit now. */
  readonly growTo: (bytes: number) => boolean
  readonly isLarge: () => boolean
  /** It may be called more than once. */
  readonly release: () => void
}
