/** Explains findings about the jobs of BullMQ. */
import type { Cause, CauseStep } from '../../results/finding-cause.ts'
import { type QueuedJob, readJob } from '../../reports/operations/queued-jobs.ts'
import type { Anomaly } from '../judge/anomaly.ts'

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
