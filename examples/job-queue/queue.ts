/** The replicated state: the jobs, and the order in which they become due. */
import { replicated } from 'petrel/systems'
import { z } from 'zod'

export const jobId = z.string().min(1).max(128)
export const MAX_TEXT_LENGTH = 8192
/** How long the queue remembers a job that has ended. */
const KEEP_MS = 3_600_000

const text = z.string().max(MAX_TEXT_LENGTH)
const durationMs = z.number().min(0).max(86_400_000)
/** The right to work on a job. Each claim has a new token, so the queue can tell a stale worker from the current one. */
const lease = z.object({ job: jobId, token: z.int() })
const jobState = z.enum(['waiting', 'leased', 'done', 'dead'])

export const newJob = z.object({
  payload: text,
  delayMs: durationMs.default(0),
  maxAttempts: z.int().min(1).max(20).default(5),
  backoffMs: durationMs.default(200),
})

const command = z.discriminatedUnion('action', [
  newJob.extend({ action: z.literal('enqueue'), job: z.string() }),
  z.object({ action: z.literal(['status', 'redrive']), job: z.string() }),
  z.object({ action: z.literal('claim'), leaseMs: durationMs }),
  z.object({ action: z.literal('extend'), lease, leaseMs: durationMs }),
  z.object({ action: z.literal(['complete', 'fail']), lease, result: text }),
])
const answer = z.discriminatedUnion('status', [
  z.object({ status: z.literal(['created', 'exists', 'unknown', 'empty', 'ok', 'fenced']) }),
  z.object({ status: z.literal('claimed'), lease, payload: text }),
  z.object({ status: jobState, attempts: z.int(), result: text }),
])

export type Command = z.output<typeof command>
export type Answer = z.output<typeof answer>
export type Lease = z.output<typeof lease>

export interface Job extends Omit<z.output<typeof newJob>, 'delayMs'> {
  readonly state: z.output<typeof jobState>
  readonly attempts: number
  readonly token: number
  readonly result: string
}

interface Data {
  readonly jobs: Map<string, Job>
  /** When each waiting job may start, and when each lease expires. The earliest comes first. */
  due: { readonly job: string; readonly atMs: number }[]
  /** When each done or dead job has ended. The earliest comes first. */
  ended: { readonly job: string; readonly atMs: number }[]
}

interface Applying {
  readonly nowMs: number
  readonly bug: string | undefined
}

export const queue = replicated({
  command,
  answer,
  empty: (): Data => ({ jobs: new Map(), due: [], ended: [] }),
  readOnly: ({ action }) => action === 'status',
  apply,
})

function apply(data: Data, asked: Command, applying: Applying): Answer {
  const { nowMs, bug } = applying
  if (asked.action !== 'status' && bug !== 'never-forgets') forgetOldJobs(data, nowMs)
  if (asked.action === 'claim') return claim(data, asked.leaseMs, applying)
  const id = 'lease' in asked ? asked.lease.job : asked.job
  const job = data.jobs.get(id)
  if (asked.action === 'enqueue') {
    if (job !== undefined) return { status: 'exists' }
    const { payload, maxAttempts, backoffMs, delayMs } = asked
    const created: Job = { payload, maxAttempts, backoffMs, state: 'waiting', attempts: 0, token: 0, result: '' }
    save(data, id, created, nowMs + delayMs)
    return { status: 'created' }
  }
  if (job === undefined) return { status: 'unknown' }
  if (!('lease' in asked)) {
    if (asked.action === 'status') return { status: job.state, attempts: job.attempts, result: job.result }
    if (job.state !== 'dead') return { status: 'fenced' }
    data.ended = data.ended.filter((ended) => ended.job !== id)
    save(data, id, { ...job, state: 'waiting', attempts: 0 }, nowMs)
    return { status: 'ok' }
  }

  const isHolder = job.token === asked.lease.token || (bug === 'stale-fail' && asked.action === 'fail')
  if (job.state !== 'leased' || !isHolder) return { status: 'fenced' }
  const retryAtMs = nowMs + job.backoffMs * 2 ** (job.attempts - 1)
  if (asked.action === 'extend') save(data, id, job, nowMs + asked.leaseMs)
  else if (asked.action === 'complete') end(data, id, { ...job, state: 'done', result: asked.result }, nowMs)
  else if (job.attempts >= job.maxAttempts) end(data, id, { ...job, state: 'dead', result: asked.result }, nowMs)
  else save(data, id, { ...job, state: 'waiting', result: asked.result }, retryAtMs)
  return { status: 'ok' }
}

function claim(data: Data, leaseMs: number, { nowMs, bug }: Applying): Answer {
  for (let next = data.due[0]; next !== undefined && next.atMs <= nowMs; next = data.due[0]) {
    const job = data.jobs.get(next.job)!
    if (job.attempts >= job.maxAttempts) {
      const dead: Job = { ...job, state: 'dead', result: 'the lease expired' }
      end(data, next.job, bug === 'stuck-last-attempt' ? job : dead, nowMs)
      continue
    }
    // A snapshot that is being written still refers to the old job, so the job must be replaced.
    const copy = bug === 'mutate-in-place' ? job : { ...job }
    const leased: Job = Object.assign(copy, { state: 'leased', attempts: job.attempts + 1, token: job.token + 1 })
    save(data, next.job, leased, nowMs + leaseMs)
    return { status: 'claimed', lease: { job: next.job, token: leased.token }, payload: job.payload }
  }
  return { status: 'empty' }
}

function forgetOldJobs({ jobs, ended }: Data, nowMs: number): void {
  while (ended.length > 0 && ended[0]!.atMs + KEEP_MS <= nowMs) jobs.delete(ended.shift()!.job)
}

function end(data: Data, id: string, job: Job, nowMs: number): void {
  save(data, id, job)
  data.ended.push({ job: id, atMs: nowMs })
}

/** A job without `dueAtMs` has ended. */
function save(data: Data, id: string, job: Job, dueAtMs?: number): void {
  data.jobs.set(id, job)
  data.due = data.due.filter((due) => due.job !== id)
  if (dueAtMs === undefined) return
  const place = data.due.findLastIndex(({ atMs }) => atMs <= dueAtMs) + 1
  data.due.splice(place, 0, { job: id, atMs: dueAtMs })
}
