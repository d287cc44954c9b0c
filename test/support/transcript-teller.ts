import type { AlwaysProperty, ClusterView, NodeView } from '../../checks/property.ts'
import type { NodeId, PlainData, Tagged } from '../../sim/machine/machine.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'

/** Formats the messages and node states of a system for a transcript. */
export interface Words {
  message(message: Tagged): string
  /** The state fields to print whenever they change. */
  facts(state: unknown): Readonly<Record<string, string>>
}

/**
 * Writes the transcript of a world. Each event gets a heading, followed by indented lines for the node's notes, state
 * changes, violated properties and sent messages.
 */
export class Teller {
  private readonly words: Words
  private readonly watchers: readonly { readonly property: AlwaysProperty; readonly memory: unknown }[]
  private told: string[] = []
  private readonly known = new Map<NodeId, Readonly<Record<string, string>>>()
  private readonly broken = new Set<string>()
  /** The node of the current paragraph, and its heading if that has not been printed yet. */
  private node: NodeId | undefined
  private heading: string | undefined
  /** The latest loss and send lines, kept so that identical messages to other recipients can be merged into them. */
  private losing:
    | { readonly from: NodeId; readonly to: NodeId[]; readonly what: string; readonly place: number }
    | undefined
  private sending: { readonly to: NodeId[]; readonly what: string; readonly place: number } | undefined

  constructor(words: Words, properties: readonly AlwaysProperty[]) {
    this.words = words
    this.watchers = properties.map((property) => ({ property, memory: property.memory() }))
  }

  /** Returns the lines written since the last call. */
  take(): readonly string[] {
    const { told } = this
    this.told = []
    this.begin(undefined, undefined)
    return told
  }

  event({ kind, node, peer, label, body, reason, notes }: TraceEvent): void {
    const message = (): string => this.words.message(body as Tagged)
    switch (kind) {
      case 'deliver':
        if (peer === node) this.meanwhile(node, `what ${node} wrote is durable`)
        else this.happens(node, `${node} hears from ${peer}: ${message()}`)
        break
      case 'synced':
        this.meanwhile(node, `what ${node} wrote is durable`)
        break
      case 'timer':
        // An object timer is named by its `type`.
        this.happens(node, `${node}'s ${typeof body === 'object' ? (body as Tagged).type : label} timer fires`)
        break
      case 'start':
        this.happens(node, `${node} ${label}s`)
        break
      case 'crash':
      case 'exit':
        this.known.delete(node!)
        this.happens(node, `${node} ${kind === 'exit' ? 'exits' : 'stops'}: ${reason}`)
        break
      case 'drop':
        // A message dropped by a rule was already printed when it was sent.
        if (reason !== 'rule') this.loses(peer!, node!, body as Tagged, `, as ${reason}`)
        break
      default:
    }
    for (const note of notes) this.say(noteInWords(note.event, note.detail))
  }

  /** Prints a node's state changes and any newly violated properties. */
  changed(node: NodeView, view: ClusterView): void {
    this.facts(node)
    for (const { property, memory } of this.watchers) {
      const wrong = property.check(view, memory, node)
      if (wrong === undefined || this.broken.has(property.name)) continue
      this.broken.add(property.name)
      this.say(`BROKEN, ${property.name}: ${wrong}`)
    }
  }

  /** Prints the state fields that changed since they were last printed. */
  facts({ id, state }: NodeView): void {
    if (state === undefined) return
    const facts = this.words.facts(state)
    const before = this.known.get(id)
    this.known.set(id, facts)
    const changes = Object.entries(facts).flatMap(([name, value]) => {
      if (before === undefined) return [`${name} ${value}`]
      return before[name] === value ? [] : [`${name} ${before[name]} → ${value}`]
    })
    if (changes.length > 0) this.say(changes.join(', '))
  }

  /** Prints a send. Identical messages to several recipients share one line. */
  sends(to: NodeId, message: Tagged, lost: boolean): void {
    const what = `${this.words.message(message)}${lost ? ', which is lost' : ''}`
    if (this.sending?.what !== what) {
      this.say('')
      this.sending = { to: [], what, place: this.told.length - 1 }
    }
    this.sending.to.push(to)
    this.told[this.sending.place] = `  tells ${this.sending.to.join(', ')}: ${what}`
  }

  /** Prints a lost message. Identical messages to several recipients share one line. */
  loses(from: NodeId, to: NodeId, message: Tagged, why = ''): void {
    const what = `${this.words.message(message)}${why}`
    if (this.losing?.from !== from || this.losing.what !== what) {
      this.happens(undefined, '')
      this.losing = { from, to: [], what, place: this.told.length - 1 }
    }
    this.losing.to.push(to)
    this.told[this.losing.place] = `lost: ${from} to ${this.losing.to.join(', ')}: ${what}`
  }

  happens(node: NodeId | undefined, heading: string): void {
    this.begin(node, undefined)
    this.told.push(heading)
  }

  /** Starts a paragraph if the node differs from the current one. Its heading is printed only if a line follows. */
  private meanwhile(node: NodeId | undefined, heading: string): void {
    if (this.node !== node) this.begin(node, heading)
  }

  private begin(node: NodeId | undefined, heading: string | undefined): void {
    this.node = node
    this.heading = heading
    this.sending = undefined
    this.losing = undefined
  }

  /** Prints an indented line under the current heading. */
  say(line: string): void {
    if (this.heading !== undefined) this.told.push(this.heading)
    this.heading = undefined
    this.sending = undefined
    this.told.push(`  ${line}`)
  }
}

export function noteInWords(event: string, detail: PlainData): string {
  if (detail === undefined || detail === null) return event
  if (typeof detail !== 'object') return `${event} (${String(detail)})`
  const fields = Object.entries(detail).map(([name, value]) => `${name} ${String(value)}`)
  return `${event} (${fields.join(', ')})`
}
