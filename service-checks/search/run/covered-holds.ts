/**
 * Finds the races that another one has already shown. If a held transaction makes the second call wait for a lock, the
 * second call waits at the same statement wherever the rest of that transaction is held.
 */
import { accessOf, isIsolated, type Step } from '../../script/step.ts'
import { TEST_NODE } from '../../script/test-node.ts'
import type { Target, Trial, TrialResult } from '../data/trial.ts'

export interface TimedStep {
  readonly step: Step
  readonly atMs: number
}

/** A longer pause than a few round trips means that the first call has waited too, for a lock or a timer. */
const MAX_PAUSE_MS = 100

/** `held` is the index of the held step in `seen`, and `released` that of the first step after its release. */
export function holdsCoveredBy(seen: readonly TimedStep[], held: number, released: number): readonly Target[] {
  const heldStep = seen[held]?.step
  const meanwhile = seen.slice(held + 1, released).map(({ step }) => step)
  if (heldStep?.kind !== 'request' || !waitsUnseen(meanwhile, heldStep)) return []

  const ownSteps = seen.slice(0, held + 1).map(({ step }) => step)
  const covered: Target[] = []
  let latestRequest = heldStep
  for (const [index, { step, atMs }] of seen.slice(released).entries()) {
    const hasPaused = index > 0 && atMs - seen[released + index - 1]!.atMs > MAX_PAUSE_MS
    if (hasPaused || step.message?.link !== heldStep.message?.link || !isInvisible(latestRequest)) break
    if (step.kind === 'response') continue
    covered.push({ step: step.id, occurrence: ownSteps.filter(({ id }) => id === step.id).length })
    ownSteps.push(step)
    latestRequest = step
  }
  return covered
}

function isInvisible(step: Step): boolean {
  return isIsolated(step) && accessOf(step).effect !== 'commit'
}

/** Whether these steps commit nothing, and end with a statement that the server of the held step has not answered. */
function waitsUnseen(steps: readonly Step[], held: Step): boolean {
  const statements = steps.filter(({ from }) => from !== TEST_NODE)
  const isOnOtherConnection = ({ to, message }: Step): boolean => to === held.to && message?.link !== held.message?.link
  const requests = statements.filter(({ kind }) => kind === 'request')
  const waiting = statements.at(-1)
  return (
    waiting?.kind === 'request' &&
    isIsolated(waiting) &&
    statements.length === 2 * requests.length - 1 &&
    statements.every(isOnOtherConnection) &&
    requests.every((step) => step === waiting || accessOf(step).effect !== 'commit')
  )
}

/** Remembers which trials the results so far have covered. */
export class CoveredHolds {
  private readonly results = new Map<string, TrialResult>()

  add(result: TrialResult): void {
    for (const target of result.covers ?? []) this.results.set(keyOf({ ...result.trial, target }), result)
  }

  /** Also leaves out the covered trials that began a world and so were run. The count then does not depend on shards. */
  withoutRepeats(results: readonly TrialResult[]): readonly TrialResult[] {
    return results.filter((result) => {
      const isRepeat = this.resultFor(result.trial) !== undefined
      this.add(result)
      return !isRepeat
    })
  }

  /** The earlier result that this trial would only repeat. */
  resultFor(trial: Trial): TrialResult | undefined {
    return trial.kind === 'race' && trial.holdsCommit !== true ? this.results.get(keyOf(trial)) : undefined
  }
}

function keyOf({ operations, isSpread = false, target }: Trial): string {
  return JSON.stringify([operations, isSpread, target?.step, target?.occurrence, target?.idleSizes])
}
