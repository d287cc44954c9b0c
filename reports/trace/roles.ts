import type { NodeId } from '../../sim/machine/machine.ts'
import type { TraceEvent, TraceNote } from '../../sim/events/trace.ts'
import { clip } from '../text/text.ts'

/**
 * A node's role, inferred from trace notes with a `role` detail or a text such as `became leader`. A numeric `term`,
 * `epoch` or `view` detail is included. Systems without such notes have no roles.
 */
export interface Role {
  readonly name: string
  readonly term?: number | undefined
}

const BECOMES = /^(?:became|becomes?)[ :]+(?:a |the )?([A-Za-z]\w*)/

export function roleOf(note: TraceNote): Role | undefined {
  const detail: { readonly [field: string]: unknown } =
    typeof note.detail === 'object' && note.detail !== null ? { ...note.detail } : {}
  const name = typeof detail['role'] === 'string' ? detail['role'] : BECOMES.exec(note.event)?.[1]
  if (name === undefined || name === '') return undefined
  const term = [detail['term'], detail['epoch'], detail['view']].find((value) => typeof value === 'number')
  return { name, term: term as number | undefined }
}

/** The role that an event gives its node; undefined if it gives none. */
export function roleChange(event: TraceEvent): Role | undefined {
  for (let index = event.notes.length - 1; index >= 0; index--) {
    const role = roleOf(event.notes[index] as TraceNote)
    if (role !== undefined) return role
  }
  return undefined
}

/** Whether this is a leader role, under any of its common names. */
export function isLeading({ name }: Role): boolean {
  return /lead|primary|master|coordinat/i.test(name)
}

/** Abbreviates a role to at most four columns, such as `L3`. */
export function roleGlyph(role: Role): string {
  return clip(`${role.name.slice(0, 1).toUpperCase()}${role.term ?? ''}`, 4, '~')
}

/** Formats a role, such as `leader, term 3`. */
export function roleWords(role: Role): string {
  return role.term === undefined ? role.name : `${role.name}, term ${role.term}`
}

/** Tracks roles and crashed nodes while walking through a trace. */
export class ClusterWalk {
  readonly roles = new Map<NodeId, Role>()
  readonly down = new Set<NodeId>()
  #next = 0
  readonly #events: readonly TraceEvent[]

  constructor(events: readonly TraceEvent[]) {
    this.#events = events
  }

  /** Advances to just after the given event. It cannot move backwards. */
  advanceTo(number: number): void {
    for (; this.#next < this.#events.length; this.#next++) {
      const event = this.#events[this.#next] as TraceEvent
      if (event.number > number) return
      this.#observe(event)
    }
  }

  #observe(event: TraceEvent): void {
    if (event.node === undefined) return
    if (event.kind === 'crash' || event.kind === 'exit') {
      this.down.add(event.node)
      this.roles.delete(event.node)
    } else if (event.kind === 'start') {
      this.down.delete(event.node)
    }
    const role = roleChange(event)
    if (role !== undefined) this.roles.set(event.node, role)
  }
}
