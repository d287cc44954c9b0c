/** The settings of `raft-kv` as its definition gives them, for scenarios that vary them. */
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Protocol, Transport } from '../../sim/machine/protocol.ts'
import { type Dictionary, dictionary } from '../dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../dictionary/schemas.ts'
import { defineRaftKv } from '../raft-kv/definition.ts'
import { raftProtocol } from '../raft/messages/protocol.ts'
import { raftSchemas } from '../raft/messages/schemas.ts'
import type { RaftServerConfiguration } from '../raft/server.ts'
import type { RaftOptions } from '../raft/state/raft.ts'
import { replicationOf, SESSION_TTL_MS } from '../replicated/replication.ts'
import { SystemNode } from '../system/system-node.ts'

export interface RaftKvInput {
  /** The cluster's initial servers. */
  readonly servers: readonly NodeId[]
  /** The servers with a configured address, which are this server's peers. Default: `servers`. */
  readonly known?: readonly NodeId[]
}

export type RaftKvOptions = RaftServerConfiguration<Dictionary> & RaftOptions

export interface RaftKvClientTimes {
  readonly serverTimeoutMs: Millis
  readonly timeToRetryMs: Millis
  readonly sessionTtlMs: Millis
}

type Carrier = Exclude<Transport, 'local'>

const schemas = raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema)

const definition = defineRaftKv()
const parsed = definition.parameters.safeParse(definition.defaultParameters)
const { role, setup } = new SystemNode(definition, { parameters: parsed.success && parsed.data }, 'n1')
const replication = replicationOf(role)!
const deployed = replication.configurationOf(setup)
const { serverTimeoutMs, timeToRetryMs } = replication.optionsOf(setup)

export const RAFT_KV_CLIENT_TIMES: RaftKvClientTimes = { serverTimeoutMs, timeToRetryMs, sessionTtlMs: SESSION_TTL_MS }

/** Deployed servers and clients use streams. Scenarios also try datagrams, which Raft has to tolerate losing. */
export function raftKvProtocol(clientTransport: Carrier = 'stream', serverTransport: Carrier = 'stream'): Protocol {
  return raftProtocol(clientTransport, schemas, dictionary, serverTransport)
}

/** The options of a server with the default parameters. */
export function raftKvOptions({ servers, known = servers }: RaftKvInput): RaftKvOptions {
  return { ...deployed, servers, known } as RaftKvOptions
}
