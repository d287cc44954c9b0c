import { randomBytes } from 'node:crypto'
import type { Worker } from 'bullmq'
import { describe, expect, onTestFinished, test } from 'vitest'
import { sweepSeeds, type SweepRequest, type SweepPart } from '../../../explore/sweep/sweep.ts'
import { codeOf, type Catalogue } from '../../../runner/project/catalogue.ts'
import { FleetRun } from '../../../runner/fleet/fleet-run.ts'
import { FleetWorker } from '../../../runner/fleet/fleet-worker.ts'
import { openLink, type Link } from '../../../runner/fleet/link.ts'
import { announce, currentRuns, queueName, remove, type Notice } from '../../../runner/fleet/run-board.ts'
import { readWork, writeResult, writeWork } from '../../../runner/fleet/wire.ts'
import { sweep } from '../../../runner/sweep/sweep.ts'
import type { Runner } from '../../../runner/sweep/task.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { hasRedis, keysOf, REDIS_URL } from './support/redis.ts'

const request: SweepRequest = { settings: { ...raftKv.defaults, operations: 20, durationMs: 2000 } }
const catalogue: Catalogue = { scenarios: [raftKv], defaults: [raftKv], configPath: undefined, files: [] }
const RUNS = 12

async function link(): Promise<Link> {
  const opened = await openLink({ url: REDIS_URL, shown: REDIS_URL }, 10_000)
  onTestFinished(() => opened.close())
  return opened
}

async function fleetRun(): Promise<{ readonly fleet: FleetRun; readonly link: Link }> {
  const opened = await link()
  const scenarios = [{ scenario: raftKv.name, code: '0ddc0de' }]
  const fleet = new FleetRun(opened, catalogue, { scenarios, taskRuns: 3, lostAfterMs: 1000 })
  onTestFinished(() => fleet.end())
  await fleet.begin()
  return { fleet, link: opened }
}

/** Starts a fake worker that responds to each job with the result of `answer`. */
function work(
  { redis, bullmq }: Link,
  id: string,
  answer: (part: SweepPart, jobId: string) => Promise<unknown>,
): Worker {
  const worker = new bullmq.Worker(
    queueName(id),
    async (job) => {
      const { task } = readWork(job.data)
      if (task.kind === 'repeat') return writeResult('repeat', {})
      const { firstSeed, count } = task.input as { firstSeed: number; count: number }
      return answer(sweepSeeds(raftKv, request, firstSeed, count), job.id!)
    },
    { connection: redis, prefix: 'petrel' },
  )
  worker.on('error', () => undefined)
  onTestFinished(() => worker.close())
  return worker
}

function sweepOver(fleet: FleetRun): Promise<SweepPart> {
  const signal = new AbortController().signal
  const range = { firstSeed: 1, runs: RUNS }
  const { openRunner } = fleet
  return sweep({ scenario: raftKv, request, range, openRunner, signal, onProgress: () => undefined }).then(([pass]) =>
    pass!.merge.part(),
  )
}

describe.skipIf(!hasRedis)('a run on a fleet', () => {
  test('counts a chunk once even if it is reported twice', async () => {
    const { fleet, link: opened } = await fleetRun()
    work(opened, fleet.id, async (part, jobId) => {
      const returnvalue = writeResult('sweep', part)
      const twice = ['event', 'completed', 'jobId', jobId, 'returnvalue', JSON.stringify(returnvalue)]
      await opened.redis.xadd(`petrel:${queueName(fleet.id)}:events`, '*', ...twice)
      return returnvalue
    })
    expect(await sweepOver(fleet)).toEqual(sweepSeeds(raftKv, request, 1, RUNS))
  })

  test('rejects a malformed chunk result', async () => {
    const { fleet, link: opened } = await fleetRun()
    work(opened, fleet.id, (part) => Promise.resolve(JSON.stringify({ ...part, traceHash: 'none' })))
    await expect(sweepOver(fleet)).rejects.toThrow('a result that this version of Petrel does not support: traceHash')
  })

  test("fails with the worker's error when a chunk fails", async () => {
    const { fleet, link: opened } = await fleetRun()
    work(opened, fleet.id, () => Promise.reject(new Error('the machine threw')))
    await expect(sweepOver(fleet)).rejects.toThrow('a worker of the fleet failed: the machine threw')
  })

  test('explains the failure when a chunk repeatedly loses its worker', async () => {
    const { fleet, link: opened } = await fleetRun()
    // Acts like a crashed worker: it takes a chunk and never renews the lock. The queue gives up after the first stall.
    const dying = new opened.bullmq.Worker(queueName(fleet.id), () => new Promise(() => undefined), {
      connection: opened.redis,
      prefix: 'petrel',
      concurrency: 20,
      skipLockRenewal: true,
      lockDuration: 50,
      stalledInterval: 50,
      maxStalledCount: 0,
    })
    dying.on('error', () => undefined)
    onTestFinished(() => dying.close(true))
    await expect(sweepOver(fleet)).rejects.toThrow('workers in a row were lost on the same chunk of runs')
  })

  test('requeues its work after Redis loses all data', async () => {
    const { fleet, link: opened } = await fleetRun()
    const part = sweepOver(fleet)
    for (const key of await keysOf(opened.redis, fleet.id)) await opened.redis.del(key)
    work(opened, fleet.id, (chunk) => Promise.resolve(writeResult('sweep', chunk)))
    expect(await part).toEqual(sweepSeeds(raftKv, request, 1, RUNS))
  })

  test('removes its Redis keys when it ends', async () => {
    const { fleet, link: opened } = await fleetRun()
    const dropped = fleet.openRunner(1)
    void dropped.run({ kind: 'sweep', scenario: raftKv.name, order: request, input: { firstSeed: 1, count: 1 } })
    await dropped.close()
    expect(await keysOf(opened.redis, fleet.id)).not.toEqual([])
    await fleet.end()
    expect(await keysOf(opened.redis, fleet.id)).toEqual([])
    expect(await opened.redis.sismember('petrel:runs', fleet.id)).toBe(0)
  })
})

describe.skipIf(!hasRedis)('a worker of a fleet', () => {
  test('sets an expiry on the list of active chunks that it creates after the run was killed', async () => {
    const opened = await link()
    const { redis, bullmq } = opened
    const id = randomBytes(6).toString('hex')
    // A unique name keeps the workers of other tests from taking this run.
    const scenario = { ...raftKv, name: `only-${id}` }
    const own: Catalogue = { ...catalogue, scenarios: [scenario] }
    const scenarios = [{ scenario: scenario.name, code: codeOf(own, scenario) }]
    onTestFinished(() => remove(opened, id))
    await announce(opened, { schema: 1, id, lostAfterMs: 30_000, scenarios })
    const queue = new bullmq.Queue(queueName(id), { connection: redis, prefix: 'petrel' })
    const input = { firstSeed: 1, count: 1 }
    await queue.add(
      'task',
      writeWork({ verify: false, task: { kind: 'sweep', scenario: scenario.name, order: request, input } }),
    )
    await queue.close()

    const stop = new AbortController()
    let timeToLive: number | undefined
    const look = async (): Promise<never> => {
      timeToLive = await redis.pttl(`petrel:${queueName(id)}:active`)
      stop.abort()
      throw new Error('seen enough')
    }
    const runner: Runner = { parallel: 1, taskRuns: 1, run: look, verify: look, close: () => Promise.resolve() }
    await new FleetWorker(opened, own, { name: 'test', runner, signal: stop.signal }).serve()
    expect(timeToLive).toBeGreaterThan(0)
  })
})

describe.skipIf(!hasRedis)('the registry of runs', () => {
  const notice: Notice = {
    schema: 1,
    id: '0ddc0de0ddc0',
    lostAfterMs: 1000,
    scenarios: [{ scenario: 'a', code: 'b' }],
  }

  test('lists a run until its lease expires, and then deletes its keys', async () => {
    const opened = await link()
    const { redis, bullmq } = opened
    await announce(opened, notice)
    const queue = new bullmq.Queue(queueName(notice.id), { connection: redis, prefix: 'petrel' })
    await queue.add('task', 'work', { jobId: 'task-1' })
    await queue.close()
    expect(await currentRuns(opened)).toContainEqual(notice)
    expect(await redis.pttl(`petrel:lease:${notice.id}`)).toBeGreaterThan(0)
    await redis.del(`petrel:lease:${notice.id}`)
    expect(await currentRuns(opened)).not.toContainEqual(notice)
    expect(await keysOf(redis, notice.id)).toEqual([])
  })

  test('allows concurrent removal of a run, as by its workers when it ends', async () => {
    const opened = await link()
    const { redis, bullmq } = opened
    await announce(opened, notice)
    const queue = new bullmq.Queue(queueName(notice.id), { connection: redis, prefix: 'petrel' })
    await queue.add('task', 'work')
    await queue.close()
    // Sharing a connection keeps the calls in lockstep: both pause the queue before either deletes it.
    await Promise.all([remove(opened, notice.id), remove(opened, notice.id)])
    expect(await keysOf(redis, notice.id)).toEqual([])
  })

  test('has an expiry in Redis', async () => {
    const opened = await link()
    onTestFinished(() => remove(opened, notice.id))
    await announce(opened, notice)
    expect(await opened.redis.pttl('petrel:runs')).toBeGreaterThan(0)
  })

  test('skips malformed run announcements', async () => {
    const opened = await link()
    onTestFinished(async () => {
      await opened.redis.del(`petrel:lease:${notice.id}`)
      await opened.redis.srem('petrel:runs', notice.id)
    })
    await announce(opened, notice)
    for (const strange of ['nonsense', '{}', JSON.stringify({ ...notice, id: 'another' })]) {
      await opened.redis.set(`petrel:lease:${notice.id}`, strange)
      expect((await currentRuns(opened)).map(({ id }) => id)).not.toContain(notice.id)
    }
  })
})
