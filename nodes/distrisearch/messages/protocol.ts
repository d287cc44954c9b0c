import { mix } from '../../../sim/encoding/hash.ts'
import { composeProtocols } from '../../../sim/machine/compose.ts'
import { type Protocol, protocol, type Transport } from '../../../sim/machine/protocol.ts'
import { dhtProtocol } from '../../dht/messages/protocol.ts'
import { raftProtocol } from '../../raft/messages/protocol.ts'
import { groupProtocol } from '../control/group.ts'
import { registry, registrySchemas } from '../control/registry.ts'
import type { SearchMessage } from './messages.ts'
import { searchSchemas as schemas } from './schemas.ts'

/** The DistriSearch protocol, including the messages of its embedded DHT and Raft. */
export function distriSearchProtocol(contents: Transport = 'stream', gossip: Transport = 'datagram'): Protocol {
  return {
    ...protocol<SearchMessage>({
      Look: { transport: contents, schema: schemas.Look, identity: ({ id, part }) => mix(mix(id, part), 1) },
      Seen: { transport: contents, schema: schemas.Seen, identity: ({ id, part }) => mix(mix(id, part), 2) },
      Count: { transport: contents, schema: schemas.Count, identity: ({ id, part }) => mix(mix(id, part), 8) },
      Counted: { transport: contents, schema: schemas.Counted, identity: ({ id, part }) => mix(mix(id, part), 6) },
      Rank: { transport: contents, schema: schemas.Rank, identity: ({ id, part }) => mix(mix(id, part), 7) },
      Roster: { transport: contents, schema: schemas.Roster, identity: ({ token }) => mix(token, 5) },
      Holding: { transport: contents, schema: schemas.Holding },
      // Open, because gateways are not members.
      Subscribe: { transport: contents, schema: schemas.Subscribe, open: true },
      Happened: { transport: contents, schema: schemas.Happened },
      Heeded: { transport: 'local', schema: schemas.Heeded },
      // Markers must stay in order with storage messages, so checkpoints are consistent only over streams.
      Marker: { transport: contents, schema: schemas.Marker },
      Recorded: { transport: contents, schema: schemas.Recorded },
      ReadPart: { transport: 'stream', schema: schemas.ReadPart },
      PartRead: { transport: 'stream', schema: schemas.PartRead },
      Request: { transport: 'stream', schema: schemas.Request, open: true, identity: ({ id }) => mix(id, 3) },
      Answer: { transport: 'stream', schema: schemas.Answer, identity: ({ id }) => mix(id, 4) },
    }),
    ...composeProtocols({
      storage: dhtProtocol(contents, gossip),
      control: { ...raftProtocol('stream', registrySchemas, registry, gossip), ...groupProtocol(gossip) },
    }),
  }
}
