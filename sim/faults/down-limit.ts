import type { NodeId } from '../machine/machine.ts'
import type { Fault, FaultKind } from './faults.ts'

/** At most `maxDown` of `nodes` may be down or recovering at once. */
export interface DownLimit {
  readonly nodes: readonly NodeId[]
  readonly maxDown: number
  /** The trace note with which a restarted node ends its recovery. Without it, the node has recovered once it is up. */
  readonly recovered?: string | undefined
}

/** What the limit needs to know about a node's process. */
export interface ProcessStatus {
  /** False also if a fault that has begun may yet stop the process. */
  readonly staysUp: boolean
  readonly starts: number
}

const STOPPING_KINDS: ReadonlySet<FaultKind> = new Set([
  'kill',
  'power-loss',
  'crash-in-output',
  'crash-in-recovery',
  'deploy',
  'disk-error',
  'disk-full',
])

/** Enforces a `DownLimit` during a run, because no plan can know how long a recovery takes. */
export class DownLimiter {
  private readonly limit: DownLimit
  private readonly statusOf: (node: NodeId) => ProcessStatus
  /** For each node, the number of the last start from which it has recovered. */
  private readonly recoveredStarts = new Map<NodeId, number>()

  constructor(limit: DownLimit, statusOf: (node: NodeId) => ProcessStatus) {
    this.limit = limit
    this.statusOf = statusOf
  }

  noted(node: NodeId, note: string): void {
    if (note === this.limit.recovered) this.recoveredStarts.set(node, this.statusOf(node).starts)
  }

  admits(fault: Fault): boolean {
    const { nodes, maxDown } = this.limit
    if (!STOPPING_KINDS.has(fault.kind) || !('node' in fault) || !nodes.includes(fault.node)) return true
    const othersDown = nodes.filter((node) => node !== fault.node && this.isDownOrRecovering(node))
    return othersDown.length < maxDown
  }

  private isDownOrRecovering(node: NodeId): boolean {
    const { staysUp, starts } = this.statusOf(node)
    if (!staysUp) return true
    return this.limit.recovered !== undefined && starts > (this.recoveredStarts.get(node) ?? 1)
  }
}
