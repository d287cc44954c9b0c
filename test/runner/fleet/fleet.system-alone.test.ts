import { QueueEvents, type Job, Queue } from 'bullmq'
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { editMachine, freshProject } from '../../cli/support/projects.ts'
import { operationsProject, paymentProject } from '../../service-checks/script/project.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { killAll, start, type Ended, type Running } from './support/processes.ts'
import { answeringServer, hasRedis, keysOf, redisClient, redisProxy, REDIS_URL } from './support/redis.ts'
import { EXTENDED } from '../../support/extended.ts'

const RUN_OPENED = /run ([0-9a-f]{12}) is open to workers/
const AT_WORK = /run [0-9a-f]{12}: working on/

function worker(folder: string, url = REDIS_URL): Running {
  return start(folder, ['fleet', 'work', '--redis', url, '--jobs', '1'])
}

/** Returns the id of a run, and deletes its Redis keys when the test ends, even on failure. */
async function idOf(run: Running): Promise<string> {
  const [, id = ''] = await run.said(RUN_OPENED)
  const client = redisClient()
  onTestFinished(async () => {
    await killAll()
    for (const key of await keysOf(client, id)) await client.del(key)
    await client.srem('petrel:runs', id)
  })
  return id
}

/** The JSON output of a run, without the wall times of its passes and their speed. */
async function documentOf(run: Running): Promise<object> {
  const { stdout, stderr } = await run.ended
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout, (key, value) => (key === 'wallMs' || key === 'statesPerSecond' ? undefined : value))
}

/** Opens the queue of a run and subscribes to its events. */
function eventsOf(id: string): { readonly events: QueueEvents; readonly queue: Queue } {
  const options = { connection: redisClient(), prefix: 'petrel' }
  const events = new QueueEvents(`run-${id}`, { ...options, lastEventId: '0' })
  const queue = new Queue(`run-${id}`, { ...options, skipMetasUpdate: true })
  onTestFinished(async () => {
    await events.close()
    await queue.close()
  })
  return { events, queue }
}

/** Kills a worker while it is processing a chunk, and returns the job id. */
async function killAtWork(victim: Running, id: string): Promise<string> {
  const { events, queue } = eventsOf(id)
  const own = async (): Promise<Job | undefined> =>
    (await queue.getActive()).find((job) => job?.processedBy === `${hostname()}-${victim.pid}`)
  return new Promise((resolve, reject) => {
    let looking = false
    const look = async (): Promise<void> => {
      if (looking) return
      looking = true
      victim.signal('SIGSTOP')
      // Query twice: by the second reply, Redis has processed everything the worker sent before it was stopped.
      const found = (await own()) === undefined ? undefined : await own()
      if (found === undefined) victim.signal('SIGCONT')
      else {
        victim.signal('SIGKILL')
        resolve(found.id!)
      }
      looking = found !== undefined
    }
    let done = 0
    events.on('completed', () => done++)
    events.on('active', () => void (done >= 3 && look().catch(reject)))
  })
}

describe.skipIf(!hasRedis)('a fleet', { timeout: 180_000 }, () => {
  const SWEEP = 'raft-kv --bug R14 --runs 300 --operations 60 --duration 3s --no-shrink --json'.split(' ')

  test('finds the same bugs in a check of operations as a single process', async () => {
    const folder = operationsProject()
    worker(folder)
    const run = start(folder, ['fleet', 'run', '--json', '--redis', REDIS_URL])
    await idOf(run)
    const fleet = await documentOf(run)
    expect(JSON.stringify(fleet)).toContain('repeated: pay')
    expect(fleet).toEqual(await documentOf(start(folder, ['run', '--json', '--jobs', '1'])))
  })

  test('finds the same counterexample in a model check as a single process', async () => {
    const check = 'raft-kv --exhaustive --deviations 1 --bug R15 --nodes 2 --operations 0 --seed 1 --no-shrink --json'
    const folder = temporaryFolder()
    worker(folder)
    const run = start(folder, ['fleet', 'run', ...check.split(' '), '--redis', REDIS_URL])
    await idOf(run)
    const fleet = await documentOf(run)
    expect(fleet).toMatchObject({ verdict: 'violated', token: expect.any(String) })
    expect(fleet).toEqual(await documentOf(start(folder, ['run', ...check.split(' '), '--jobs', '1'])))
  })

  test('gives the same result as a single process when one of three workers is killed mid-run', async () => {
    const folder = temporaryFolder()
    const workers = [worker(folder), worker(folder), worker(folder)]
    const run = start(folder, ['fleet', 'run', ...SWEEP, '--redis', REDIS_URL, '--chunk', '10', '--lost-after', '1s'])
    const id = await idOf(run)
    const stalled = new Set<string>()
    eventsOf(id).events.on('stalled', ({ jobId }) => stalled.add(jobId))
    await Promise.all(workers.map(({ said }) => said(AT_WORK)))
    const orphan = await killAtWork(workers[0]!, id)
    const fleet = await documentOf(run)
    expect(stalled).toContain(orphan)
    expect(fleet).toEqual(await documentOf(start(folder, ['run', ...SWEEP])))
    expect(fleet).toMatchObject({ runs: 300, verdict: 'violated' })
    for (const { signal } of workers.slice(1)) signal('SIGTERM')
    const ended = await Promise.all(workers.map((each) => each.ended))
    expect(ended.map(({ status, stderr }) => (status === 70 ? stderr : status))).toEqual([null, 0, 0])
    expect(await keysOf(redisClient(), id)).toEqual([])
  })

  test('gives work only to workers with matching code, and the others report the mismatch', async () => {
    const [folder, other] = [freshProject(), freshProject()]
    editMachine(other, 'const recovered =', 'void 0\n      const recovered =')
    const run = start(folder, ['fleet', 'run', '--runs', '40', '--redis', REDIS_URL, '--json'])
    const id = await idOf(run)
    const stranger = worker(other)
    await stranger.said(
      new RegExp(`skipping run ${id}: the run uses code [0-9a-f]{7} for register, but this worker has [0-9a-f]{7}`),
    )
    const none = worker(temporaryFolder())
    await none.said(new RegExp(`skipping run ${id}: this worker has no scenario register`))
    worker(folder)
    expect(await documentOf(run)).toEqual(await documentOf(start(folder, ['run', '--runs', '40', '--json'])))
    expect(await keysOf(redisClient(), id)).toEqual([])
  })

  test.runIf(EXTENDED)(
    'matches a single process when verifying, shrinking, using another strategy and stopping at a failure',
    async () => {
      const folder = freshProject()
      worker(folder)
      for (const options of [
        ['--runs', '10', '--verify'],
        ['--runs', '40', '--bug', 'skips-sync'],
        ['--runs', '40', '--strategy', 'rare-steps'],
        ['--runs', '200', '--bug', 'skips-sync', '--bail', '--no-shrink'],
      ]) {
        const run = start(folder, ['fleet', 'run', ...options, '--redis', REDIS_URL, '--json'])
        expect(await documentOf(run)).toEqual(await documentOf(start(folder, ['run', ...options, '--json'])))
      }
    },
  )

  test.runIf(EXTENDED)('runs the third pass, and finds the same failure in it as a single process', async () => {
    const folder = join(ROOT, 'test/explore/strategies/support/handover')
    const options = ['--bug', 'stuck', '--runs', '100', '--no-shrink', '--json']
    worker(folder)
    const result = await documentOf(start(folder, ['fleet', 'run', ...options, '--redis', REDIS_URL]))
    expect(result).toMatchObject({ passes: [{}, {}, { runs: 40 }], failures: [{ strategy: 'rare-steps' }] })
    expect(result).toEqual(await documentOf(start(folder, ['run', ...options, '--jobs', '1'])))
  })

  test('removes its Redis keys when interrupted', async () => {
    const run = start(temporaryFolder(), ['fleet', 'run', 'raft-kv', '--runs', '100000', '--redis', REDIS_URL])
    const id = await idOf(run)
    expect(await keysOf(redisClient(), id)).not.toEqual([])
    run.signal('SIGINT')
    const { status, stderr } = await run.ended
    expect(stderr).toContain('petrel: interrupted')
    expect(status).toBe(130)
    expect(await keysOf(redisClient(), id)).toEqual([])
  })

  test.runIf(EXTENDED)('continues after reconnecting to Redis', async () => {
    const folder = freshProject()
    const proxy = await redisProxy()
    const run = start(folder, [
      'fleet',
      'run',
      '--runs',
      '200',
      '--chunk',
      '5',
      '--lost-after',
      '1s',
      '--redis',
      proxy.url,
      '--json',
    ])
    const { events } = eventsOf(await idOf(run))
    worker(folder, proxy.url)
    await new Promise((resolve) => events.once('completed', resolve))
    proxy.cut()
    proxy.restore()
    expect(await documentOf(run)).toEqual(await documentOf(start(folder, ['run', '--runs', '200', '--json'])))
  })

  test.runIf(EXTENDED)('requeues chunks after Redis loses the wait list, as in an eviction', async () => {
    const folder = freshProject()
    const options = ['--runs', '40', '--chunk', '10', '--lost-after', '1s', '--redis', REDIS_URL, '--json']
    const run = start(folder, ['fleet', 'run', ...options])
    const id = await idOf(run)
    const client = redisClient()
    await expect.poll(() => client.llen(`petrel:run-${id}:wait`), { timeout: 60_000 }).toBe(4)
    await expect.poll(() => client.pttl(`petrel:run-${id}:wait`), { timeout: 60_000 }).toBeGreaterThan(0)
    await client.del(`petrel:run-${id}:wait`)
    worker(folder)
    expect(await documentOf(run)).toMatchObject({ runs: 40, verdict: 'ok' })
  })

  test.each([
    ['stays disconnected', 'cut', 'disconnected and did not reconnect within'],
    ['stops responding', 'halt', 'has not responded for'],
  ] as const)(
    'exits 69 with an error message in both the run and the worker when Redis %s',
    async (_how, end, words) => {
      const folder = freshProject()
      const proxy = await redisProxy()
      const options = ['--redis', proxy.url, '--patience', '2s']
      const run = start(folder, ['fleet', 'run', '--runs', '100000', ...options])
      const id = await idOf(run)
      const idle = start(folder, ['fleet', 'work', '--jobs', '1', ...options])
      await idle.said(AT_WORK)
      proxy[end]()
      for (const { status, stdout, stderr } of await Promise.all([run.ended, idle.ended])) {
        expect(stderr).toMatch(new RegExp(`petrel: Redis at redis://127\\.0\\.0\\.1:\\d+ ${words} 2 s\\.\n$`))
        expect({ status, stdout }).toEqual({ status: 69, stdout: '' })
      }
      // The run could not clean up. The next worker to check after its lease expires does so instead.
      const client = redisClient()
      await client.del(`petrel:lease:${id}`)
      const next = worker(folder)
      await next.said(/is waiting for runs/)
      next.signal('SIGTERM')
      await next.ended
      expect(await keysOf(client, id)).toEqual([])
    },
  )
})

describe('a fleet reports that Redis is unavailable', () => {
  const ended = (args: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<Ended> =>
    start(temporaryFolder(), ['fleet', ...args], environment).ended

  test.each([
    [
      'when no address is given',
      [],
      /No Redis address was given\. Use --redis redis:\/\/127\.0\.0\.1:6379 or set PETREL_REDIS_URL/,
    ],
    ['when the address is not a URL', ['--redis', 'localhost:6379'], /--redis is not a valid Redis URL/],
    ['when the URL has another scheme', ['--redis', 'http://secret@a'], /--redis is not a valid Redis URL/],
    ['when the database is not a number', ['--redis', 'redis://a/b'], /--redis is not a valid Redis URL/],
  ])('%s, with exit 64', async (_where, options, expectedError) => {
    const { status, stdout, stderr } = await ended(['run', ...options])
    expect(stderr).toMatch(expectedError)
    expect(stderr).not.toContain('secret')
    expect({ status, stdout }).toEqual({ status: 64, stdout: '' })
  })

  test.each([
    [
      'rejects the password',
      '-WRONGPASS invalid username-password pair or user is disabled.\r\n',
      /denied access \(WRONGPASS/,
    ],
    ['asks for a password', '-NOAUTH Authentication required.\r\n', /denied access \(NOAUTH Authentication required/],
    ['is not Redis', 'HTTP/1.1 400 Bad Request\r\n\r\n', /can't be reached \(Unknown RESP type/],
  ])('when the server %s, with exit 69 and without printing the password', async (_what, line, expectedError) => {
    const port = await answeringServer(line)
    const url = `redis://petrel:secret@127.0.0.1:${port}`
    for (const command of ['run', 'work']) {
      const { status, stdout, stderr } = await ended([command], { PETREL_REDIS_URL: url, PETREL_STACK: '1' })
      expect(stderr).toMatch(expectedError)
      expect(stderr).toContain(`redis://127.0.0.1:${port}`)
      expect(stderr).not.toContain('secret')
      expect({ status, stdout }).toEqual({ status: 69, stdout: '' })
    }
  })

  test('when the connection is refused, with exit 69', async () => {
    const { status, stderr } = await ended(['work', '--redis', 'redis://127.0.0.1:1'])
    expect(stderr).toMatch(
      /Redis at redis:\/\/127\.0\.0\.1:1 can't be reached \(.*ECONNREFUSED.*\): check that it is running/,
    )
    expect(status).toBe(69)
  })

  test('when BullMQ is not installed, with exit 64, while petrel run still works', async () => {
    const folder = temporaryFolder()
    const modules = join(folder, 'node_modules')
    mkdirSync(join(modules, 'petrel'), { recursive: true })
    for (const part of ['package.json', 'dist'])
      cpSync(join(ROOT, part), join(modules, 'petrel', part), { recursive: true })
    for (const name of readdirSync(join(ROOT, 'node_modules')))
      if (!/^\.|^(?:petrel|bullmq|ioredis)$/.test(name))
        symlinkSync(join(ROOT, 'node_modules', name), join(modules, name))
    // Without this empty directory, Node would look for the package in parent directories.
    mkdirSync(join(modules, 'bullmq'))
    const command = join(modules, 'petrel', 'dist', 'cli.js')
    const without = (args: readonly string[]): Promise<Ended> => start(folder, args, {}, command).ended
    expect((await without(['run', 'raft-kv', '--seed', '1', '--jobs', '1'])).status).toBe(0)
    const { status, stderr } = await without(['fleet', 'work', '--redis', 'redis://127.0.0.1:1'])
    expect(stderr).toMatch(/petrel fleet requires BullMQ .* npm install --save-dev bullmq ioredis/)
    expect(status).toBe(64)
  })
})

test.runIf(EXTENDED && hasRedis)('a fleet finds and shrinks a failure of Node.js programs', async () => {
  const folder = paymentProject()
  const run = start(folder, ['fleet', 'run', '--redis', REDIS_URL, '--runs', '12'])
  await idOf(run)
  worker(folder)
  expect(await run.ended).toMatchObject({ status: 1, stdout: expect.stringMatching(/POST \/charges .* is lost/) })
})
