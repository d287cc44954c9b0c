import type { Replication } from '../../nodes/replicated/replication.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import type { ClientRequest } from './requests.ts'

/** A system whose first role forms one Raft cluster. */
export interface ReplicatedSystem extends DeployedSystem {
  readonly replication: Replication
  /** What commands suggest as a first request: the words for `petrel client`, and the arguments of curl. */
  readonly examples?: { readonly request: string; readonly curl: (url: string) => string }
}

/** The leader's view of the membership. */
export interface Members {
  /** Null if no server claims to be the leader. */
  readonly leader: NodeId | null
  readonly servers: readonly NodeId[]
  /** The servers that responded. */
  readonly answering: readonly NodeId[]
  /** The addresses of servers added after setup. Null for those removed since. */
  readonly addresses: Readonly<Record<NodeId, Address | null>>
}

export interface MemberChange {
  readonly action: 'add server' | 'remove server'
  readonly server: NodeId
  readonly address?: Address
}

/** `failed`: the change did not happen. `unknown`: it may have happened, or may still happen. */
export type Changed = { readonly outcome: 'ok' } | { readonly outcome: 'failed' | 'unknown'; readonly reason: string }

/** The requests that read and change a cluster's membership. */
export interface SystemMembers {
  readonly look: ClientRequest<Members>
  readonly change: (change: MemberChange) => ClientRequest<Changed>
}
