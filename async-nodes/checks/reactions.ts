import type { SimulatedNode } from '../../sim/node/node.ts'
import type { Step } from '../../sim/traffic/step.ts'
import { type Cascade, type Cascades, MAX_YIELD_MS } from '../run/cascades.ts'
import type { NodeProcess, RunState } from '../run/process.ts'

/** Half the resolution of virtual time. */
const SAME_INSTANT_MS = 0.0005

/**
 * Shows whether a node was waiting for a request, by what follows when that request fails. A node reacts if it sends or
 * stores something, sets a timer, ends an action, changes its page, logs something or leaves the error uncaught.
 */
export class Reaction {
  hasOccurred = false
  private readonly node: SimulatedNode
  private readonly process: NodeProcess
  private readonly cascades: Cascades
  private readonly cascade: Cascade
  private readonly before: string

  /** Create it in the event of the failure, before the node handles that. */
  constructor(node: SimulatedNode, { processes, cascades }: RunState) {
    this.node = node
    this.process = processes.get(node.id)!
    this.cascades = cascades
    this.cascade = cascades.current
    this.before = this.describeNode()
  }

  stepped({ node, type }: Step): void {
    if (type !== 'action' && this.isCaused(node.id)) this.hasOccurred = true
  }

  handled(node: string): void {
    if (!this.isCaused(node)) return
    const timers = this.process.listTimers().filter(({ lengthMs }) => lengthMs > MAX_YIELD_MS)
    const hasSetTimer = timers.some(({ lengthMs, remainingMs }) => lengthMs - remainingMs < SAME_INSTANT_MS)
    this.hasOccurred ||= hasSetTimer || this.describeNode() !== this.before
  }

  private isCaused(node: string): boolean {
    return node === this.process.id && this.cascades.current === this.cascade
  }

  private describeNode(): string {
    const { hasStarted, runningAction, pageHtml } = this.process
    return JSON.stringify([hasStarted, runningAction?.id, pageHtml, this.node.output.length])
  }
}
