import { hasProblem, type Step } from './step.ts'

/**
 * Petrel's own nodes exchange thousands of frames and write their journals all the time, which would hide the requests,
 * the faults and the messages of the processes. A file matters only if something has gone wrong with it.
 */
export function withRoutineOfPetrel(steps: readonly Step[]): readonly Step[] {
  const fileOf = ({ node, path }: Step): string => `${node} ${path}`
  const troubledFiles = new Set(steps.filter((step) => step.kind === 'file' && hasProblem(step)).map(fileOf))
  const isRoutine = (step: Step): boolean =>
    step.kind === 'file' ? !troubledFiles.has(fileOf(step)) : step.kind === 'connection' || step.kind === 'message'
  return steps.map((step) => (isRoutine(step) ? { ...step, isRoutine: true } : step))
}
