import type { SimulatedNode } from '../../sim/node/node.ts'
import { STACK_LINE } from '../../sim/process/restart-loops.ts'
import type { World } from '../../sim/world.ts'
import type { ProgramExit } from '../result.ts'

const KEPT_LINES = 3
/** A program may fail once after the faults end, while a peer that it needs is still restarting. */
const CRASH_LOOP_EXITS = 2

/** Keeps the last lines that each program printed, to explain why it exited. */
export class ProgramExits {
  private readonly lines = new Map<string, readonly string[]>()

  printed({ id, incarnation, machine }: SimulatedNode, line: string): void {
    if (machine?.onKernel === undefined || STACK_LINE.test(line)) return
    const key = `${id} ${incarnation}`
    this.lines.set(key, [...(this.lines.get(key) ?? []), line].slice(-KEPT_LINES))
  }

  /** The last exit of each program that ended by itself, except clients that finished their work. */
  of(world: World, calmAtMs: number): readonly ProgramExit[] {
    return world.nodes.flatMap((node) => {
      const { id, machine, role, exitReason } = node
      if (machine?.onKernel === undefined) return []
      const stops = world.processes.stops.filter((stop) => stop.node === node)
      const hasFinished = exitReason !== undefined
      const last = hasFinished ? { reason: exitReason, incarnation: node.incarnation } : stops.at(-1)
      if (last === undefined || (hasFinished && role === 'client')) return []
      const times = stops.map(({ atUs }) => atUs / 1000).filter((atMs) => atMs >= calmAtMs)
      // It has recovered if it has now been up for much longer than its last attempt lasted.
      const isCrashLoop =
        !hasFinished &&
        times.length >= CRASH_LOOP_EXITS &&
        (!node.up || world.nowMs - times.at(-1)! <= 2 * (times.at(-1)! - times.at(-2)!))
      const output = (this.lines.get(`${id} ${last.incarnation}`) ?? []).map((line) => world.secrets.mask(line))
      return [{ node: id, reason: world.secrets.mask(last.reason), output, isCrashLoop }]
    })
  }
}
