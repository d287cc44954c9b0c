import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from '../../../../sim/machine/machine.ts'
import type { PlannedTrouble } from './plan.ts'
import type { WholeNodes } from './whole-nodes.ts'

export interface Course {
  readonly now: () => Millis
  readonly signal: AbortSignal
  /** The number of injected faults, by kind. */
  readonly made: Map<string, number>
}

/** Injects the planned faults one at a time, because quorums need two of a file's three replicas. */
export async function makeTroubles(
  plan: readonly PlannedTrouble[],
  nodes: WholeNodes,
  { now, signal, made }: Course,
): Promise<void> {
  for (const fault of plan) {
    await pause(Math.max(0, fault.atMs - now()), undefined, { signal }).catch(() => undefined)
    if (signal.aborted) return
    made.set(fault.kind, (made.get(fault.kind) ?? 0) + 1)
    await inject(fault, nodes)
    await nodes.settle()
  }
}

async function inject(fault: PlannedTrouble, nodes: WholeNodes): Promise<void> {
  switch (fault.kind) {
    case 'kill':
      return nodes.kill(nodes.pick(fault.luck), fault.forMs)
    case 'pause':
      return nodes.halt(nodes.pick(fault.luck), fault.forMs)
    case 'join':
      return nodes.join()
    case 'leave': {
      const joined = nodes.pickJoined(fault.luck)
      return joined === undefined ? undefined : nodes.leave(joined)
    }
  }
}
