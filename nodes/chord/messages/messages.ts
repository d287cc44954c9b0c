import type { Identifier, Peer } from './identifiers.ts'

/**
 * Chord's messages. All are datagrams and can be lost, duplicated or delayed, so requests are idempotent and carry a
 * number that the reply echoes. Messages are immutable once sent.
 */

/** A versioned key-value pair. Each key has a single writer, and the highest version wins. */
export interface Pair {
  readonly key: string
  /** The key's position on the ring. */
  readonly place: Identifier
  readonly value: string
  readonly version: number
}

/** Requests a node's predecessor and successors. Also serves as a liveness check. */
export interface AskNeighbours {
  readonly type: 'AskNeighbours'
  readonly request: number
}

export interface Neighbours {
  readonly type: 'Neighbours'
  readonly request: number
  /** False if the sender is not in the ring. Its pointers must then be ignored. */
  readonly member: boolean
  readonly predecessor: Peer | null
  readonly successors: readonly Peer[]
}

/** Tells the receiver that the sender considers it its successor. */
export interface Notify {
  readonly type: 'Notify'
  readonly peer: Peer
}

/** Requests the next hop toward `target`. */
export interface AskHop {
  readonly type: 'AskHop'
  readonly request: number
  readonly target: Identifier
}

export interface Hop {
  readonly type: 'Hop'
  readonly request: number
  readonly member: boolean
  /** Whether the target lies between the sender and its successor. */
  readonly found: boolean
  /**
   * If `found`, the sender's successors. Otherwise the nodes that it knows before the target, closest first. A node
   * that has left returns the peers that it saw most recently.
   */
  readonly peers: readonly Peer[]
}

/** Announces that the sender is leaving, and lists its neighbours. */
export interface Goodbye {
  readonly type: 'Goodbye'
  readonly predecessor: Peer | null
  readonly successors: readonly Peer[]
}

/** Asks the receiver to store these pairs. */
export interface Store {
  readonly type: 'Store'
  readonly request: number
  readonly pairs: readonly Pair[]
}

export interface Stored {
  readonly type: 'Stored'
  readonly request: number
  /** Whether these versions of the pairs, or newer ones, are on the sender's disk. */
  readonly accepted: boolean
}

/** Asks which of these keys the receiver lacks at the given versions. */
export interface Compare {
  readonly type: 'Compare'
  readonly request: number
  readonly keys: readonly string[]
  readonly versions: readonly number[]
}

export interface Compared {
  readonly type: 'Compared'
  readonly request: number
  /** False if the sender does not currently accept pairs. */
  readonly accepted: boolean
  readonly lacks: readonly string[]
}

/** Requests a replica's copy of a pair. */
export interface Fetch {
  readonly type: 'Fetch'
  readonly request: number
  readonly key: string
}

export interface Fetched {
  readonly type: 'Fetched'
  readonly request: number
  readonly member: boolean
  readonly pair: Pair | null
}

/** Asks a key's owner to store and replicate a pair. */
export interface Put {
  readonly type: 'Put'
  readonly request: number
  readonly pair: Pair
}

/** Asks a key's owner to read its pair. */
export interface Get {
  readonly type: 'Get'
  readonly request: number
  readonly key: string
  readonly place: Identifier
}

/** The reply to Put or Get. `unavailable` means that the node is not the owner or reached too few replicas. */
export interface Done {
  readonly type: 'Done'
  readonly request: number
  readonly status: 'ok' | 'unavailable'
  readonly pair: Pair | null
}

/** A read or write, which a client can send to any node. */
export type PairCommand =
  | { readonly action: 'put'; readonly key: string; readonly value: string }
  | { readonly action: 'get'; readonly key: string }

/** Tells a specific node to join or leave the ring. */
export interface RingCommand {
  readonly action: 'join' | 'leave'
  readonly node: string
}

export type ChordCommand = PairCommand | RingCommand

export function isRingCommand(command: ChordCommand): command is RingCommand {
  return command.action === 'join' || command.action === 'leave'
}

export interface ClientRequest {
  readonly type: 'ClientRequest'
  readonly client: string
  /** The operation's serial number, which a put also uses as its version. */
  readonly serial: number
  readonly command: ChordCommand
}

export interface ClientReply {
  readonly type: 'ClientReply'
  readonly client: string
  readonly serial: number
  /** `busy`: retry later or on another node. `refused`: do not retry. */
  readonly status: 'ok' | 'busy' | 'refused'
  /** The result of a get. */
  readonly found: { readonly value: string; readonly version: number } | null
}

export type ChordMessage =
  | AskNeighbours
  | Neighbours
  | Notify
  | AskHop
  | Hop
  | Goodbye
  | Store
  | Stored
  | Compare
  | Compared
  | Fetch
  | Fetched
  | Put
  | Get
  | Done
  | ClientRequest
  | ClientReply

/** The messages that reply to a numbered request. */
export type Reply = Extract<
  ChordMessage,
  { readonly type: 'Neighbours' | 'Hop' | 'Stored' | 'Compared' | 'Fetched' | 'Done' }
>
