import type { RunPageData } from '../data.ts'
import { lastUpTo } from './halving.ts'
import type { Columns, UnpackedRun } from '../unpacking.ts'

/** A row of the list: one event, or several related simultaneous ones. */
export interface Row {
  readonly events: readonly number[]
  readonly words: string
  readonly violated: boolean
  /** Why the row would not be listed if it were not selected. */
  readonly exception?: string | undefined
}

/** A field of a node at some event. */
export interface Field {
  readonly name: string
  /** The text, which may be cut. */
  readonly value: string
  readonly isCut: boolean
  /** Equal exactly for equal whole values. */
  readonly identity: number | string
  /** The event that last changed it. */
  readonly since: number
}

/** The events of a run, with queries over them. */
export class RunModel {
  readonly data: RunPageData
  readonly texts: readonly string[]
  readonly columns: Columns
  /** How many events there are. */
  readonly length: number
  /** For each event, the previous event on its node, or 0. */
  readonly previous: Int32Array
  /** For each node, the index of its first row in the state columns. */
  readonly stateFrom: Int32Array
  /** For each event, the event that sent its message or set its timer, or 0. */
  readonly causes: Int32Array
  /** The result of the last `markCone`: 1 for events in the causal past, and 2 for the causal future. */
  readonly cone: Uint8Array
  /** Each node's role changes, in event order. */
  readonly roles: readonly RunPageData['roles'][]

  constructor({ data, texts, columns }: UnpackedRun) {
    this.data = data
    this.texts = texts
    this.columns = columns
    this.length = columns['at']!.length
    this.previous = new Int32Array(this.length + 1)
    this.causes = new Int32Array(this.length + 1)
    this.cone = new Uint8Array(this.length + 1)
    const roles: RunPageData['roles'][number][][] = data.nodes.map(() => [])
    for (const role of data.roles) roles[role[1]]!.push(role)
    this.roles = roles
    this.link()
    this.stateFrom = new Int32Array(data.nodes.length + 1).fill(columns['stateNode']!.length)
    for (let row = columns['stateNode']!.length - 1; row >= 0; row--) this.stateFrom[columns['stateNode']![row]!] = row
    for (let node = data.nodes.length - 1; node >= 0; node--) {
      this.stateFrom[node] = Math.min(this.stateFrom[node]!, this.stateFrom[node + 1]!)
    }
  }

  /** The event at which the violation was detected, or 0. */
  get violatedAt(): number {
    return this.data.verdict === 'violated' ? this.data.end : 0
  }

  of(column: string, event: number): number {
    return this.columns[column]![event - 1]!
  }

  text(column: string, event: number): string {
    return this.texts[this.of(column, event)] ?? ''
  }

  rowOf(event: number): Row {
    return { events: [event], words: `#${event} ${this.text('words', event)}`, violated: event === this.violatedAt }
  }

  kind(event: number): string {
    return this.data.kinds[this.of('kind', event)]!
  }

  node(number: number): string {
    return this.data.nodes[number] ?? ''
  }

  atMs(event: number): number {
    return event < 1 ? 0 : this.of('at', Math.min(event, this.length)) / 1000
  }

  /** Fills in `previous` and `causes`. */
  link(): void {
    const { kinds, nodes } = this.data
    const { at, kind, node, cause } = this.columns
    // Nodes do not observe dropped messages or fault events.
    const unseen = new Set(['drop', 'duplicate', 'fault', 'heal', 'calm'].map((name) => kinds.indexOf(name)))
    const recorded = new Set(['invoke', 'return'].map((name) => kinds.indexOf(name)))
    const last = new Int32Array(nodes.length)
    for (let event = 1; event <= this.length; event++) {
      const index = event - 1
      const own = node![index]!
      if (own >= 0 && !unseen.has(kind![index]!)) {
        this.previous[event] = last[own]!
        last[own] = event
      }
      const before = this.previous[event]!
      const from = cause![index]!
      if (from > 0 && from < event) this.causes[event] = from
      // An invocation or return is caused by the event whose handler recorded it.
      else if (before > 0 && recorded.has(kind![index]!) && at![before - 1] === at![index]) this.causes[event] = before
    }
  }

  /** Returns the last event at or before the given time. */
  eventAt(ms: number): number {
    return 1 + lastUpTo(this.length, (index) => this.columns['at']![index]!, ms * 1000)
  }

  /** Marks the causal past and future of an event, within a range of events. */
  markCone(event: number, from: number, until: number): void {
    const { cone, previous, causes } = this
    cone.fill(0)
    const open = [event]
    while (open.length > 0) {
      const next = open.pop()!
      if (next < from || next < 1 || cone[next] === 1) continue
      cone[next] = 1
      open.push(causes[next]!, previous[next]!)
    }
    for (let later = event + 1; later <= until; later++) {
      const [cause, before] = [causes[later]!, previous[later]!]
      if (cause === event || before === event || cone[cause] === 2 || cone[before] === 2) cone[later] = 2
    }
  }

  /** The delivery and drop events of the messages that an event sent. */
  saidIn(event: number, most: number): readonly number[] {
    const { cause } = this.columns
    const found: number[] = []
    for (let index = event; index < this.length && found.length < most; index++) {
      if (cause![index] !== event) continue
      const kind = this.kind(index + 1)
      if (kind === 'deliver' || kind === 'drop') found.push(index + 1)
    }
    return found
  }

  /** All deliveries and drops of the same message. */
  alike(event: number): readonly number[] {
    const cause = this.of('cause', event)
    if (cause < 1) return []
    return this.saidIn(cause, 1000).filter((other) =>
      ['node', 'peer', 'label', 'body'].every((column) => this.of(column, other) === this.of(column, event)),
    )
  }

  /** A node's state after an event. */
  fieldsAt(node: number, event: number): ReadonlyMap<string, Field> {
    const fields = new Map<string, Field>()
    const { stateEvent, stateField, stateValue, stateIdentity, stateIsCut } = this.columns
    for (let row = this.stateFrom[node]!; row < this.stateFrom[node + 1]! && stateEvent![row]! <= event; row++) {
      const name = this.texts[stateField![row]!]!
      const value = this.texts[stateValue![row]!]
      if (value === undefined) {
        fields.delete(name)
        continue
      }
      const identity = stateIdentity![row] || value
      fields.set(name, { name, value, identity, isCut: stateIsCut![row] === 1, since: stateEvent![row]! })
    }
    return fields
  }

  /** A node's role after an event, such as `L2` for the leader of term 2, if it is known. */
  roleAt(node: number, event: number): RunPageData['roles'][number] | undefined {
    const roles = this.roles[node]!
    const role = roles[lastUpTo(roles.length, (index) => roles[index]![0], event)]
    return role !== undefined && role[0] <= event ? role : undefined
  }
}
