import type { DiskErrorCode, Millis, NodeId, Random } from '../../../sim/machine/machine.ts'
import type { DiskFaults } from '../../../runtime/disk/disk-faults.ts'
import type { ActiveFault } from './injected-link-faults.ts'

/**
 * Injects the planned disk faults into one node. Writes are buffered in the process until the next sync, so a kill
 * exposes code that replies before its data is durable.
 */
export class InjectedDiskFaults implements DiskFaults {
  readonly holdsBack = true
  /** Whether an error has been injected. If so, a later disk failure is not blamed on the host. */
  hasFailed = false
  private readonly self: NodeId
  private readonly syncMs: readonly [min: Millis, max: Millis]
  private readonly random: Random
  private slowMs = 0
  private errorRate = 0
  private isFull = false

  constructor(self: NodeId, syncMs: readonly [min: Millis, max: Millis], random: Random) {
    this.self = self
    this.syncMs = syncMs
    this.random = random
  }

  /** Replaces the set of active faults. */
  setActiveFaults(active: readonly ActiveFault[]): void {
    this.slowMs = 0
    this.errorRate = 0
    this.isFull = false
    for (const { fault } of active) {
      if (!('node' in fault) || fault.node !== this.self) continue
      if (fault.kind === 'slow-sync') this.slowMs += fault.byMs
      if (fault.kind === 'disk-error') this.errorRate = fault.probability
      if (fault.kind === 'disk-full') this.isFull = true
    }
  }

  operation(use: 'read' | 'grow' | 'change'): DiskErrorCode | undefined {
    const code = this.isFull && use === 'grow' ? 'ENOSPC' : this.isBroken() ? 'EIO' : undefined
    this.hasFailed ||= code !== undefined
    return code
  }

  sync(): Millis | 'fails' {
    if (this.isBroken()) {
      this.hasFailed = true
      return 'fails'
    }
    const [minMs, maxMs] = this.syncMs
    return minMs + this.random.float() * (maxMs - minMs) + this.slowMs
  }

  private isBroken(): boolean {
    return this.errorRate > 0 && this.random.chance(this.errorRate)
  }
}
