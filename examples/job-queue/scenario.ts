/** The test. It describes no node: only the workload, the fake provider, shorter times and the properties. */
import { always, bounded, defineScenario, eventually, fakeOutside, json, linearizable, route, sometimes } from 'petrel'
import type { ClusterView, HttpRequest, HttpResponse, Model, PlantedBug } from 'petrel'
import { z } from 'zod'
import { type Job, queue } from './queue.ts'
import { jobQueue } from './system.ts'

const charge = {
  headers: z.object({ 'idempotency-key': z.string() }),
  body: z.object({ job: z.string(), payload: z.string() }),
}

const provider = fakeOutside({
  routes: [route('POST /charges', charge, ({ headers, body }) => ({ key: headers['idempotency-key'], ...body }))],
  start: () => ({ keys: new Set<string>(), charges: new Map<string, number>() }),
  handle: ({ keys, charges }, { key, job, payload }, ctx) => {
    if (payload === 'poison') return json(422, 'rejected')
    if (!keys.has(key)) charges.set(job, (charges.get(job) ?? 0) + 1)
    keys.add(key)
    return ctx.buggify('error after the charge') ? json(500, 'error') : json(200, 'charged')
  },
})

/** A job exists from its one 201 on. So this also checks that a 400 or a 503 has had no effect. */
const existence: Model<boolean, HttpRequest, HttpResponse> = {
  name: 'job ids',
  init: () => false,
  key: ({ path }) => path.split('/')[2]!,
  describe: ({ method, path }, response) => `${method} ${path.slice(0, 40)} → ${response?.status ?? '?'}`,
  step: (exists, { method }, response) => {
    const ifMissing = method === 'PUT' ? 201 : 404
    const fits = response === undefined || (response.status === ifMissing) !== exists
    return fits ? exists || method === 'PUT' : undefined
  },
}

/** Describes the first job that is wrong. */
function findJob(view: ClusterView, isWrong: (job: Job, charges: number) => boolean): string | undefined {
  const { charges } = provider.stateIn(view, 'provider')
  for (const [id, job] of queue.newestData(view)?.jobs ?? []) {
    const count = charges.get(id) ?? 0
    if (isWrong(job, count))
      return `${id} is ${job.state} with token ${job.token}, ${count} charges and "${job.result}"`
  }
  return undefined
}

/** It reads only the provider, so a sweep with `--deployed` checks it too. */
function findDoubleCharge(view: ClusterView): string | undefined {
  const [id, count] = [...provider.stateIn(view, 'provider').charges].find(([, charges]) => charges > 1) ?? []
  return id && `${id} has ${count} charges`
}

function isStale({ state, result, token }: Job): boolean {
  return state !== 'leased' && result.startsWith('lease ') && !result.startsWith(`lease ${token}:`)
}

function bug(id: string, about: string, violates: string): PlantedBug {
  return { id, about, violates, rarity: 'common' }
}

export const jobQueueScenario = defineScenario({
  name: 'job-queue',
  about: 'A replicated job queue, through its HTTP routes',
  system: jobQueue,
  services: { provider },
  // The quota that follows from such a disk has room for only some of the jobs.
  faults: { diskBytes: { queue: [32_768, 49_152] } },
  parameters: ({ choose, timeoutFactor }) => ({
    slots: choose('slots', [1, 4]),
    leaseMs: 400 * timeoutFactor,
    pollMs: 200 * timeoutFactor,
    callMs: 500 * timeoutFactor,
    heartbeatMs: 75 * timeoutFactor,
  }),
  operation: (random, index, { isLong }): HttpRequest => {
    // Over days, new jobs keep coming.
    const path = `/jobs/job${random.integer(1, 30) + (isLong ? index : 0)}`
    if (random.chance(0.2)) return { method: 'GET', path }
    if (random.chance(0.1)) return { method: 'POST', path: `${path}/redrive` }
    const payload = random.chance(0.15) ? 'poison' : 'ten euros'.padEnd(300)
    const job = { payload, delayMs: random.pick([0, 0, 300]), maxAttempts: random.pick([1, 3]), backoffMs: 50 }
    return { method: 'PUT', path, body: JSON.stringify(job) }
  },
  properties: [
    linearizable(existence),
    always('no job is charged twice', findDoubleCharge),
    always('a done job is charged', (view) => findJob(view, ({ state }, charges) => state === 'done' && charges === 0)),
    always('only the holder of a lease reports', (view) => findJob(view, isStale)),
    eventually('every job ends', (view) => findJob(view, ({ state }) => state === 'waiting' || state === 'leased'), {
      atEnd: true,
    }),
    bounded(),
    sometimes('a job is dead', (view) => findJob(view, ({ state }) => state === 'dead') !== undefined),
  ],
  bugs: [
    bug('key-per-attempt', 'Each attempt has a new idempotency key.', 'no job is charged twice'),
    bug('unknown-is-done', 'A call that timed out counts as a success.', 'a done job is charged'),
    bug('stale-fail', 'A worker whose lease has expired can fail the job.', 'only the holder of a lease reports'),
    bug('stuck-last-attempt', 'A job whose last lease expires stays leased.', 'every job ends'),
    bug('mutate-in-place', 'A claim changes a job that a snapshot still refers to.', 'replicas agree'),
    bug('long-id', 'The routes accept a longer id than a lease may have.', 'sockets carry every message'),
    bug('never-forgets', 'The queue keeps every job that has ended.', 'bounded'),
  ],
})
