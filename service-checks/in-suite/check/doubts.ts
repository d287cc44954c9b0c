/** Time does not pass in a trial. A fault's damage that time might repair is neither a finding nor a pass. */
import type { Obstacle } from '../../../checks/suite-results.ts'
import type { SeenStep } from '../../search/data/trial.ts'
import { mentions } from '../../search/learn/profile.ts'
import { lineOf } from '../../search/run/sources.ts'
import type { Frame } from '../../agent/protocol.ts'
import type { ConfirmedFinding } from '../trials/executor.ts'
import { lineAt } from '../trials/log.ts'
import type { SuiteRules } from './options.ts'

/** The work of a process that no request has started. */
export interface Background {
  /** Where a job waits that could not be run, so that it may do anything. */
  readonly scheduler: Frame | undefined
  /** Where the first interval was set, and the steps that all of them have taken. */
  readonly intervals: { readonly frame: Frame | undefined; readonly steps: readonly SeenStep[] }
}

export function doubtAbout(
  { finding, result, obstacle }: ConfirmedFinding,
  { scheduler, intervals }: Background,
  { timersRepair = true }: Pick<SuiteRules, 'timersRepair'>,
): Obstacle | undefined {
  if (obstacle !== undefined) return obstacle
  const { trial, calls, changes, timers } = result
  const mayHeal = ['half done', 'lost', 'keeps failing', 'no effect afterwards'].includes(finding.symptom.kind)
  if (trial.kind !== 'lose' || !mayHeal) return undefined

  const isRetryRefused = calls.length > 1 && calls.at(-1)!.outcome !== 'ok'
  if (isRetryRefused) return { kind: 'lease', subject: calls.at(-1)!.text }
  if (!timersRepair) return undefined
  if (timers.length > 0) return { kind: 'timer' }
  // A job can only repair what has left a trace.
  const traces = Object.keys(changes.tables)
  if (traces.length === 0) return undefined
  const isPolled = intervals.steps.some((step) => step.reads === 'all' || traces.some((table) => mentions(step, table)))
  const frame = isPolled ? intervals.frame : scheduler
  return frame && { kind: 'timer', subject: lineOf(lineAt(frame)) }
}
