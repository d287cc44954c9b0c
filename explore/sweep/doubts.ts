/** The reasons why a sweep without violations is still no PASS. */
import { counted } from '../../checks/plain.ts'
import type { Doubt } from '../../checks/remarks.ts'
import { listKindsOfEffects } from '../../sim/faults/effects.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { listDoubtsOfBounded } from './unchecked-growth.ts'
import { describeMissingNotes, MIN_CONCLUSIVE_RUNS } from './fault-evidence.ts'
import { describeError, exitDetails, type Observed, ofKind } from './observations.ts'
import type { SweepSummary } from '../result.ts'

/** What one pass has reached. */
interface Pass extends Pick<SweepSummary, 'runs' | 'faults' | 'neverSeen' | 'unknownNodes'> {
  readonly missingNotes: readonly string[]
}

/** What some runs of one pass have done. No other run can make up for it. */
export function listDoubtsOfRuns(scenario: Scenario, observed: Observed, runs: number): readonly Doubt[] {
  // Async nodes and the body of a script test judge each error themselves.
  const judgesErrors = scenario.asyncNodes !== undefined || scenario.scripted === true
  const unexplained = judgesErrors ? [] : ofKind(observed, 'error without faults')
  const endedAtKnown = ofKind(observed, 'ended at known').filter((one) => one.runs > runs / 2)
  return [
    ...ofKind(observed, 'doubt').map(({ key, example }) => ({ problem: key, remedy: example })),
    ...ofKind(observed, 'crash loop').map((one) => ({
      problem: `After the faults had ended, ${one.key} kept exiting in ${exitDetails(one)}`,
      remedy: 'Make it recover, or leave that kind of fault out of the fault model.',
    })),
    ...unexplained.map((one) => ({
      problem: `Although no fault was injected, ${describeError(one)}`,
      remedy:
        'Fix its cause, or raise the timeout. If the error is intended, catch it and return it as the result of the operation.',
    })),
    ...endedAtKnown.map((one) => ({
      problem: `${one.runs} of ${counted(runs, 'run')} ended at a known failure, before their final checks.`,
      remedy: 'Fix that failure, or leave out the action or the fault that causes it.',
    })),
  ]
}

/** What the scenario asks for, and no pass of a whole sweep has had. */
export function listDoubtsOfSweep(
  scenario: Scenario,
  nemesis: readonly FaultKind[] | undefined,
  passes: readonly Pass[],
): readonly Doubt[] {
  const needsEvidence = scenario.evidence !== 0
  const unused = [
    ...listDoubtsOfBounded(scenario),
    ...(needsEvidence ? listUnusedKinds(scenario, nemesis, passes) : []),
  ]
  // The scenario's conditions and notes may well need the faults that `nemesis` leaves out.
  if (nemesis !== undefined) return unused
  return [...listUnreached(passes), ...unused, ...(needsEvidence ? listMissingNotes(passes) : [])]
}

export function listNeverSeen(passes: readonly Pass[]): readonly string[] {
  return inEvery(passes.map(({ neverSeen }) => neverSeen))
}

function listUnreached(passes: readonly Pass[]): readonly Doubt[] {
  const names = listNeverSeen(passes)
  if (names.length === 0) return []
  const problem = `These "sometimes" properties were not reached in ${describeRuns(passes)}: ${quote(names)}.`
  return [{ problem, remedy: 'Run more seeds, make the condition more likely, or remove the property.' }]
}

export function listUnusedKinds(
  scenario: Scenario,
  nemesis: readonly FaultKind[] | undefined,
  passes: readonly Pass[],
): readonly Doubt[] {
  // A script test asks for faults with `withFaults`, which its coverage checks.
  if (passes[0]!.runs < MIN_CONCLUSIVE_RUNS || scenario.scripted === true) return []
  const { kinds = [], without = [] } =
    scenario.asyncNodes === undefined ? scenario.faults : (scenario.asyncNodes.givenFaults ?? {})
  // Petrel chooses the kinds of a deployed sweep, so they are no list of the user's.
  const own = scenario.deployed === undefined ? kinds.filter((kind) => !without.includes(kind)) : []
  const listed = nemesis ?? own
  const effective = listKindsOfEffects(passes.flatMap(({ faults }) => Object.keys(faults)))
  const unused = listed.filter((kind) => !effective.includes(kind))
  if (unused.length === 0) return []
  const problem = `These kinds of fault are listed, but never took effect in ${describeRuns(passes)}: ${quote(unused)}.`
  return [{ problem, remedy: 'Run more seeds, give them something to hit, or remove them from the list.' }]
}

/** One such message is enough, so this holds for a single seed and a shard too. */
export function listUnknownNodes(scenario: Scenario, passes: readonly Pass[]): readonly Doubt[] {
  if (scenario.evidence === 0) return []
  const names = [...new Set(passes.flatMap(({ unknownNodes = {} }) => Object.keys(unknownNodes)))]
  if (names.length === 0) return []
  const problem = `Messages were sent to nodes that do not exist, so nothing has handled them: ${quote(names)}.`
  return [{ problem, remedy: 'Correct the names, or add those nodes to the scenario.' }]
}

function listMissingNotes(passes: readonly Pass[]): readonly Doubt[] {
  if (passes[0]!.runs < MIN_CONCLUSIVE_RUNS) return []
  const remedy = 'So no fault was aimed there. Correct the name, remove it from the fault model, or run more seeds.'
  const notes = inEvery(passes.map(({ missingNotes }) => missingNotes))
  return describeMissingNotes(notes).map((problem) => ({ problem, remedy }))
}

function inEvery([first = [], ...others]: readonly (readonly string[])[]): readonly string[] {
  return first.filter((name) => others.every((names) => names.includes(name)))
}

function describeRuns(passes: readonly Pass[]): string {
  const runs = passes.reduce((sum, pass) => sum + pass.runs, 0)
  return counted(runs, 'run')
}

function quote(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(', ')
}
