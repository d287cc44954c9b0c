/** The `petrel/runtime` entry point: the real host, and the branches that continue its recordings in simulation. */
export * from '../../runtime/index.ts'
export { branchRecording, RecordingDiverged } from '../branch/branch-recording.ts'
export type { BranchRecordingOptions, RecordingBranch } from '../branch/branch-recording.ts'
export type { BranchPoint } from '../branch/branch-point.ts'
