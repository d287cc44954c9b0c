/** What the catalogue adds to the definition of `raft-kv`: its planted bugs, and the examples that commands print. */
import type { Role } from '../nodes/system/system.ts'
import { raftKv } from './raft-kv/system.ts'
import { deployReplicated } from './replicated/deploy.ts'
import type { ReplicatedSystem } from './replicated/system.ts'

export const raftKvSystem: ReplicatedSystem = {
  ...deployReplicated(raftKv)!,
  examples: {
    request: 'set bird petrel',
    curl: (url) => `-X PUT -d '{"value":"petrel"}' '${url}/api/value?key=bird'   # or open ${url}`,
  },
  withBugs: async (): Promise<ReplicatedSystem> => {
    const { raftBugs, raftControls, raftServerWithBug } = await import('../nodes/raft/bugs/index.ts')
    const server: Role = {
      ...Object.values(raftKv.roles)[0],
      machine: (setup) => raftServerWithBug({ ...raftKvSystem.replication.configurationOf(setup), bug: setup.bug }),
    }
    const bugs = [...raftBugs, ...raftControls].map(({ id }) => id)
    return { ...raftKvSystem, bugs, definition: { ...raftKv, roles: { server } } }
  },
}
