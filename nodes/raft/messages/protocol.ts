import { mix, mixText } from '../../../sim/encoding/hash.ts'
import { protocol, type Protocol, type Transport } from '../../../sim/machine/protocol.ts'
import type { RaftMessage } from './messages.ts'
import type { RaftSchemas } from './schemas.ts'
import type { StateMachine } from './state-machine.ts'

interface Request {
  readonly session: string
  readonly serial: number
}

/**
 * The Raft protocol. Clients use `clientTransport`, and by default so do the servers among themselves. Deploy it on
 * streams: entries and snapshots exceed an IP packet, and some networks drop fragments. Message identities omit timing
 * fields, so the faults applied to one message do not depend on other messages.
 */
export function raftProtocol(
  clientTransport: Exclude<Transport, 'local'>,
  schemas: RaftSchemas,
  stateMachine: StateMachine,
  transport: Transport = clientTransport,
): Protocol<RaftMessage> {
  return protocol<RaftMessage>({
    RequestVote: {
      transport,
      schema: schemas.RequestVote,
      identity: ({ term, lastLogIndex }) => mix(term, lastLogIndex),
      sizeBytes: () => 60,
    },
    RequestVoteReply: {
      transport,
      schema: schemas.RequestVoteReply,
      identity: ({ term, granted }) => mix(term, granted ? 1 : 0),
      sizeBytes: () => 50,
    },
    PreVote: {
      transport,
      schema: schemas.PreVote,
      identity: ({ term, lastLogIndex }) => mix(term, lastLogIndex),
      sizeBytes: () => 60,
    },
    PreVoteReply: {
      transport,
      schema: schemas.PreVoteReply,
      identity: ({ term, granted }) => mix(term, granted ? 1 : 0),
      sizeBytes: () => 50,
    },
    AppendEntries: {
      transport,
      schema: schemas.AppendEntries,
      identity: ({ term, prevLogIndex, entries, round }) =>
        mix(mix(term, prevLogIndex), entries.length === 0 ? -round : entries.length),
      sizeBytes: ({ entries }) => {
        let bytes = 100
        for (let i = 0; i < entries.length; i++) {
          const { command } = entries[i]!
          bytes += 56 + (command === null ? 0 : stateMachine.sizeBytes(command))
        }
        return bytes
      },
    },
    AppendEntriesReply: {
      transport,
      schema: schemas.AppendEntriesReply,
      identity: ({ requestTerm, prevLogIndex, matchIndex, round }) =>
        mix(mix(requestTerm, prevLogIndex), matchIndex === prevLogIndex ? -round : matchIndex),
      sizeBytes: () => 80,
    },
    InstallSnapshot: {
      transport,
      schema: schemas.InstallSnapshot,
      identity: ({ term, lastIndex, offset }) => mix(mix(term, lastIndex), offset),
      sizeBytes: ({ bytes }) => 80 + bytes.length,
    },
    InstallSnapshotReply: {
      transport,
      schema: schemas.InstallSnapshotReply,
      identity: ({ requestTerm, lastIndex, offset, receivedBytes }) =>
        mix(mix(mix(requestTerm, lastIndex), offset), receivedBytes),
      sizeBytes: () => 80,
    },
    TimeoutNow: {
      transport,
      schema: schemas.TimeoutNow,
      identity: ({ term }) => mix(term, 0),
      sizeBytes: () => 40,
    },
    ReadIndex: { transport, schema: schemas.ReadIndex, identity: requestIdentity, sizeBytes: () => 80 },
    ReadIndexReply: { transport, schema: schemas.ReadIndexReply, identity: requestIdentity, sizeBytes: () => 90 },
    OpenSession: {
      transport: clientTransport,
      open: true,
      schema: schemas.OpenSession,
      identity: requestIdentity,
      sizeBytes: () => 80,
    },
    ClientRequest: {
      transport: clientTransport,
      open: true,
      schema: schemas.ClientRequest,
      identity: requestIdentity,
      sizeBytes: ({ command }) => 80 + stateMachine.sizeBytes(command),
    },
    ClusterRequest: {
      transport: clientTransport,
      open: true,
      schema: schemas.ClusterRequest,
      identity: requestIdentity,
      sizeBytes: () => 120,
    },
    ClientReply: { transport: clientTransport, schema: schemas.ClientReply, identity: requestIdentity },
    Durable: { transport: 'local', schema: schemas.Durable },
    ...laterTypes(clientTransport, schemas),
    Quota: { transport, schema: schemas.Quota, identity: ({ bytes }) => bytes, sizeBytes: () => 40 },
  })
}

/** Administrative messages and NextSlice. They come last so that the other types keep their wire numbers. */
function laterTypes(
  transport: Transport,
  schemas: RaftSchemas,
): Pick<Protocol<RaftMessage>, 'Status' | 'StatusReply' | 'Ask' | 'Answered' | 'NextSlice' | 'Withdraw'> {
  return {
    Status: { transport, open: true, schema: schemas.Status, identity: serialOf },
    StatusReply: { transport, schema: schemas.StatusReply, identity: serialOf },
    Ask: { transport, schema: schemas.Ask, identity: ({ id }) => id },
    Answered: { transport, schema: schemas.Answered, identity: ({ id }) => id },
    NextSlice: { transport: 'local', schema: schemas.NextSlice },
    // Sockets refuse a local type, so only a service of the node itself can send it.
    Withdraw: { transport: 'local' },
  }
}

function serialOf({ serial }: { readonly serial: number }): number {
  return serial
}

function requestIdentity({ session, serial }: Request): number {
  return mixText(serial, session)
}
