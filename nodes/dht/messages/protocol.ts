import { mix, mixText } from '../../../sim/encoding/hash.ts'
import { type Protocol, protocol, type Transport } from '../../../sim/machine/protocol.ts'
import type { Comparison, DhtMessage, Item } from './messages.ts'
import { dhtSchemas as schemas } from './schemas.ts'

/** Estimated sizes in bytes of a header, a digest, an event and a version's metadata. */
const HEADER = 60
const DIGEST = 60
const EVENT = 300
const VERSION = 40

/**
 * The DHT protocol. Keys and values can be large, so production sends them over streams. Gossip tolerates loss, but
 * uses streams in production too, because a large ring's history exceeds a datagram. Client requests and gossip are
 * accepted from unknown senders, since a joining node is unknown until it gossips.
 */
export function dhtProtocol(contents: Transport = 'stream', gossip: Transport = 'datagram'): Protocol<DhtMessage> {
  return protocol<DhtMessage>({
    GossipSyn: {
      transport: gossip,
      schema: schemas.GossipSyn,
      open: true,
      sizeBytes: ({ events, records }) => HEADER + DIGEST * (events.length + records.length),
    },
    GossipAck: {
      transport: gossip,
      schema: schemas.GossipAck,
      open: true,
      sizeBytes: ({ events, records }) => HEADER + EVENT * events.length + DIGEST * records.length,
    },
    Compare: {
      transport: contents,
      schema: schemas.Compare,
      sizeBytes: ({ parts }) => HEADER + comparisonBytes(parts),
    },
    Collect: {
      transport: contents,
      schema: schemas.Collect,
      identity: ({ position, isAgreed }) => mixText(isAgreed ? 7 : 8, position),
    },
    Collectable: { transport: contents, schema: schemas.Collectable, identity: ({ position }) => mixText(9, position) },
    Shorten: {
      transport: contents,
      schema: schemas.Shorten,
      identity: ({ id, isAgreed }) => mix(id, isAgreed ? 10 : 11),
      sizeBytes: ({ writers }) => HEADER + VERSION * writers.size,
    },
    Shortenable: { transport: contents, schema: schemas.Shortenable, identity: requestIdentity },
    // Always a stream, because a duplicated request would write twice.
    Forward: {
      transport: 'stream',
      schema: schemas.Forward,
      identity: ({ id }) => mix(id, 1),
      sizeBytes: ({ request }) => HEADER + ('key' in request ? request.key.length : 0),
    },
    Forwarded: { transport: 'stream', schema: schemas.Forwarded, identity: ({ id }) => mix(id, 2) },
    Store: {
      transport: contents,
      schema: schemas.Store,
      identity: requestIdentity,
      sizeBytes: ({ item }) => HEADER + itemBytes(item),
    },
    Stored: { transport: contents, schema: schemas.Stored, identity: requestIdentity, sizeBytes: () => HEADER },
    Read: {
      transport: contents,
      schema: schemas.Read,
      identity: requestIdentity,
      sizeBytes: ({ key }) => HEADER + key.length,
    },
    Found: {
      transport: contents,
      schema: schemas.Found,
      identity: requestIdentity,
      sizeBytes: ({ siblings }) => HEADER + itemBytes({ key: '', siblings }),
    },
    ReadClock: {
      transport: contents,
      schema: schemas.ReadClock,
      identity: requestIdentity,
      sizeBytes: ({ key }) => HEADER + key.length,
    },
    ClockFound: {
      transport: contents,
      schema: schemas.ClockFound,
      identity: requestIdentity,
      sizeBytes: ({ clock }) => HEADER + VERSION * clock.size,
    },
    Fetch: {
      transport: contents,
      schema: schemas.Fetch,
      identity: ({ view, after }) => mixText(mixText(3, view), after),
    },
    Offer: { transport: contents, schema: schemas.Offer, sizeBytes: ({ digests }) => HEADER + DIGEST * digests.length },
    Pull: {
      transport: contents,
      schema: schemas.Pull,
      sizeBytes: ({ positions }) => HEADER + DIGEST * positions.length,
    },
    Pulled: { transport: contents, schema: schemas.Pulled, sizeBytes: ({ items }) => HEADER + itemsBytes(items) },
    Handover: {
      transport: contents,
      schema: schemas.Handover,
      identity: requestIdentity,
      sizeBytes: ({ items }) => HEADER + itemsBytes(items),
    },
    HandedOver: { transport: contents, schema: schemas.HandedOver, identity: requestIdentity, sizeBytes: () => HEADER },
    Request: { transport: 'stream', schema: schemas.Request, open: true, identity: ({ id }) => mix(id, 4) },
    Answer: { transport: 'stream', schema: schemas.Answer, identity: ({ id }) => mix(id, 5) },
    Committed: { transport: 'local', schema: schemas.Committed },
    Compacted: { transport: 'local', schema: schemas.Compacted },
  })
}

/** Estimates one digest per Merkle node, plus one per listed entry. */
function comparisonBytes(parts: readonly Comparison[]): number {
  let bytes = 0
  for (const { part } of parts) bytes += DIGEST * ('digest' in part ? 1 : 1 + part.entries.length)
  return bytes
}

function requestIdentity({ id, view }: { readonly id: number; readonly view: string }): number {
  return mixText(mix(id, 6), view)
}

function itemsBytes(items: readonly Item[]): number {
  let bytes = 0
  for (const item of items) bytes += itemBytes(item)
  return bytes
}

function itemBytes({ key, siblings }: Item): number {
  let bytes = key.length + VERSION * siblings.clock.size
  for (const { value } of siblings.versions) bytes += VERSION + (value?.length ?? 0)
  return bytes
}
