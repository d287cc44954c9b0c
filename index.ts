/** The main entry point of the `petrel` package. */
export * from './core.ts'

// Assignments for petrel lab.
export { labConfig } from './runner/labs/lab-config.ts'
export type { Lab, LabConfigOptions, LabStage, Submission, SubmittedMachine } from './runner/labs/lab.ts'
