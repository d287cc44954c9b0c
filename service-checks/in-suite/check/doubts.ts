/**
 * Finds the findings that a job might repair. Jobs do not run during a trial. A fault's damage that one of them might
 * repair is shown, but leaves the verdict unknown.
 */
import type { Symptom } from '../../results/operation-results.ts'
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import { serviceOf } from '../../search/data/paths.ts'
import { mentions } from '../../search/learn/profile.ts'
import type { ConfirmedFinding, ObservedJob } from '../trials/executor.ts'
import type { SuiteRules } from './options.ts'

type Rules = Pick<SuiteRules, 'timersRepair'>

const REPAIRABLE = new Set<Symptom['kind']>(['half done', 'lost', 'keeps failing', 'no effect afterwards'])

export function isRepairable({ finding, result }: ConfirmedFinding, { timersRepair = true }: Rules): boolean {
  return timersRepair && result.trial.kind === 'lose' && REPAIRABLE.has(finding.symptom.kind)
}

export function findDoubt(
  confirmed: ConfirmedFinding,
  jobs: readonly ObservedJob[],
  rules: Rules,
): Obstacle | undefined {
  if (confirmed.obstacle !== undefined) return confirmed.obstacle
  if (!isRepairable(confirmed, rules)) return undefined
  const { changes, timers, trial } = confirmed.result
  const traces = Object.keys(changes.tables)
  // The request's own timer may also remember the step that has failed, and repeat it.
  const repeatsStep = confirmed.lateSteps.some(({ id }) => id === trial.target?.step)
  if (timers.length > 0 && (repeatsStep || touches({ steps: confirmed.lateSteps }, traces))) return { kind: 'timer' }

  // A job can only repair what has left a trace.
  if (traces.length === 0) return undefined
  const job = jobs.find((one) => touches(one, traces)) ?? jobs.find(({ steps }) => steps === undefined)
  return job && { kind: 'timer', subject: job.source }
}

function touches({ steps = [] }: Pick<ObservedJob, 'steps'>, tables: readonly string[]): boolean {
  return steps.some((step) =>
    tables.some((table) => (step.reads === 'all' ? serviceOf(table) === step.to : mentions(step, table))),
  )
}
