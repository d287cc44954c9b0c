import type { RaftOptions, Rules } from '../state/raft.ts'
import type { Bug } from '../../planted-bug.ts'

export interface RaftBug extends Bug<Rules> {
  readonly options?: Partial<RaftOptions>
}
