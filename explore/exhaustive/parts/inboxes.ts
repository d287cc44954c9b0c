import { Hasher } from '../fingerprints/fingerprint.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import { type Envelope, type InFlight, type Mail, NOTHING_IN_FLIGHT } from '../state/network.ts'
import type { PartKeys } from './part-keys.ts'

/** The messages in flight to one node. */
export interface InboxPart {
  readonly id: number
  readonly inFlight: InFlight
  /** A handle of `PartKeys`. */
  readonly key: number
}

/** Interns inboxes, and caches their changes. Each change takes the id of an inbox, and returns that of the result. */
export class Inboxes {
  private readonly parts = new PairMap<InboxPart>()
  /** By id. The empty inbox is first. */
  readonly all: readonly InboxPart[] = this.parts.values
  private readonly additions = new PairMap<number>()
  private readonly removals = new PairMap<number>()
  private readonly crashes = new PairMap<number>()
  private readonly hasher = new Hasher({ unordered: false })
  private readonly mail: Mail
  private readonly keys: PartKeys

  constructor(mail: Mail, keys: PartKeys) {
    this.mail = mail
    this.keys = keys
    this.intern(NOTHING_IN_FLIGHT)
  }

  add(inbox: number, envelope: Envelope): number {
    const known = this.additions.get(inbox, envelope.id)
    if (known !== undefined) return known
    const result = this.mail.send(this.all[inbox]!.inFlight, envelope)
    return this.additions.add(inbox, envelope.id, this.intern(result))
  }

  remove(inbox: number, envelope: Envelope): number {
    const known = this.removals.get(inbox, envelope.id)
    if (known !== undefined) return known
    const result = this.mail.without(this.all[inbox]!.inFlight, envelope)
    return this.removals.add(inbox, envelope.id, this.intern(result))
  }

  afterCrash(inbox: number, node: number): number {
    const known = this.crashes.get(inbox, node)
    if (known !== undefined) return known
    const result = this.mail.afterCrash(this.all[inbox]!.inFlight, node)
    return this.crashes.add(inbox, node, this.intern(result))
  }

  afterMutation(inbox: number, mutated: ReadonlySet<object>): number {
    const { loose, queued } = this.all[inbox]!.inFlight
    let result = NOTHING_IN_FLIGHT
    for (const envelope of [...loose, ...queued])
      result = this.mail.send(result, this.mail.afterMutation(envelope, mutated))
    return this.intern(result)
  }

  private intern(inFlight: InFlight): number {
    const { a, b } = this.hasher.of([...inFlight.loose, ...inFlight.queued].map(({ id }) => id))
    const known = this.parts.get(a, b)
    if (known !== undefined) return known.id
    const key = this.keys.add(this.mail.fingerprints(inFlight))
    return this.parts.add(a, b, { id: this.parts.size, inFlight, key }).id
  }
}
