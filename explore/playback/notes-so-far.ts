import type { NodeId } from '../../sim/machine/machine.ts'
import type { TraceEvent, TraceNote } from '../../sim/events/trace.ts'

/** For each node and kind of trace note, the latest event with that note since the node started. */
export class NotesSoFar {
  private readonly ofNodes = new Map<NodeId, Map<string, TraceEvent>>()

  hear(event: TraceEvent): void {
    const { kind, node, notes } = event
    if (node === undefined) return
    if (kind === 'crash' || kind === 'exit') this.ofNodes.delete(node)
    if (notes.length === 0) return
    const known = this.ofNodes.get(node) ?? new Map<string, TraceEvent>()
    for (const note of notes) known.set(kindOf(note), event)
    this.ofNodes.set(node, known)
  }

  /** In event order. */
  get all(): readonly TraceEvent[] {
    const events = new Set([...this.ofNodes.values()].flatMap((known) => [...known.values()]))
    return [...events].sort((a, b) => a.number - b.number)
  }
}

/** Notes with different `role` details count as different kinds. */
function kindOf({ event, detail }: TraceNote): string {
  const { role } = (typeof detail === 'object' && detail !== null ? detail : {}) as { readonly role?: unknown }
  return typeof role === 'string' ? `${event} ${role}` : event
}
