import assert from 'node:assert/strict'
import { describe, expect, test, vi } from 'vitest'
import {
  type FaultGroup,
  type FaultOptions,
  type RunOptions,
  simulation,
  type Simulation,
  type SimulationBody,
  type SimulationSetup,
  type SimulationSummary,
} from '../../../runner/testing/index.ts'
import { sized } from '../../support/extended.ts'
import { reportOf, useTemporaryReports } from './support.ts'

const shop = { run: './apps/shop.mjs' }
const store = { run: './apps/store.mjs', faults: false }
const post = (path: string) => fetch(`http://shop${path}`, { method: 'POST' })
const text = async (path: string) => (await post(path)).text()
const charges = async () => Number(await (await fetch('http://store/')).text())

const TWIN = { runs: sized(3, 300) }

async function run(body: SimulationBody, options: SimulationSetup & RunOptions = {}) {
  let summary!: SimulationSummary
  await simulation({ services: { shop, store }, runs: 3, onSummary: (given) => (summary = given), ...options }, body)
  return summary
}

const chargesOnce =
  (path: string, faults: FaultGroup[] = ['network'], options?: FaultOptions): SimulationBody =>
  async (sim) => {
    await sim.withFaults(faults, () => sim.allSettled([post(path)]), options)
    await sim.settle()
    assert.ok((await charges()) <= 1, 'charged twice')
  }

useTemporaryReports()

describe('the fault search', () => {
  test('reaches the final write of a long request within five runs, and the printed seed reproduces it', async () => {
    const report = await reportOf(run(chargesOnce('/long'), { runs: 5, seed: 7 }))
    expect(report).toContain('the response to POST /charges/:id from store to shop is lost')
    vi.stubEnv('PETREL_SEED', /seed (0x\w+)/.exec(report)![1]!)
    expect(await reportOf(run(chargesOnce('/long')))).toContain('charged twice')
  })

  test('injects a second fault into a request that is only made after the first fault', async () => {
    const report = await reportOf(run(chargesOnce('/fallback'), { runs: 23 }))
    expect(report).toMatch(/FAULTS 2 .*GET \/a.*the response to POST \/charges/)
  })

  test("delays a response both to less and to more than the program's timeout", async () => {
    const outcomes = new Set<string>()
    await run(
      async (sim) => {
        const beganMs = Date.now()
        await sim.withFaults(['network'], () => post('/timeout'), { only: { to: 'store', response: true } })
        outcomes.add(`${Math.floor((Date.now() - beganMs) / 1000)} s ${sim.service('shop').output().join()}`.trim())
      },
      { runs: 5 },
    )
    expect([...outcomes]).toEqual(expect.arrayContaining(['5 s', '8 s TimeoutError']))
  })

  test('counts repeated identical requests as one fault target', async () => {
    const possible = async (path: string) => (await run(chargesOnce(path), { runs: 2 })).faults.possible
    expect(await possible('/poll')).toBe(await possible('/read'))
  })

  test("runs: 'all' tries every single fault", async () => {
    const { faults } = await run(chargesOnce('/once', ['network', 'crash', 'pause']), { runs: 'all' })
    expect(faults.possible).toBeGreaterThan(30)
    expect(faults.tried).toBe(faults.possible)
  })

  test('injects HTTP errors by default, and not if the list of faults lacks them', async () => {
    const byDefault =
      (path: string): SimulationBody =>
      async (sim) => {
        await sim.withFaults(() => sim.allSettled([post(path)]))
        await sim.settle()
        assert.ok((await charges()) <= 1, 'charged twice')
      }
    await run(chargesOnce('/status'), { runs: 10 })
    expect(await reportOf(run(byDefault('/status'), { runs: 100 }))).toMatch(
      /replaced by status 50\d.*50\d [\w ]+ \(injected\)/,
    )
    await run(byDefault('/once'), TWIN)
  })
})

describe('a simulation', () => {
  test.each([
    ['', 'true'],
    ['1', 'false'],
  ])(
    'leaves half-open connections for the service to detect, even after settle() (keep-alive: %j)',
    async (KEEP_ALIVE, connected) => {
      await run(
        async (sim) => {
          await post('/subscribe')
          await sim.sleep('1s')
          await sim.service('store').powerOff()
          await sim.settle()
          expect(await text('/connected')).toBe(connected)
        },
        { runs: 1, services: { shop: { ...shop, env: { KEEP_ALIVE } }, store } },
      )
    },
  )

  test('that passes prints its fault coverage, untested writes and unused services', async () => {
    const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    await simulation({ services: { shop, store, mail: store }, runs: 3 }, chargesOnce('/background'))
    const printed = stderr.mock.calls.join().replaceAll(/\s+/g, ' ')
    expect(printed).toMatch(/passed 3 runs tried 2 of \d+ single faults/)
    expect(printed).toMatch(/shop -> store: POST \/charges\/:id \(\S*shop.mjs:7\), after withFaults had ended/)
    expect(printed).toMatch(/shop -> store: 200 .*not called mail/)
    expect(printed).toContain('store listens on localhost only')
  })

  test.each<[string, SimulationBody]>([
    ['POST /typo got 404', chargesOnce('/typo')],
    ['no service wrote a file', chargesOnce('/once', ['disk'])],
    ['ENOTFOUND', (sim) => sim.withFaults(() => Promise.allSettled([fetch('http://typo/'), sim.sleep(9)]))],
    [
      'call 2 of withFaults had nothing to aim at',
      async (sim) => [await chargesOnce('/once')(sim), await sim.withFaults(() => {})],
    ],
    ['matched nothing in any run', (sim) => Promise.all([sim.loseResponse('POST /typo'), chargesOnce('/once')(sim)])],
    ['maxFaults', (sim) => sim.withFaults(() => {}, { maxFaults: -1 })],
    ['did you mean store', chargesOnce('/once', ['network'], { except: { to: 'stroe' } })],
    ['not tolerated', (sim) => sim.allSettled([Promise.reject(new Error('not tolerated'))])],
    ['still returned undefined', (sim) => sim.waitFor(() => [].find(Boolean))],
    ['expected 1 to be 2', () => void expect.soft(1).toBe(2)],
    ['expected 2 assertions', () => expect.assertions(2)],
  ])('that is misconfigured or fails an assertion is rejected with an explanation (case %#)', async (message, body) => {
    expect(await reportOf(run(body))).toContain(message)
  })

  test('fails if the service always responds with status 500', async () => {
    const services = { shop: { ...shop, env: { BANK: 'typo' } }, store }
    expect(await reportOf(run(chargesOnce('/retry'), { services }))).toMatch(/verdict is unknown.*got 500/)
  })

  const kill: SimulationBody = (sim) =>
    sim
      .service('shop')
      .kill()
      .then(() => sim.settle())
  const typo = (sim: Simulation) => sim.allSettled([text('/typo')])

  test.each<[string, SimulationBody, twin: SimulationBody]>([
    [
      'Promise.allSettled caught "AssertionError',
      () => Promise.allSettled([post('/once').then(() => assert.fail())]),
      () => Promise.allSettled([post('/once')]),
    ],
    ['sim.eventually accepted 0', (sim) => sim.eventually(() => 0), (sim) => sim.eventually(() => true)],
    [
      'sim.eventually accepted undefined',
      (sim) => sim.eventually(() => [].find(Boolean)),
      (sim) => sim.waitFor(() => [1].find(Boolean)),
    ],
    ['only slept', (sim) => sim.withFaults(() => sim.sleep('1s')), kill],
    [
      'ever succeeded',
      (sim) => sim.withFaults(() => typo(sim)),
      (sim) => sim.withFaults(() => typo(sim), { expectsErrors: true }),
    ],
  ])('is unknown, unlike its twin: %s', async (problem, body, twin) => {
    const report = await reportOf(run(body))
    expect(report).toContain('verdict is unknown')
    expect(report).toContain(problem)
    expect((await run(twin, TWIN)).warnings).toEqual([])
  })

  test('fails if a service exits with an error without any fault, unless it is meant to', async () => {
    const body: SimulationBody = (sim) => post('/exit').then(() => sim.sleep('1s'))
    expect(await reportOf(run(body))).toMatch(/VIOLATED.*shop exited with an error without any fault/)
    await run(body, { ...TWIN, services: { shop: { ...shop, restartOnCrash: true }, store } })
  })

  test('waits in settle() for a late retry, unless "max" forbids that', async () => {
    expect(await reportOf(run(chargesOnce('/backoff')))).toContain('charged twice')
    await run(chargesOnce('/reminder'), TWIN)
    const { warnings } = await run(async (sim) => {
      await sim.withFaults(['network'], () => sim.allSettled([post('/backoff')]))
      await sim.settle({ max: '10s' })
    })
    expect(warnings.join()).toContain('timer of 15 s pending')
  })

  test('passes without warnings when the test expects a 403 response', async () => {
    const refuse = async () => assert.equal((await post('/admin')).status, 403)
    expect((await run((sim) => sim.withFaults(() => sim.allSettled([refuse()])))).warnings).toEqual([])
  })

  test('applies expect.assertions() to each run separately', () =>
    run(async (sim) => {
      expect.assertions(1)
      expect(await sim.waitFor(() => text('/version'))).toBe('old')
    }))
})

describe('getting past a known failure', () => {
  const twoBugs: SimulationBody = async (sim) => {
    await chargesOnce('/retry')(sim)
    assert.ok((await charges()) > 0, 'not charged')
  }

  test('several failures are reported, and known ones are counted', async () => {
    const report = await reportOf(run(twoBugs, { runs: 12, maxFailures: 2 }))
    expect(report).toMatch(/2 different failures.*charged twice.*not charged/)
    const fingerprint = /known: \['(\w+ \(needs [^)]+\))'/.exec(report)![1]!
    const { known, warnings } = await run(twoBugs, { runs: 12, known: [fingerprint, 'not charged', /fixed/] })
    expect(known[fingerprint]).toBeGreaterThan(0)
    expect(warnings).toEqual([expect.stringContaining('"/fixed/" did not occur')])
  })

  test('a test in which every run is a known failure does not pass', async () => {
    expect(await reportOf(run(() => assert.fail('always'), { known: ['always'] }))).toContain(
      'every run ended at a known',
    )
  })

  test.each<FaultOptions>([{ except: 'POST /charges/:id' }, { only: { from: 'test' } }])(
    'the fault options %j exclude a write, which is listed as untested',
    async (options) => {
      const { untestedWrites } = await run(chargesOnce('/retry', ['network'], options), { runs: 6 })
      expect(untestedWrites).toContainEqual(expect.objectContaining({ step: 'shop -> store: POST /charges/:id' }))
    },
  )

  test('a service can restart after an uncaught error', async () => {
    const body: SimulationBody = (sim) =>
      post('/crash')
        .then(() => sim.sleep('1s'))
        .then(() => post('/version'))
    const { exits } = await run(body, { runs: 1, services: { shop: { ...shop, restartOnCrash: true } } })
    expect(exits).toMatchObject([{ service: 'shop', reason: expect.stringContaining('TypeError') }])
  })
})

describe('manually injected faults', () => {
  test('a matching request can be held, answered with an error, or made to trigger a kill', () =>
    run(async (sim) => {
      const held = sim.hold({ from: 'shop', request: /charges/ })
      const first = post('/once')
      await held.reached()
      await post('/once')
      expect(await charges()).toBe(1)
      held.release()
      await first
      sim.failRequest({ to: 'store' }, 429)
      await post('/status')
      expect(await charges()).toBe(3)
      sim.failResponse('POST /charges/:id')
      await post('/status')
      sim.killAt({ request: /charges/, response: true, nth: 2 })
      await post('/once')
      await expect(post('/once')).rejects.toThrow('fetch failed')
      expect(await charges()).toBe(7)
      expect(sim.steps()).toContainEqual({ from: 'store', to: 'store', request: 'write /app/ids', isWrite: true })
    }))

  test('a process can be killed between two synchronous writes of one handler', () =>
    run(
      async (sim) => {
        sim.killAt('write /app/credits')
        await expect(post('/')).rejects.toThrow('fetch failed')
        await sim.settle()
        expect(await (await fetch('http://shop/')).text()).toBe('1 0')
      },
      { services: { shop: { run: './apps/ledger.mjs' } } },
    ))

  const services = { shop: { ...shop, replicas: 2, next: { env: { VERSION: 'new' } } } }
  const versions = () => Promise.all([1, 2].map(async (n) => (await fetch(`http://shop-${n}/version`)).text()))

  test('a deploy starts the next version, one replica at a time', () =>
    run(
      async (sim) => {
        await sim.service('shop-2').deploy()
        expect(await versions()).toEqual(['old', 'new'])
        await sim.service('shop').deploy()
        expect(await versions()).toEqual(['new', 'new'])
      },
      { services, runs: 1 },
    ))

  test('the deploy fault starts the next version', async () => {
    const body: SimulationBody = async (sim) => {
      await sim.withFaults(['deploy'], () => sim.allSettled([post('/version')]))
      expect(new Set(await versions()).size).toBe(1)
    }
    expect(await reportOf(run(body, { services }))).toContain('is redeployed with its next version')
  })
})
