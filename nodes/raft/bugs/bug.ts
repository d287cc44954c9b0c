import type { Rules } from '../state/raft.ts'
import type { Bug } from '../../planted-bug.ts'

export type RaftBug = Bug<Rules>
