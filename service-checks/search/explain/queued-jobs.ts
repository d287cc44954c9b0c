/** Explains and grades findings about the jobs of BullMQ. */
import type { Cause, CauseStep } from '../../../checks/finding-cause.ts'
import type { WarningReason } from '../../../checks/operation-results.ts'
import { omitQueueIndexes, type QueuedJob, readJob } from '../../../reports/operations/queued-jobs.ts'
import type { Anomaly } from '../judge/anomaly.ts'
import { isPlainText } from './contents.ts'

/** Replaces the scripts that add jobs by what they mean. */
export function nameJobSteps(cause: Cause, { differences, remains = [] }: Anomaly): Cause {
  const jobs = [...differences, ...remains].flatMap((difference) => readJob(difference) ?? [])
  return { ...cause, steps: cause.steps.map((step) => nameJobStep(step, jobs)) }
}

function nameJobStep(step: CauseStep, jobs: readonly QueuedJob[]): CauseStep {
  const isRead = step.role === 'stale read' || step.role === 'read'
  if (step.statement?.store !== 'redis' || step.call === undefined || isRead) return step
  const [job, ...others] = jobs.filter(({ keyPrefix }) => step.tables.some((table) => table.startsWith(keyPrefix)))
  if (job === undefined) return step
  const { queue, name } = job
  // One script adds all kinds of job, so it does not tell which of several this step has added.
  if (others.some((other) => other.queue !== queue || other.name !== name)) return { ...step, text: 'add a job' }
  return { ...step, job: { queue, name }, text: `add job "${name}" to the queue "${queue}"` }
}

/** Returns reasons for a warning if a request has tolerated the loss of jobs that carry only plain text. */
export function findOptionalJobs({
  symptom,
  result,
  differences,
}: Anomaly): readonly Extract<WarningReason, { kind: 'job' }>[] {
  const isTolerated = symptom.kind === 'lost' && result.trial.kind === 'lose' && result.calls.length === 1
  if (!isTolerated) return []
  const reasons: Extract<WarningReason, { kind: 'job' }>[] = []
  for (const difference of omitQueueIndexes(differences)) {
    const job = readJob(difference)
    if (job === undefined || difference.now !== undefined || !isPlainText(job.data)) return []
    reasons.push({ kind: 'job', table: difference.table, name: job.name })
  }
  return reasons
}
