/** The work of a process that no request starts. Running a job on the copy shows which data it works on. */
import { ownFramesOf, stackHolder } from './frames.ts'
import { nextTick } from './native.ts'
import type { Frame, WaitingJob } from './protocol.ts'
import { isInTrial } from './state.ts'
import { listBackgroundTimers } from './timers.ts'

interface Job {
  /** The line of the application that has scheduled the job. A decorator leaves none. */
  readonly frame: Frame | undefined
  /** Runs the job. Undefined if the job cannot be run on demand. */
  readonly run: (() => unknown) | undefined
}

/**
 * The most jobs that are kept for each package. A suite may create its application, and so its jobs, for each test. The
 * latest ones are those that still wait.
 */
const MAX_JOBS_PER_PACKAGE = 50

/** The jobs, keyed by the package whose timer waits for them. */
const scheduledJobs = new Map<string, Job[]>()
let listed: readonly Job[] = []

/**
 * Registers a job of a cron package. Cron packages read the clock before they run a job, so their timers cannot
 * be fired early.
 */
export function watchJob(timerPackage: string, work: unknown, self?: unknown, argument?: unknown): void {
  if (isInTrial() || work === undefined) return
  const [frame] = ownFramesOf(stackHolder())
  const run = typeof work === 'function' ? () => work.call(self, argument) : undefined
  const jobs = [...(scheduledJobs.get(timerPackage) ?? []), { frame, run }]
  scheduledJobs.set(timerPackage, jobs.slice(-MAX_JOBS_PER_PACKAGE))
}

export function listJobs(): readonly WaitingJob[] {
  const jobs = listBackgroundTimers().flatMap((timer) => scheduledJobs.get(timer.scheduler ?? '') ?? timer)
  listed = [...new Set(jobs)]
  return listed.map(({ frame, run }) => ({ frame, canRun: run !== undefined }))
}

/** Runs the job at `index` in the latest list. An error of the job reaches the hub as a crash. */
export function runJob(index: number): void {
  nextTick(listed[index]!.run!)
}
