import { hasProblem, type Step } from './step.ts'

const LAST_EXCHANGES = 4
const MAX_EQUAL_REQUESTS = 3

/** Says which steps of a deployed run matter. Most of its faults and their effects are unrelated until it is shrunk. */
export function weighDeployedSteps(steps: readonly Step[]): readonly Step[] {
  const key = listKeySteps(steps)
  return withRoutineOfPetrel(steps.map((step) => (key.includes(step) ? { ...step, isKey: true } : step)))
}

/** A run ends at its violation, so its last exchanges count. An equal request before one was probably its first attempt. */
function listKeySteps(steps: readonly Step[]): readonly Step[] {
  const last = steps.filter(({ kind }) => kind === 'request' || kind === 'response').slice(-LAST_EXCHANGES)
  const equalTo = ({ to, title, preview }: Step): readonly Step[] =>
    steps
      .filter((step) => step.to === to && step.title === title && step.preview === preview)
      .slice(-MAX_EQUAL_REQUESTS)
  return [...last, ...last.filter(({ kind }) => kind === 'request').flatMap(equalTo)]
}

/**
 * Petrel's own nodes exchange thousands of frames and write their journals all the time, which would hide the requests,
 * the faults and the messages of the processes. A file matters only if something has gone wrong with it.
 */
function withRoutineOfPetrel(steps: readonly Step[]): readonly Step[] {
  const fileOf = ({ node, path }: Step): string => `${node} ${path}`
  const troubledFiles = new Set(steps.filter((step) => step.kind === 'file' && hasProblem(step)).map(fileOf))
  const isRoutine = (step: Step): boolean =>
    step.kind === 'file' ? !troubledFiles.has(fileOf(step)) : step.kind === 'connection' || step.kind === 'message'
  return steps.map((step) => (isRoutine(step) ? { ...step, isRoutine: true, stack: undefined } : step))
}
