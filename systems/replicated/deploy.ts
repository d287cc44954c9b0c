import { replicationOf } from '../../nodes/replicated/replication.ts'
import type { System } from '../../nodes/system/system.ts'
import { panelsOfGauges } from '../fixed/panels.ts'
import { RAFT_PANELS } from './health.ts'
import { ReplicatedMembership } from './membership.ts'
import type { ReplicatedSystem } from './system.ts'

/** Undefined unless the first role of the system is replicated. */
export function deployReplicated(definition: System): Omit<ReplicatedSystem, 'withBugs'> | undefined {
  const { name, roles } = definition
  const replication = typeof roles === 'function' ? undefined : replicationOf(Object.values(roles)[0])
  if (replication === undefined) return undefined
  return {
    name,
    definition,
    replication,
    membership: new ReplicatedMembership(),
    defaultClients: 3,
    panels: [...RAFT_PANELS, ...panelsOfGauges(definition)],
    headline: (event, detail) => {
      if (event === 'became leader') return `leads in term ${(detail as { readonly term: number }).term}`
      return event.startsWith('stepped down') ? 'leads no more' : undefined
    },
  }
}
