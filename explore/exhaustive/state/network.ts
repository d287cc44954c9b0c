import type { Tagged } from '../../../sim/machine/machine.ts'
import type { Protocol, Transport } from '../../../sim/machine/protocol.ts'
import type { NetworkKind } from '../bounds.ts'
import { FingerprintSum, Hasher, join, type Fingerprint, type HashOptions } from '../fingerprints/fingerprint.ts'
import { FingerprintTable } from '../fingerprints/fingerprint-table.ts'

/** An in-flight message. Equal messages share one object. Nodes are given by index. */
export interface Envelope {
  /** Assigned in order of first appearance in the search. */
  readonly number: number
  readonly from: number
  readonly to: number
  readonly message: Tagged
  readonly transport: Transport
  /** Whether it must be delivered after earlier messages on its link. */
  readonly queued: boolean
  /** One fingerprint for each renaming of nodes, starting with the identity. */
  readonly prints: readonly Fingerprint[]
}

/** An immutable collection of all in-flight messages. */
export interface InFlight {
  /** Messages that may arrive in any order, sorted by number so that equal ones are adjacent. */
  readonly loose: readonly Envelope[]
  /** Ordered messages, sorted by sender, receiver and sending order. */
  readonly queued: readonly Envelope[]
}

export const NOTHING_IN_FLIGHT: InFlight = { loose: [], queued: [] }

/** Updates the in-flight messages according to the network's delivery model. */
export class Mail {
  /** Objects that have been sent and must no longer be mutated. */
  readonly shared = new WeakSet<object>()
  private readonly kind: NetworkKind
  private readonly protocol: Protocol
  private readonly hashers: readonly Hasher[]
  private readonly names: readonly string[]
  private readonly marking = new Hasher({ unordered: false }, this.shared)
  private readonly plain = new Hasher({ unordered: false })
  private readonly table = new FingerprintTable()
  private readonly envelopes: Envelope[] = []

  constructor(kind: NetworkKind, protocol: Protocol, names: readonly string[], readings: readonly HashOptions[]) {
    this.kind = kind
    this.protocol = protocol
    this.names = names
    this.hashers = readings.map((reading) => new Hasher(reading))
  }

  /** Returns the shared envelope for a message, creating it on first use. */
  envelope(from: number, to: number, message: Tagged): Envelope {
    const print = this.marking.of(from, to, message)
    const known = this.table.find(print)
    if (known >= 0) return this.envelopes[known]!
    const { transport } = this.protocol[message.type]!
    const envelope: Envelope = {
      number: this.table.add(print),
      from,
      to,
      message,
      transport,
      queued: this.kind === 'ordered' || transport !== 'datagram',
      prints: this.hashers.map((hasher) => hasher.of(this.names[from], this.names[to], message)),
    }
    this.envelopes.push(envelope)
    return envelope
  }

  /** Returns false if the message was mutated after it was sent. */
  isUnchanged({ from, to, message, number }: Envelope): boolean {
    return this.table.find(this.plain.of(from, to, message)) === number
  }

  send(inFlight: InFlight, envelope: Envelope): InFlight {
    const { loose, queued } = inFlight
    if (envelope.queued) return { loose, queued: inserted(queued, envelope, behindFlow(queued, envelope)) }
    const place = loose.findIndex(({ number }) => number >= envelope.number)
    if (this.kind === 'duplicating' && loose[place] === envelope) return inFlight
    return { loose: inserted(loose, envelope, place < 0 ? loose.length : place), queued }
  }

  /** Removes a delivered message, unless a duplicating network may deliver it again. */
  delivered(inFlight: InFlight, envelope: Envelope): InFlight {
    return this.kind === 'duplicating' && !envelope.queued ? inFlight : this.without(inFlight, envelope)
  }

  without({ loose, queued }: InFlight, envelope: Envelope): InFlight {
    return envelope.queued ? { loose, queued: without(queued, envelope) } : { loose: without(loose, envelope), queued }
  }

  /** Drops a crashed node's local messages, and its stream messages in both directions. */
  afterCrash({ loose, queued }: InFlight, node: number): InFlight {
    const isLost = ({ transport, from, to }: Envelope): boolean =>
      transport !== 'datagram' && (from === node || to === node)
    return queued.some(isLost) ? { loose, queued: queued.filter((envelope) => !isLost(envelope)) } : { loose, queued }
  }

  /** The distinct messages that can be delivered next. */
  arriving({ loose, queued }: InFlight): readonly Envelope[] {
    const heads = queued.filter((envelope, index) => index === 0 || !sameFlow(envelope, queued[index - 1]!))
    return [...loose.filter((envelope, index) => envelope !== loose[index - 1]), ...heads]
  }

  /** Hashes the in-flight messages under one renaming of nodes. */
  fingerprint({ loose, queued }: InFlight, renaming: number): Fingerprint {
    const sum = new FingerprintSum()
    for (const { prints } of loose) sum.add(prints[renaming]!, 1)
    for (let from = 0; from < queued.length;) {
      let to = from + 1
      while (to < queued.length && sameFlow(queued[to]!, queued[from]!)) to++
      sum.add(join(queued.slice(from, to).map(({ prints }) => prints[renaming]!)), 2)
      from = to
    }
    return sum.value
  }
}

function sameFlow(left: Envelope, right: Envelope): boolean {
  return left.from === right.from && left.to === right.to
}

/** The insertion index after all queued messages with the same sender and receiver. */
function behindFlow(queued: readonly Envelope[], { from, to }: Envelope): number {
  const place = queued.findIndex((other) => other.from > from || (other.from === from && other.to > to))
  return place < 0 ? queued.length : place
}

function inserted(list: readonly Envelope[], envelope: Envelope, place: number): readonly Envelope[] {
  return [...list.slice(0, place), envelope, ...list.slice(place)]
}

function without(list: readonly Envelope[], envelope: Envelope): readonly Envelope[] {
  const place = list.indexOf(envelope)
  return [...list.slice(0, place), ...list.slice(place + 1)]
}
