import type { Recording } from './chandy-lamport.ts'

/** The decisions that consistency depends on. A planted bug replaces one of them. */
export interface SnapshotRules {
  /** Selects the items to report from a recording. */
  readonly contents: (recording: Recording<number>) => readonly number[]
  /** Whether enough nodes have reported. */
  readonly isWhole: (awaited: number, members: number) => boolean
}

export const snapshotRules: SnapshotRules = {
  contents: ({ held, onTheWay }) => [...held, ...onTheWay],
  isWhole: (awaited) => awaited === 0,
}
