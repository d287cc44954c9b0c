/** Registers the jobs of cron packages. */
import { watchJob } from '../jobs.ts'
import { type Exports, requireFunction, wrapMethod, type Wrappers } from '../packages/wrapping.ts'
import { intercept } from '../native.ts'

/** A job may be scheduled again after each run, or pass several wrapped functions. */
const knownJobs = new WeakSet<object>()

function isNew(job: object): boolean {
  const isKnown = knownJobs.has(job)
  knownJobs.add(job)
  return !isKnown
}

function wrapNodeCron(functions: Exports): void {
  for (const name of ['schedule', 'createTask'])
    intercept(functions, name, (proceed, [, work]) => {
      const task = proceed() as object
      if (isNew(task)) watchJob('node-cron', work, undefined, new Date())
      return task
    })
}

export const SCHEDULER_WRAPPERS: Wrappers = {
  nodeCron: (exports) => {
    requireFunction(exports, 'schedule')
    wrapNodeCron(exports)
    wrapNodeCron(exports.default ?? {})
  },
  cron: ({ CronJob }) => {
    wrapMethod(CronJob.prototype, 'addCallback', (proceed, [work], job) => {
      watchJob('cron', work, job.context, job.onComplete)
      return proceed()
    })
  },
  croner: ({ Cron }) => {
    wrapMethod(Cron.prototype, 'schedule', (proceed, [given], job) => {
      const work: unknown = given ?? job.fn
      if (work !== undefined && isNew(job)) watchJob('croner', work, job, job)
      return proceed()
    })
  },
  nodeSchedule: ({ Job }) => {
    wrapMethod(Job.prototype, 'schedule', (proceed, _parameters, job) => {
      if (isNew(job)) watchJob('long-timeout', job.job, job, new Date())
      return proceed()
    })
  },
}
