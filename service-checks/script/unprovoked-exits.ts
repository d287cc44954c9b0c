/** Notices a service that exits with an error although no fault has been injected. Its restart would hide that. */
import type { Doubt } from '../../checks/remarks.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { RunParts } from './candidates.ts'
import type { Evidence } from './evidence.ts'
import { lastOutput, type ScriptFailure } from './failures.ts'

interface Exit {
  readonly node: SimulatedNode
  readonly service: string
  readonly reason: string
}

const REMEDY =
  'If it needs another service to start, list that in "dependsOn". If it is meant to exit, set restartOnCrash: true.'

export class UnprovokedExits {
  private readonly run: RunParts
  private readonly evidence: Evidence
  private readonly exits: Exit[] = []
  /** The nodes whose next stop is from an uncaught error, which has a report of its own. */
  private readonly thrown = new Set<SimulatedNode>()
  private seenStops = 0

  constructor(run: RunParts, evidence: Evidence) {
    this.run = run
    this.evidence = evidence
  }

  noteThrown(node: SimulatedNode): void {
    this.thrown.add(node)
  }

  /** Call this after each event, so that a later fault does not excuse an earlier exit. */
  update(): void {
    const { world, services } = this.run
    while (this.seenStops < world.processes.stops.length) {
      const { node, reason } = world.processes.stops[this.seenStops++]!
      const hasThrown = this.thrown.delete(node)
      const isExpected = this.evidence.hasHadFault || services.planOf(node)?.restartOnCrash === true
      if (!hasThrown && !isExpected) this.exits.push({ node, service: services.nameOf(node), reason })
    }
  }

  /** The first such exit, which fails a script test. */
  findFailure(): ScriptFailure | undefined {
    const [first] = this.exits
    if (first === undefined) return undefined
    const { node, service, reason } = first
    return {
      property: 'services stay up without faults',
      shape: `${service} exits`,
      summary: `${service} exited with an error without any fault (${reason})`,
      because: [...lastOutput(node.id, node.output), REMEDY],
      nodes: [node.id],
    }
  }

  /** The exits as doubts. A check of operations cannot fail at once, because it must still compare the trial's data. */
  listDoubts(): readonly Doubt[] {
    return this.exits.map(({ service, reason }) => ({
      problem: `${service} exited with an error without any fault (${reason}).`,
      remedy: REMEDY,
    }))
  }
}
