import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { get, type IncomingMessage } from 'node:http'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { linearizable, register, uniqueIds } from '../../../checks/index.ts'
import { afterwards, defineScenario, nodeClient, nodeProgram } from '../../../index.ts'
import { simulation, type SimulationBody, type SimulationSetup } from '../../../runner/testing/index.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const store = { run: './apps/store.mjs' }
const worker = { run: './apps/worker.mjs', dependsOn: ['store'] }
const ALL_FAULTS = ['network', 'crash', 'deploy', 'pause', 'disk', 'clock'] as const

const read = async (path = '/') => (await fetch(`http://store${path}`)).text()
const next = async () => (await fetch('http://store/ids', { method: 'POST' })).text()
const httpGet = async () =>
  text(await new Promise<IncomingMessage>((resolve, reject) => get('http://store/', resolve).on('error', reject)))
const once = (body: SimulationBody, setup: SimulationSetup = {}) =>
  simulation({ services: { store }, runs: 1, ...setup }, body)

/** The report, without the line breaks that wrap it. */
function reportOf(run: Promise<void>): Promise<string> {
  return run.then(
    () => 'it passed',
    (error: Error) => error.message.replaceAll(/\s+/g, ' '),
  )
}

beforeEach(() => void vi.stubEnv('PETREL_REPORT_DIR', mkdtempSync(join(tmpdir(), 'petrel-reports-'))))
afterEach(() => {
  rmSync(process.env['PETREL_REPORT_DIR']!, { recursive: true })
  vi.unstubAllEnvs()
  vi.useRealTimers()
})

describe('faults', () => {
  const payment = (IDEMPOTENT: string, options = {}) =>
    simulation(
      {
        services: {
          api: { run: './payment/src/api.ts', replicas: 2, env: { BANK: 'http://bank:3000', IDEMPOTENT } },
          bank: { run: './payment/test/bank.ts', faults: false },
        },
        runs: 15,
        ...options,
      },
      async (sim) => {
        await sim.withFaults(() => fetch('http://api:3000/orders/o1/pay', { method: 'POST' }).catch(() => {}))
        await sim.settle()
        expect(JSON.parse(await (await fetch('http://bank:3000/charges')).text()).length).toBeLessThanOrEqual(1)
      },
    )

  test('a double charge is found, and its token fails until the service is fixed', async () => {
    const report = await reportOf(payment(''))
    expect(report).toContain('expected 2 to be less than or equal to 1')
    expect(existsSync(/report (\S+\.html)/.exec(report)![1]!)).toBe(true)
    const regressions = [/PETREL_REPLAY=(\S+)/.exec(report)![1]!]
    expect(await reportOf(payment('', { regressions, runs: 1 }))).toContain(regressions[0])
    await payment('yes', { regressions })
  })

  test('crashes are injected even if the withFaults callback only sleeps', async () => {
    const run = simulation({ services: { store }, runs: 50 }, async (sim) => {
      const first = await next()
      await sim.withFaults(['crash'], () => sim.sleep('1s'))
      expect(await next()).not.toBe(first)
    })
    expect(await reportOf(run)).toContain('loses power while the test sleeps')
  })

  test('a missing fsync is found through recorded operations', async () => {
    const ids = (SYNC: string) =>
      simulation(
        { services: { store: { ...store, env: { SYNC } } }, properties: [uniqueIds()], runs: 20 },
        async (sim) => {
          const generate = () => sim.record({ action: 'generate' }, next)
          await sim.withFaults(['crash'], () => Promise.allSettled([generate(), generate()]))
          await generate()
        },
      )
    expect(await reportOf(ids(''))).toContain('store loses power')
    await ids('yes')
  })

  test('all faults end when withFaults returns, and a service with `faults: false` never restarts', () =>
    simulation(
      { services: { store: { ...store, replicas: 2 }, spared: { ...store, faults: false } }, runs: 40 },
      async (sim) => {
        const requests = () => [next(), read(), httpGet(), fetch('http://spared/')]
        await Promise.all(requests())
        await sim.withFaults(ALL_FAULTS, () => Promise.allSettled(requests()))
        const beforeMs = Date.now()
        await Promise.all(requests())
        expect(Date.now() - beforeMs).toBeLessThan(500)
        expect(sim.service('spared').output()).toEqual(['listening'])
      },
    ))

  test('with maxFaults: 1, at most one of eight requests fails', () =>
    simulation({ services: { store }, runs: 10 }, async (sim) => {
      const results = await sim.withFaults(['network'], () => Promise.allSettled(Array.from({ length: 8 }, next)), {
        maxFaults: 1,
      })
      expect(results.filter(({ status }) => status === 'rejected').length).toBeLessThanOrEqual(1)
    }))

  test('a request takes effect if its response is dropped, but not if the request itself is dropped', () =>
    once(async ({ loseRequest, loseResponse, service }) => {
      loseRequest('POST /ids')
      await expect(next()).rejects.toThrow('fetch failed')
      loseResponse(/^POST/)
      await expect(next()).rejects.toThrow('fetch failed')
      expect(service('store').requests()).toMatchObject([{ from: 'test', method: 'POST', path: '/ids', status: 200 }])
      expect(service('store').readFile('ids')).toBe('.')
      expect(service('store').files()).toEqual(['ids'])
    }))

  test('a test can stop, start and partition services explicitly', () =>
    once(async (sim) => {
      const service = sim.service('store')
      await service.terminate()
      await sim.sleep('1h')
      await expect(read()).rejects.toThrow('fetch failed')
      await service.start()
      await read()
      await service.powerOff()
      await sim.settle()
      await sim.partition('test', 'store')
      await expect(fetch('http://store/', { signal: AbortSignal.timeout(900) })).rejects.toThrow(/timeout/)
      await sim.inject({ kind: 'kill', node: 'store' })
      await sim.settle()
      expect(await read()).toBe('0')
      expect(service.output()).toEqual(['listening', 'stopping', 'listening', 'listening', 'listening'])
    }))
})

describe('services', () => {
  test('connections are balanced over the replicas that are up', () =>
    once(
      async (sim) => {
        const hosts = async () => new Set(await Promise.all(Array.from({ length: 12 }, () => read('/host'))))
        expect(await hosts()).toEqual(new Set(['store-1', 'store-2']))
        await sim.service('store-1').kill()
        expect(await hosts()).toEqual(new Set(['store-2']))
      },
      { services: { store: { ...store, replicas: 2 } } },
    ))

  test.each([80, /listen/])('jobs and workers without a port start after a slow dependency with ready: %s', (ready) =>
    once(
      async (sim) => {
        expect(await read()).toBe('2')
        await sim.settle()
        expect(await read()).toBe('2')
      },
      {
        services: {
          job: { ...worker, ready: 'exit' },
          poller: { ...worker, env: { POLL: '1' } },
          store: { ...store, ready, env: { BOOT_MS: '9000' } },
        },
      },
    ),
  )

  test('a service may keep exiting until its dependency is up only with restartOnCrash', async () => {
    const slowStore = { ...store, ready: 80, env: { BOOT_MS: '30000' } }
    const start = (options: object) =>
      once(async () => expect(await read()).toBe('1'), {
        services: { job: { run: worker.run, ...options }, store: slowStore },
      })
    expect(await reportOf(start({}))).toMatch(/job exited with an error without any fault.*dependsOn/)
    await start({ restartOnCrash: true })
    await start({ dependsOn: ['store'] })
  })

  test('a crash loop is reported with its output', async () => {
    const report = await reportOf(once(() => {}, { services: { store, worker: { ...worker, env: { BROKEN: '1' } } } }))
    expect(report).toMatch(/worker did not become ready.*exit code 1.*no configuration/)
  })

  test.each([
    [{ a: { run: './missing.ts' } }, 'has no entry file'],
    [{ a: { ...store, replica: 2 } }, 'did you mean replicas'],
    [{ 'a b': store }, 'not a host name'],
    [{ a: { ...store, replicas: 2 }, 'A-1': store }, 'already in use'],
    [{ store: worker }, 'store -> store'],
  ])('the invalid configuration %j is rejected', (services, message) =>
    expect(once(() => {}, { services })).rejects.toThrow(message),
  )
})

describe('the simulation callback', () => {
  test.each<[string, SimulationBody]>([
    ['undefined was thrown', () => Promise.reject()],
    ['did not finish within 600 s', () => new Promise(() => {})],
    [
      'did not finish within 1600 s',
      async (sim) => {
        for (;;) await sim.sleep('1s')
      },
    ],
    ['before sim.withFaults() had finished', (sim) => void sim.withFaults(() => read().catch(() => {}))],
    ["expected '0' to be '1'", () => void read().then((count) => expect(count).toBe('1'))],
    ['matched nothing', (sim) => sim.loseResponse('POST /typo')],
    ['nothing to aim at', (sim) => sim.withFaults(() => Promise.allSettled([fetch('http://typo/')]))],
    ['did you mean network', (sim) => sim.withFaults(['netwrok' as 'network'], read)],
    ['still returned false', (sim) => sim.eventually(() => false)],
    ['expected 1 to be 2', (sim) => sim.record({}, () => expect(1).toBe(2)).catch(() => {})],
    ['must be plain data', (sim) => sim.record({}, () => fetch('http://store/'))],
    ['access to a real file', () => readFile(import.meta.filename).catch(() => {})],
    ['Use sim.eventually()', () => vi.waitFor(async () => expect(await read()).toBe('0'))],
  ])('fails with an explanation when it throws, hangs or misuses the API (case %#)', async (message, body) => {
    expect(await reportOf(once(body))).toContain(message)
  })

  test('a failed assertion is reported with its line', async () => {
    const report = await reportOf(once(() => expect('this line').toBe('')))
    const line = readFileSync(import.meta.filename, 'utf8')
      .split('\n')
      .findIndex((code) => code.includes('this line'))
    expect(report).toContain(`simulation.slow.test.ts:${line + 1}`)
  })

  test('recorded operations are checked for linearizability', async () => {
    const body: SimulationBody = async (sim) => {
      await sim.record({ action: 'write', value: 1 }, () => {})
      await sim.record({ action: 'read' }, () => null)
    }
    expect(await reportOf(once(body, { properties: [linearizable(register)] }))).toContain('VIOLATED linearizable')
  })

  test('state that leaks between runs is reported', async () => {
    let count = 0
    expect(await reportOf(once((sim) => sim.sleep(count++)))).toContain('is not deterministic')
    const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    let letter = 10
    await once(() => read(`/${(letter++).toString(36)}`))
    expect(stderr).toHaveBeenCalledWith(expect.stringContaining('same events but different data'))
    const seen: number[] = []
    expect(await reportOf(once(() => expect(seen.push(1)).toBe(1)))).toContain('is not deterministic')
    let socket: Socket | undefined
    expect(await reportOf(once(() => void (socket ??= connect(80, 'store')).write('GET')))).toContain('inside the body')
  })

  test('is unaffected by fake timers and by concurrent simulations', async () => {
    vi.useFakeTimers({ now: 0 })
    const body: SimulationBody = async (sim) => {
      const startMs = Date.now()
      setTimeout(next, 20_000)
      await sim.eventually(async () => expect(await httpGet()).toBe('1'))
      expect(Date.now() - startMs).toBeGreaterThan(20_000)
    }
    await Promise.all([once(body), once(body)])
    expect(Date.now()).toBe(0)
  })
})

test('a scenario of programs can omit `protocol`, and its properties can read their files and output', async () => {
  let seen: unknown
  const scenario = defineScenario({
    name: 'files',
    about: '',
    defaults: { nodes: 1, clients: 0, operations: 0 },
    server: () => nodeProgram(store.run, { files: { ids: '...' } }),
    client: nodeClient(async () => {}),
    operation: () => null,
    faults: { kinds: [] },
    properties: [
      afterwards(
        'look',
        (_history, { nodes: [node] }) => void (seen = [node!.output, node!.readBytes!('ids')?.length]),
      ),
    ],
  })
  await simulation(scenario, { runs: 1 })
  expect(seen).toEqual([['listening'], 3])
})

test.each([
  ["require('node:net').connect(81, 'store')", true],
  ['null.length', false],
])(
  'a crash report mentions a missing error listener only when that caused the crash: %s',
  async (code, isSocketError) => {
    const folder = temporaryFolder({ 'api.cjs': `require('node:http').createServer(() => ${code}).listen(80)` })
    const services = { store, api: { run: join(folder, 'api.cjs') } }
    const report = await reportOf(once(async () => void (await fetch('http://api/')), { services }))
    expect(report).toContain('no machine throws: api: ')
    expect(/crashed on an 'error' event on \w+ that had no listener/.test(report)).toBe(isSocketError)
  },
)
