import type { Composed } from '../../../sim/machine/compose.ts'
import type { ServiceStatus } from '../control/registry.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { Dht, DhtSetup } from '../../dht/state/dht.ts'
import type { DhtRequest } from '../../dht/messages/requests.ts'
import type { ControlConfiguration } from '../control/control-node.ts'
import type { FileVersion } from '../files/version.ts'
import type { CheckpointPart, SearchContext, SearchNodeState, SearchParts, Task, Gathering } from './state.ts'
import type { Arc } from '../messages/messages.ts'

/** The decisions that the system's guarantees depend on. A planted bug replaces one of them. */
export interface SearchRules {
  /** Whether a write first reads the file, so that it replaces exactly the versions that it has seen. */
  readonly readsFirst: boolean
  /** Returns a new version's revision: the writer's own, or the latest plus one. */
  readonly revisionOf: (given: number | undefined, last: FileVersion | undefined, ctx: SearchContext) => number
  /** Whether a chunk is acknowledged only after a quorum has stored it. */
  readonly awaitsPieces: boolean
  /** Whether the changes caused by this message type are indexed. */
  readonly indexes: (type: string) => boolean
  /** Whether a coordinator's token is older than the highest accepted one. */
  readonly isStale: (token: number, heeded: number) => boolean
  /** Whether the accepted token is persisted. */
  readonly keepsToken: boolean
  /** Whether this replica alone may answer a search of these arcs. */
  readonly isUpToDate: (node: SearchNode, arcs: readonly Arc[]) => boolean
  /** Whether the last catch-up left out any of these arcs. */
  readonly wasSkipped: (state: SearchNodeState, arcs: readonly Arc[]) => boolean
  /** Whether a search's answer is marked complete. */
  readonly isComplete: (node: SearchNode, gathering: Gathering) => boolean
  /** Whether a ring with other voters gets a new Raft group. */
  readonly replacesVoters: boolean
  /** Whether members that are down may be evicted without losing a write. */
  readonly canSpareSilent: (node: SearchNode, heardStatuses: readonly ServiceStatus[]) => boolean
  /** Whether an evicted node joins again. */
  readonly rejoins: boolean
  /** Whether access records get more replicas than chunks. */
  readonly widensAccessRecords: boolean
  /** Whether the records of files do too. */
  readonly widensFileRecords: boolean
  /** Whether these members together hold all of a checkpoint. */
  readonly holdAll: (
    dht: Dht,
    part: Pick<CheckpointPart, 'members' | 'sections'>,
    members: ReadonlySet<string>,
  ) => boolean
}

export interface SearchOptions {
  /** The prefix of the node's name, followed by part of its id. Without it, the name is the node's address. */
  readonly computer: string | undefined
  /** The node's configured name, which takes precedence. */
  readonly name: string | undefined
  /** Whether the node serves no clients. This is shown in the roster. */
  readonly isWorker: boolean
  readonly rosterEveryMs: Millis
  readonly control: ControlConfiguration
  readonly replaceAfterMs: Millis
  /** An upload without a file counts as abandoned once no new chunk has arrived for this long. */
  readonly forgetUploadsAfterMs: Millis
  /** How long a search waits for a member before trying other replicas. */
  readonly lookAgainMs: Millis
  /** The timeout for recording a checkpoint. Client responses can be held for this long. */
  readonly markersWithinMs: Millis
  /** A checkpoint is discarded if it has not been read for this long. */
  readonly keepCheckpointsMs: Millis
}

/** A node's immutable configuration. */
export interface SearchSetup {
  readonly whole: Composed<SearchParts>
  readonly storage: DhtSetup
  readonly options: SearchOptions
  readonly rules: SearchRules
}

/** Everything that an event handler needs: the configuration, the mutable state and the context. */
export interface SearchNode extends SearchSetup {
  readonly state: SearchNodeState
  readonly ctx: SearchContext
  /** The embedded DHT node, for calling its functions directly. */
  readonly dht: Dht
}

/** Sends a request to the embedded DHT. The response arrives as a message and is dispatched by `task`. */
export function askStorage(node: SearchNode, task: Task, request: DhtRequest): void {
  const { state, ctx, whole } = node
  const id = state.nextId++
  state.tasks.set(id, task)
  const { storage } = whole.parts
  storage.onMessage(state.storage, ctx, ctx.self, {
    type: 'storage/Request',
    message: { type: 'Request', id, request },
  })
}
