import type { World } from '../../sim/world.ts'
import { describeAction } from '../run/actions.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { Finding } from './finding.ts'

/** Finds a node that has not started, or has not finished its actions. */
export function findUnfinished({ processes }: RunState, world: World): Finding | undefined {
  for (const process of processes.values()) {
    // The fault model may allow a node to be lost permanently.
    if (world.node(process.id).lost) continue
    const finding = describeUnfinished(process)
    if (finding !== undefined) return { ...finding, nodes: [process.id], isStall: true }
  }
  return undefined
}

function describeUnfinished(process: NodeProcess): Finding | undefined {
  const { id, role, startError, runningAction } = process
  if (startError !== undefined)
    return {
      shape: `start of ${role.name} fails`,
      summary: `start of ${id} has not succeeded. Its last error was: ${startError}`,
    }
  if (process.program.hasEnded) return { shape: `${role.name} is down`, summary: `${id} has exited` }
  if (!process.hasStarted) return { shape: `start of ${role.name} hangs`, summary: `start of ${id} has not returned` }
  if (runningAction !== undefined)
    return {
      shape: `${runningAction.action} hangs`,
      summary: `${describeAction(runningAction)} on ${id} has not finished`,
    }
  return process.isBusy ? { shape: 'actions are left', summary: `${id} has not begun all its actions` } : undefined
}
