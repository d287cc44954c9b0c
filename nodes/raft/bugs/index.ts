import type { RaftBug } from './bug.ts'
import { clientBugs } from './clients.ts'
import { raftControls } from './controls.ts'
import { electionBugs } from './elections.ts'
import { membershipBugs } from './membership.ts'
import { replicationBugs } from './replication.ts'
import { snapshotBugs } from './snapshots.ts'
import { storageBugs } from './storage.ts'
import { type BugOption, findBug } from '../../planted-bug.ts'
import { raftServer, type RaftServerConfiguration } from '../server.ts'

export type { RaftBug } from './bug.ts'
export { raftControls } from './controls.ts'

/** All planted Raft bugs, sorted by id. */
export const raftBugs: readonly RaftBug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...membershipBugs,
  ...clientBugs,
  ...snapshotBugs,
  ...storageBugs,
].sort((one, other) => (one.id < other.id ? -1 : 1))

/** Creates a server with a planted bug. `bug` may also be the id of one of `raftControls`. */
export function raftServerWithBug<Data extends object>({
  bug,
  ...configuration
}: RaftServerConfiguration<Data> & BugOption): ReturnType<typeof raftServer> {
  if (bug === undefined) return raftServer(configuration)
  // A server with a bug does not stop itself, so that the bug has the symptoms that it would have in other systems.
  return raftServer(configuration, { onUnsafeChange: () => {}, ...findBug([...raftBugs, ...raftControls], bug)?.rules })
}
