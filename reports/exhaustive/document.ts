import type { ExhaustiveResult } from '../../explore/exhaustive/result.ts'
import type { Settings } from '../../explore/scenario/scenario.ts'
import { type Conclusion, conclusionOf, type DeviationPass, type ExhaustiveReport, type OrderPass } from './report.ts'

/** What `petrel run --exhaustive --json` prints. */
export function exhaustiveDocument(reports: readonly ExhaustiveReport[]): object {
  const scenarios = reports.map(fieldsOf)
  const [only] = scenarios
  const head = { schema: 1, command: 'run', exhaustive: true }
  return scenarios.length === 1 ? { ...head, ...only } : { ...head, scenarios }
}

/** The verdict and what goes with it cover both passes. The totals are those of the first. */
function fieldsOf(report: ExhaustiveReport): object {
  const { scenario, everyOrder, byDeviations, failure } = report
  const hasBoth = everyOrder !== undefined && byDeviations !== undefined
  return {
    scenario,
    ...conclusionFields(conclusionOf(report)),
    ...(failure && { token: failure.token, fingerprint: failure.story.fingerprint }),
    ...(everyOrder === undefined ? deviationFields(byDeviations!) : orderFields(everyOrder)),
    ...(hasBoth && { secondPass: { ...conclusionFields(byDeviations.result), ...deviationFields(byDeviations) } }),
  }
}

function conclusionFields({ verdict, violation, path, reason, leftOut, neverSeen, known }: Conclusion): object {
  return {
    verdict,
    violation,
    ...(path.length === 0 ? {} : { path }),
    reason,
    notJudged: leftOut,
    neverSeen,
    ...(Object.keys(known).length > 0 && { known }),
  }
}

function orderFields({ settings, seed, bounds, result, wallMs }: OrderPass): object {
  // JSON writes an infinite bound as null.
  return { ...totalsOf(result, wallMs), settings: settingsFields(settings), workloadSeed: seed, bounds }
}

function deviationFields({ bounds, result, wallMs }: DeviationPass): object {
  const { runs, deviations, completeDeviations } = result
  const workloads = result.workloads!.map((one) => ({
    ...one,
    settings: settingsFields({ ...one.settings, operations: one.operations.length }),
    operations: one.operations.map(({ id, client, input }) => ({ id, client, input })),
  }))
  const { settings, seed } = workloads[0]!
  return {
    ...totalsOf(result, wallMs),
    runs,
    deviations,
    completeDeviations,
    settings,
    workloadSeed: seed,
    workloads,
    bounds,
  }
}

function totalsOf(result: ExhaustiveResult, wallMs: number): object {
  const { explored, states, steps, depth, completeDepth, cutBy, terminalStates } = result
  const statesPerSecond = wallMs > 0 ? Math.round((states * 1000) / wallMs) : null
  return { explored, states, steps, depth, completeDepth, cutBy, terminalStates, statesPerSecond, wallMs }
}

function settingsFields({ nodes, clients, operations, bug }: Settings): object {
  return { nodes, clients, operations, bug }
}
