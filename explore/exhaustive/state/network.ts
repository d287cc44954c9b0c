import type { Tagged } from '../../../sim/machine/machine.ts'
import type { Protocol, Transport } from '../../../sim/machine/protocol.ts'
import type { NetworkKind } from '../bounds.ts'
import { FingerprintSum, Hasher, join, type Fingerprint, type HashOptions } from '../fingerprints/fingerprint.ts'
import { FingerprintTable, PairMap } from '../fingerprints/fingerprint-table.ts'
import { containsAny } from '../objects/containers.ts'
import type { Interning, ObjectStore } from '../objects/object-store.ts'

/** An in-flight message. Nodes are given by index. */
export interface Envelope {
  readonly id: number
  /** Shared by envelopes that differ only in the identity of their objects. Assigned in order of first appearance. */
  readonly number: number
  readonly from: number
  readonly to: number
  readonly message: Tagged
  readonly transport: Transport
  /** Whether it must be delivered after earlier messages on its link. */
  readonly queued: boolean
  /** Whether the sender has changed the message since sending it. `message` is as it was sent. */
  readonly isMutated: boolean
  /** One fingerprint for each renaming of nodes, starting with the identity. */
  readonly prints: readonly Fingerprint[]
}

/** An immutable collection of in-flight messages. */
export interface InFlight {
  /** Messages that may arrive in any order, sorted by number so that equal ones are adjacent. */
  readonly loose: readonly Envelope[]
  /** Ordered messages, sorted by sender, receiver and sending order. */
  readonly queued: readonly Envelope[]
}

export const NOTHING_IN_FLIGHT: InFlight = { loose: [], queued: [] }

/** Updates the in-flight messages according to the network's delivery model. */
export class Mail {
  private readonly kind: NetworkKind
  private readonly protocol: Protocol
  private readonly hashers: readonly Hasher[]
  private readonly names: readonly string[]
  private readonly store: ObjectStore
  private readonly plain = new Hasher({ unordered: false })
  private readonly numbers = new FingerprintTable()
  private readonly envelopes = new PairMap<Envelope>()

  constructor(
    kind: NetworkKind,
    protocol: Protocol,
    names: readonly string[],
    readings: readonly HashOptions[],
    store: ObjectStore,
  ) {
    this.kind = kind
    this.protocol = protocol
    this.names = names
    this.store = store
    this.hashers = readings.map((reading) => new Hasher(reading))
  }

  /** Stores a message that a handler has sent, and returns its envelope. */
  envelope(from: number, to: number, message: Tagged, interning: Interning): Envelope {
    // Equal parts of different messages must stay distinct objects, because a receiver may keep both.
    const scope = this.plain.of(message).a
    return this.intern(from, to, interning.intern(message, { kind: 'sent', index: from }, scope), false)
  }

  /** Marks an envelope if its message contains one of these objects. */
  afterMutation(envelope: Envelope, mutated: ReadonlySet<object>): Envelope {
    const { from, to, message } = envelope
    return containsAny(message, mutated) ? this.intern(from, to, message, true) : envelope
  }

  private intern(from: number, to: number, message: Tagged, isMutated: boolean): Envelope {
    const identity = this.store.identify([from, to, message, isMutated])
    const known = this.envelopes.get(identity.a, identity.b)
    if (known !== undefined) return known
    const contents = this.plain.of(from, to, message, isMutated)
    const number = this.numbers.find(contents.a, contents.b)
    // No network carries a node's messages to itself, so they keep their order and are never lost.
    const transport = from === to ? 'local' : this.protocol[message.type]!.transport
    return this.envelopes.add(identity.a, identity.b, {
      id: this.envelopes.size,
      number: number < 0 ? this.numbers.add(contents.a, contents.b) : number,
      from,
      to,
      message,
      transport,
      queued: this.kind === 'ordered' || transport !== 'datagram',
      isMutated,
      prints: this.hashers.map((hasher) => hasher.of(this.names[from], this.names[to], message, isMutated)),
    })
  }

  send(inFlight: InFlight, envelope: Envelope): InFlight {
    const { loose, queued } = inFlight
    if (envelope.queued) return { loose, queued: inserted(queued, envelope, behindFlow(queued, envelope)) }
    const place = loose.findIndex(({ number }) => number >= envelope.number)
    if (this.kind === 'duplicating' && loose[place]?.number === envelope.number) return inFlight
    return { loose: inserted(loose, envelope, place < 0 ? loose.length : place), queued }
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
    return [...loose.filter((envelope, index) => envelope.number !== loose[index - 1]?.number), ...heads]
  }

  /** Hashes the in-flight messages under each renaming of nodes. */
  fingerprints(inFlight: InFlight): readonly Fingerprint[] {
    return this.hashers.map((_, renaming) => this.fingerprint(inFlight, renaming))
  }

  private fingerprint({ loose, queued }: InFlight, renaming: number): Fingerprint {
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
