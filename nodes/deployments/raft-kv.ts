/** The definition of `raft-kv`, from which its processes and its scenarios are built. */
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Protocol, Transport } from '../../sim/machine/protocol.ts'
import { type Dictionary, dictionary } from '../dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../dictionary/schemas.ts'
import { raftProtocol } from '../raft/messages/protocol.ts'
import { raftSchemas } from '../raft/messages/schemas.ts'
import type { RaftServerConfiguration } from '../raft/server.ts'
import { defaultRaftOptions, type RaftOptions } from '../raft/state/raft.ts'

/**
 * How long an idle client session lasts, measured by log timestamps. It is not configurable, because servers with
 * different values would diverge.
 */
export const SESSION_TTL_MS: Millis = 60_000

/** The parsed parameters file, in milliseconds. */
export interface RaftParameters {
  /** How long a client waits for one server. `TIME_TO_RETRY` limits the whole request, across all servers. */
  readonly SERVER_TIMEOUT: Millis
  readonly TIME_TO_RETRY: Millis
  readonly HEARTBEAT_TIMEOUT: Millis
  /** Each election timeout is drawn at random from this range. */
  readonly ELECTION_INTERVAL: readonly [min: Millis, max: Millis]
}

/** Longer than Raft's own defaults, because a busy host can stall a process for 100 ms. */
export const RAFT_PARAMETERS: RaftParameters = {
  TIME_TO_RETRY: 10_000,
  SERVER_TIMEOUT: 500,
  HEARTBEAT_TIMEOUT: 75,
  ELECTION_INTERVAL: [400, 800],
}

export interface RaftKvInput {
  /** The cluster's initial servers. */
  readonly servers: readonly NodeId[]
  /** The servers with a configured address, which are this server's peers. Default: `servers`. */
  readonly known?: readonly NodeId[]
  readonly parameters: RaftParameters
}

export type RaftKvOptions = RaftServerConfiguration<Dictionary> & RaftOptions

type Carrier = Exclude<Transport, 'local'>

const schemas = raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema)

/** Deployed servers and clients use streams. Scenarios also try datagrams, which Raft has to tolerate losing. */
export function raftKvProtocol(clientTransport: Carrier = 'stream', serverTransport: Carrier = 'stream'): Protocol {
  return raftProtocol(clientTransport, schemas, dictionary, serverTransport)
}

export function raftKvOptions({ servers, known = servers, parameters }: RaftKvInput): RaftKvOptions {
  return {
    ...defaultRaftOptions,
    servers,
    known,
    stateMachine: dictionary,
    heartbeatMs: parameters.HEARTBEAT_TIMEOUT,
    electionTimeoutMs: parameters.ELECTION_INTERVAL,
    sessionTtlMs: SESSION_TTL_MS,
    unopenedSessions: true,
  }
}

export interface RaftKvClientTimes {
  readonly serverTimeoutMs: Millis
  readonly timeToRetryMs: Millis
  readonly sessionTtlMs: Millis
}

/** `timeoutMs` overrides the request timeout in the parameters. */
export function raftKvClientTimes(parameters: RaftParameters, timeoutMs?: Millis): RaftKvClientTimes {
  return {
    serverTimeoutMs: Math.min(parameters.SERVER_TIMEOUT, timeoutMs ?? Infinity),
    timeToRetryMs: timeoutMs ?? parameters.TIME_TO_RETRY,
    sessionTtlMs: SESSION_TTL_MS,
  }
}
