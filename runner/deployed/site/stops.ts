import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Site } from './site.ts'

/** Petrel's own supervisor kills a node after this time. */
const MAX_STOP_MS = 8000

/** Fails a run in which a process does not end after SIGTERM. */
export class Stops {
  private readonly site: Site
  private readonly signals = new Map<NodeId, { readonly incarnation: number; readonly atMs: Millis }>()

  constructor(site: Site) {
    this.site = site
  }

  /** Call it after each event of a node. */
  look(id: NodeId): void {
    const { site, signals } = this
    const { deploy, incarnation } = site.world.node(id)
    if (deploy === undefined) return
    const { nowMs } = site.world
    if (signals.get(id)?.incarnation !== incarnation) signals.set(id, { incarnation, atMs: nowMs })
    if (nowMs - signals.get(id)!.atMs < MAX_STOP_MS) return
    const isHeldUp = site.listFaultsOn(id).some(({ kind }) => kind === 'pause' || kind === 'slow-sync')
    if (isHeldUp) return
    const summary = `it was still running ${MAX_STOP_MS / 1000} s after SIGTERM`
    site.report(id, { property: 'SIGTERM stops a process gracefully', shape: 'still running', summary })
  }
}
