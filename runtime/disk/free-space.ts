import { statfsSync } from 'node:fs'
import type { DiskOperation } from './disk-queue.ts'

/** How long a measurement is used. Only other processes can make it wrong meanwhile. */
const MAX_AGE_MS = 100

/** Estimates the space that is left for a node, without a system call for each question. */
export class FreeSpace {
  private readonly folder: string
  private readonly listQueued: () => readonly DiskOperation[]
  private leftBytes = Infinity
  private measuredAtMs = -Infinity

  constructor(folder: string, listQueued: () => readonly DiskOperation[]) {
    this.folder = folder
    this.listQueued = listQueued
  }

  bytes(): number {
    if (performance.now() - this.measuredAtMs >= MAX_AGE_MS) this.measure()
    return Math.max(0, this.leftBytes)
  }

  /** Call when the node asks for an operation, which may then wait in the queue. */
  requested(operation: DiskOperation): void {
    if (operation.kind === 'write') this.leftBytes -= operation.bytes.length
  }

  /** Call when an operation has reached the file system, which alone knows how much space that has freed. */
  performed(operation: DiskOperation): void {
    if (operation.kind !== 'write') this.measuredAtMs = -Infinity
  }

  private measure(): void {
    this.measuredAtMs = performance.now()
    const availableBytes = readAvailableBytes(this.folder)
    if (availableBytes === undefined) return
    this.leftBytes = availableBytes
    for (const operation of this.listQueued()) this.requested(operation)
  }
}

/** Undefined if the file system does not tell. A broken disk is left for the next write to report. */
function readAvailableBytes(folder: string): number | undefined {
  try {
    const { blocks, bavail, bsize } = statfsSync(folder)
    // Some network and FUSE file systems report a size of zero, and yet accept writes.
    return blocks === 0 ? undefined : bavail * bsize
  } catch {
    return undefined
  }
}
