/** The reasons why runs on real processes get no pass, although none has violated a property. */
import type { Doubt } from '../../checks/remarks.ts'
import type { Property } from '../../checks/property.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { describeMissingNotes, MIN_CONCLUSIVE_RUNS } from '../../explore/sweep/fault-evidence.ts'
import { isVisible } from '../../runner/chaos/judge.ts'
import { isSeenLast } from '../../runner/chaos/last-look.ts'
import type { ChaosRun } from '../../runner/chaos/run.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'

interface Request {
  readonly settings: Settings
  readonly nemesis: readonly FaultKind[] | undefined
  readonly interrupted: boolean
}

export function listDoubts(scenario: Scenario, runs: readonly ChaosRun[], request: Request): readonly Doubt[] {
  const { settings, nemesis, interrupted } = request
  return [
    ...(interrupted ? [{ problem: 'The run was interrupted.', remedy: 'Let it finish.' }] : []),
    ...doubtsAboutProperties(scenario, settings),
    ...(nemesis?.length === 0 ? [] : doubtsAboutNotes(scenario, runs)),
    ...doubtsAboutListedFaults(runs, nemesis ?? []),
  ]
}

/** The properties that need more than real processes show. */
export function listNotJudged(scenario: Scenario, settings: Settings): readonly string[] {
  const isLeftOut = (property: Property): boolean => property.kind !== 'sometimes' && !isJudged(scenario, property)
  return scenario
    .properties(settings)
    .filter(isLeftOut)
    .map(({ name }) => name)
}

function isJudged(scenario: Scenario, property: Property): boolean {
  return isVisible(property) || isSeenLast(scenario, property)
}

function doubtsAboutProperties(scenario: Scenario, settings: Settings): readonly Doubt[] {
  if (scenario.properties(settings).some((property) => isJudged(scenario, property))) return []
  const problem = `No property of ${scenario.name} can be checked on real processes.`
  const remedy = 'Add a property of the history, an "eventually" with clientVisible: true, or real.looksInside.'
  return [{ problem, remedy }]
}

/** A few runs may miss a rare note by chance. That of a leader is needed before any fault. */
function doubtsAboutNotes({ faults }: Scenario, runs: readonly ChaosRun[]): readonly Doubt[] {
  const candidates = runs[0]?.missingNotes ?? []
  const neverWritten = candidates.filter((note) => runs.every(({ missingNotes }) => missingNotes?.includes(note)))
  const notes = runs.length >= MIN_CONCLUSIVE_RUNS ? neverWritten : neverWritten.filter((note) => note === faults.leads)
  const remedy = 'Write each with ctx.note, or remove it from the fault model.'
  return describeMissingNotes(notes).map((problem) => ({ problem, remedy }))
}

/** A few runs may lack a kind by chance, unless real processes cannot get it at all. */
function doubtsAboutListedFaults(runs: readonly ChaosRun[], listed: readonly FaultKind[]): readonly Doubt[] {
  const hasTakenEffect = (kind: FaultKind): boolean =>
    runs.some(({ made, madeInstead }) => made.has(kind) || madeInstead.has(kind))
  const isConclusive = (kind: FaultKind): boolean =>
    runs.length >= MIN_CONCLUSIVE_RUNS || runs.some(({ notMade }) => notMade.has(kind))
  const missing = listed.filter((kind) => !hasTakenEffect(kind) && isConclusive(kind))
  if (missing.length === 0) return []
  const problem = `--nemesis lists ${missing.join(', ')}, which never took effect on real processes.`
  return [{ problem, remedy: 'Remove that from the list, and test it with petrel run.' }]
}
