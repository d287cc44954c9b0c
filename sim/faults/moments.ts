import { type Fault, NOTED } from './faults.ts'
import type { Millis, NodeId } from '../machine/machine.ts'

const NONE: readonly Fault[] = []

/** The name of the fault trigger that fires whenever the Node.js program on `node` writes to its disk. */
export function diskWriteBy(node: NodeId): string {
  return `${node} wrote to its disk`
}

/** The name of the fault trigger that fires whenever a state machine sends a message of this type. */
export function sendOf(type: string): string {
  return `${type} was sent`
}

/** Tracks the trace notes that trigger faults or select their targets. */
export class Moments {
  private readonly waiting = new Map<string, Map<number, Fault[]>>()
  private readonly written = new Map<string, number>()
  private readonly lastWriter = new Map<string, NodeId>()
  private readonly known = new Set<string>()

  constructor(plan: readonly Fault[]) {
    for (const fault of plan) {
      if (fault.when === undefined) continue
      const { note, occurrence } = fault.when
      this.known.add(note)
      if (occurrence === undefined) continue
      const ofNote = this.waiting.get(note) ?? new Map<number, Fault[]>()
      this.waiting.set(note, ofNote.set(occurrence, [...(ofNote.get(occurrence) ?? []), fault]))
    }
  }

  awaits(note: string): boolean {
    return this.waiting.has(note)
  }

  /** Counts a note and returns the faults that it triggers. */
  noted(node: NodeId, note: string): readonly Fault[] {
    if (!this.known.has(note)) return NONE
    const occurrence = (this.written.get(note) ?? 0) + 1
    this.written.set(note, occurrence)
    this.lastWriter.set(note, node)
    return (
      this.waiting
        .get(note)
        ?.get(occurrence)
        ?.filter(({ when }) => when!.spares?.includes(node) !== true) ?? NONE
    )
  }

  /** The node that last wrote the fault's note. Undefined if there is none, or if that node is exempt. */
  target({ when }: Fault): NodeId | undefined {
    const last = this.lastWriter.get(when!.note)
    return last === undefined || when!.spares?.includes(last) === true ? undefined : last
  }
}

/** Converts a triggered fault into a regular one, with a fixed time and with `NOTED` replaced by a node. */
export function cameAbout(fault: Fault, noted: NodeId, atMs: Millis): Fault {
  const named = (id: NodeId): NodeId => (id === NOTED ? noted : id)
  const plain: Record<string, unknown> = {}
  for (const field of Object.keys(fault)) {
    const value = (fault as unknown as Readonly<Record<string, unknown>>)[field]
    if (field === 'node') plain[field] = named(value as NodeId)
    else if ((field === 'from' || field === 'to') && Array.isArray(value)) plain[field] = [...new Set(value.map(named))]
    else if (field !== 'when') plain[field] = value
  }
  if (fault.kind === 'partition') plain['groups'] = groupsWith(fault.groups, noted)
  plain['atMs'] = atMs
  return plain as unknown as Fault
}

/** Replaces `NOTED` with the node that wrote the note, and removes that node from the other groups. */
function groupsWith(groups: readonly (readonly NodeId[])[], noted: NodeId): readonly (readonly NodeId[])[] {
  if (!groups.some((group) => group.includes(NOTED))) return groups
  return groups.map((group) => {
    const others = group.filter((id) => id !== noted && id !== NOTED)
    return group.includes(NOTED) ? [noted, ...others] : others
  })
}
