import { describe, expect, test, vi } from 'vitest'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import * as petrel from '../../index.ts'
import { ARRIVAL } from '../../async-nodes/layout.ts'
import { define, runWith, sleep, sweep } from './support.ts'
import { todoScenario } from '../../bench/async/project/todo-roles.mjs'

const { role } = petrel
const idle = () => {}
const summariesOf = ({ violations }) => violations.map(({ property, summary }) => `${property}: ${summary}`)

describe('replicas', () => {
  const actions = [[0, 'device', 'add', 100]]
  const reset = (device, atMs) => ({ kind: 'stream-reset', from: [device], to: ['server'], atMs })
  const slowDisk = { kind: 'slow-sync', node: 'server', atMs: 50, forMs: 100, byMs: 1000 }
  const cases = [
    ['does not resend', [reset('device1', 101)], 'replicas converge: server has [] and device1 has ["v0"]'],
    ['sends no state on connect', [reset('device2', 101)], 'replicas converge: server has ["v0"] and device2 has []'],
    [
      'checks before the lock',
      [slowDisk, reset('device1', 110)],
      'exactly once: v0, from add("v0") on device1, took effect 2 times',
    ],
  ]

  test.each(cases)('a system that %s fails, and passes once it is fixed', async (flaw, faults, summary) => {
    expect(summariesOf(await runWith(todoScenario(petrel, flaw), { actions, faults }))).toEqual([summary])
    expect(summariesOf(await runWith(todoScenario(petrel), { actions, faults }))).toEqual([])
  })

  test('different bugs have different fingerprints', async () => {
    const fingerprints = new Set()
    for (const [flaw, faults] of cases)
      fingerprints.add(
        fingerprintOf('todo', (await runWith(todoScenario(petrel, flaw), { actions, faults })).violations[0]),
      )
    expect(fingerprints.size).toBe(cases.length)
  })

  test('a half-open connection gets the time to recover, unless maxRecoveryMs is shorter', async () => {
    const faults = [{ kind: 'power-loss', node: 'server', atMs: 50, restartAfterMs: 1 }]
    const patient = await runWith(todoScenario(petrel), { actions, faults })
    expect(patient.verdict).toBe('ok')
    expect(patient.virtualMs).toBeGreaterThan(60_000)
    const impatient = await runWith(todoScenario(petrel, undefined, { maxRecoveryMs: 10_000 }), { actions, faults })
    expect(impatient.verdict).toBe('violated')
  })

  test('an action at the limit for recovery still gets the time to spread', async () => {
    const scenario = todoScenario(petrel, undefined, { maxRecoveryMs: 10_000 })
    expect(summariesOf(await runWith(scenario, { actions: [[0, 'device', 'add', 13_000]] }))).toEqual([])
  })

  test('some runs wait for a retry that comes after the replicas agree', async () => {
    const add = (items, draw) => {
      const item = draw.unique()
      items.push(item)
      setTimeout(() => items.push(item), 20_000)
    }
    const device = role({ start: () => [], actions: { add }, read: (items) => items })
    const { failures } = await sweep(define({ device }, { exactlyOnce: (items) => items, longOutages: false }))
    expect(failures[0].violation.summary).toContain('took effect 2 times')
  })

  test('a value that expires without any event is noticed before the run ends', async () => {
    // After this long outage, the replicas must agree from 14 s to 24 s.
    const outage = { faults: [{ kind: 'pause', node: 'store', atMs: 10, forMs: 11_000 }], calmAtMs: 12_000 }
    const run = (expiresAtMs) => {
      const store = role({ start: idle, read: () => ['a'] })
      const cache = role({ start: idle, read: () => (performance.now() < expiresAtMs ? ['a'] : []) })
      return runWith(define({ store, cache }, { actions: 0, longOutages: false }), outage)
    }
    expect(summariesOf(await run(20_000))).toEqual(['replicas converge: store has ["a"] and cache has []'])
    expect(summariesOf(await run(Infinity))).toEqual([])
  })

  test('an error of the exactlyOnce callback is a failure with a seed and a source line', async () => {
    const add = (items, draw) => items.push(draw.unique())
    const device = role({ start: () => [], actions: { add }, read: (items) => items })
    const exactlyOnce = (value) => value.todos.flat()
    const { failures } = await sweep(define({ device }, { exactlyOnce, longOutages: false }), 1)
    const summary = expect.stringMatching(/threw TypeError.*checks\.heavy\.test\.ts:\d+/)
    expect(failures).toMatchObject([{ seed: 1, violation: { property: 'exactly once', summary } }])
  })

  test("a property's explanation does not get the arrival of the newcomer", () => {
    const findRepairs = vi.fn<() => never[]>(() => [])
    const own = { kind: 'history', name: 'own', check: idle, findRepairs }
    const scenario = todoScenario(petrel, undefined, { properties: [own] })
    const action = { input: { action: 'add' } }
    const property = scenario.properties(scenario.defaults).at(-1)
    property.findRepairs([action, { input: ARRIVAL }], {})
    expect(findRepairs).toHaveBeenCalledWith([action], {})
  })

  test('a newcomer must catch up', async () => {
    const quiet = { faults: { kinds: [] }, evidence: 0 }
    const { failures } = await sweep(todoScenario(petrel, 'sends no state on connect', quiet))
    expect(failures[0].violation.shape).toBe('the newcomer differs')
    expect((await sweep(todoScenario(petrel, undefined, quiet))).failures).toEqual([])
  })

  test('a value that all replicas have lost is reported only if its action finished', async () => {
    const run = (add) => {
      const device = role({ start: idle, actions: { add }, read: () => [] })
      return runWith(define({ device }, { exactlyOnce: (items) => items, mayFail: () => true }), { actions })
    }
    expect(summariesOf(await run((_, draw) => draw.unique()))).toEqual([expect.stringContaining('is lost')])
    expect(summariesOf(await run((_, draw) => Promise.reject(new Error(draw.unique()))))).toEqual([])
  })
})

describe('actions', () => {
  const run = (act, options) =>
    runWith(define({ only: role({ start: idle, actions: { act } }) }, options), { actions: [[0, 'only', 'act', 10]] })

  test('a slow action has an unknown outcome, and one that never ends fails', async () => {
    expect(await run(() => sleep(20_000))).toMatchObject({ verdict: 'ok', history: [{ outcome: 'info' }] })
    expect(summariesOf(await run(() => new Promise(idle)))).toEqual([
      'nodes start and actions finish: act() on only has not finished',
    ])
  })

  test.each([
    [
      undefined,
      [expect.stringMatching(/Two actions overlapped on only: act\(\) began at 1\.01.*1000 ms \(timeoutMs\)/)],
    ],
    [3_600_000, []],
  ])('overlap only after a timeoutMs of %s, and the violation says so', async (timeoutMs, sentences) => {
    const act = async (self) => {
      if (self.isBusy) throw new Error('two calls at once')
      self.isBusy = true
      await sleep(1500)
      self.isBusy = false
    }
    const scenario = define({ only: role({ start: () => ({}), actions: { act } }) }, { timeoutMs })
    const { violations } = await runWith(scenario, { actions: [10, 20].map((atMs) => [0, 'only', 'act', atMs]) })
    expect(violations.map(({ because }) => because.at(-1))).toEqual(sentences)
  })

  test("a call's own timeout after a fault fails the run, with a hint at mayFail", async () => {
    const act = () => sleep(500).then(() => Promise.reject(new Error('Request timed out')))
    const api = role({ start: (node) => node.listen(idle) })
    const only = role({ start: (node) => node.connect('api'), actions: { act } })
    const { violations } = await runWith(define({ api, only }), {
      actions: [[0, 'only', 'act', 100]],
      faults: [{ kind: 'pause', node: 'only', atMs: 10, forMs: 10 }],
    })
    expect(violations[0].because[0]).toContain('accept it with mayFail')
  })

  test('an error fails the run even after the timeout, unless it is expected', async () => {
    const act = () => sleep(2000).then(() => Promise.reject(new Error('conflict')))
    expect(summariesOf(await run(act))).toEqual([expect.stringContaining('Error: conflict')])
    expect(summariesOf(await run(act, { mayFail: ({ message }) => message === 'conflict' }))).toEqual([])
    expect(summariesOf(await run(() => JSON.parse('')))).toEqual([expect.stringContaining('SyntaxError')])
    expect(summariesOf(await run(() => fetch('http://only')))).toEqual([expect.stringContaining('fetch failed')])
  })

  test('the history has what an action drew or recorded, and no skipped action', async () => {
    expect((await run((_, draw) => draw.pick(['a']))).history).toMatchObject([
      { input: { action: 'act', value: 'a' }, output: 'a' },
    ])
    expect((await run((_, draw) => draw.record({ key: 'x' }))).history[0].input).toEqual({ key: 'x' })
    expect((await run((_, draw) => draw.pick([]))).history).toEqual([])
  })

  test.each([
    [() => true, 'ok'],
    [() => false, 'violated'],
    [() => 'two leaders', 'violated'],
    [() => Promise.reject(new Error('two leaders')), 'violated'],
  ])('the invariant %s gives %s', async (rule, verdict) => {
    expect((await run(idle, { always: { rule } })).verdict).toBe(verdict)
  })

  test.each([
    [20_000, 'ok'],
    [Infinity, 'violated'],
  ])('a liveness property that holds from %d ms gives %s', async (fromMs, verdict) => {
    const late = petrel.eventually('late', ({ nowMs }) => (nowMs >= fromMs ? undefined : 'not yet'))
    expect((await run(idle, { properties: [late] })).verdict).toBe(verdict)
  })
})

describe('after a long outage', () => {
  const server = role({
    start(node) {
      node.listen((socket) => socket.url.endsWith('expired') && socket.close(4001))
      node.serve(() => new Response())
    },
  })
  const reconnect = (node, nextPaths, path = '', failures = 0) =>
    node.connect(`ws://server/${path}`).on('close', () => {
      for (const next of nextPaths(failures)) setTimeout(() => reconnect(node, nextPaths, next, failures + 1), 3000)
    })
  const onDemand = (node, isEager) => {
    let socket = isEager ? node.connect('server') : undefined
    return () => void (socket = socket?.readyState < 2 ? socket : node.connect('server'))
  }
  const poll = async (survivesErrors) => {
    while (await fetch('http://server').catch(() => survivesErrors)) await sleep(5000)
  }

  test.each([
    ['reconnects', (node) => void reconnect(node, () => ['']), undefined],
    ['retries an expired token', (node) => void reconnect(node, () => ['expired']), 'loops'],
    ['reconnects twice', (node) => void reconnect(node, (failures) => (failures === 5 ? ['', ''] : [''])), 'leaks'],
    ['gives up', (node) => void reconnect(node, (failures) => (failures > 5 ? [] : [''])), 'disconnected'],
    ['connects on demand', (node) => onDemand(node, false), undefined],
    ['connects at the start and then on demand', (node) => onDemand(node, true), undefined],
    ['opens a connection for each action', (node) => () => void reconnect(node, () => ['']), undefined],
    ['polls', () => void poll(true), undefined],
    ['stops polling at an error', () => void poll(false), 'silent'],
  ])('a client that %s', async (_name, start, symptom) => {
    const client = role({ start, actions: { use: (use) => use?.() } })
    const { violations } = await runWith(define({ server, client }, { actions: 1 }), {
      actions: [100, 200, 300].map((atMs) => [0, 'client', 'use', atMs]),
      faults: [{ kind: 'partition', groups: [['server'], ['client']], atMs: 1000, forMs: 40_000, rejects: true }],
      calmAtMs: 41_000,
    })
    expect(violations[0]?.shape).toBe(symptom)
  })

  test('some plans have one that outlasts the longest timer, within the fault model', async () => {
    const client = role({ start: () => void setInterval(idle, 90_000), actions: { idle } })
    const longestMs = (options, choice) =>
      petrel.outsidePromises(() => {
        const scenario = define({ server, client }, options)
        const plans = Array.from({ length: 40 }, (_, seed) => petrel.planRun(scenario, seed, scenario.defaults, choice))
        // A busy run is long without any fault.
        return Math.max(...plans.filter(({ faults }) => faults.length > 0).map(({ calmAtMs }) => calmAtMs))
      })
    expect(await longestMs({})).toBeGreaterThan(180_000)
    expect(await longestMs({ longOutages: false })).toBeLessThan(30_000)
    expect(await longestMs({ faults: { bounds: { outageMs: 1000 } } })).toBeLessThan(30_000)
    expect(await longestMs({}, { nemesis: ['stream-reset'] })).toBeLessThan(30_000)
  })
})

test.each([
  ['read always returned the same value', { read: () => 1 }, {}],
  ['without sending a message', { read: (state) => state.isSet === true }, {}],
  ['only one node has read', { count: undefined, read: (state) => state.isSet }, {}],
  ['"never" of peer was never performed', { actions: { idle, never: (_, draw) => draw.pick([]) } }, {}],
  ['exactlyOnce had nothing to check', { count: undefined, read: (state) => state.isSet }, { exactlyOnce: () => [] }],
  ['in a longer run without faults', { start: () => ({ timer: setTimeout(() => JSON.parse('x'), 50_000) }) }, {}],
])('a sweep is unknown: %s', async (reason, members, options) => {
  const peer = role({ count: 2, start: () => ({}), actions: { set: (state) => void (state.isSet = true) }, ...members })
  const summary = await sweep(define({ peer }, { newcomer: false, longOutages: false, ...options }), 2)
  expect(summary).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining(reason) })
})

describe('a definition is refused', () => {
  const peer = { count: 2, start: idle, actions: { idle } }

  test.each([
    [{ peer: { ...peer, crashs: true } }, {}, 'did you mean crashes?'],
    [{ peer: { ...peer, count: 0 } }, {}, 'roles.peer.count is 0'],
    [{ peer: { ...peer, actions: { add: 1 } } }, {}, 'roles.peer.actions.add is 1'],
    [{ peer: { ...peer, start: './missing.ts' } }, {}, 'missing.ts'],
    [{ peer: { start: idle } }, { actions: undefined }, 'no role has actions'],
    [{}, {}, 'roles is empty'],
    [{ 'my peer': peer }, {}, 'cannot be a host name'],
    [{ peer, Peer1: { start: idle } }, {}, 'two nodes would have the host name "peer1"'],
    [{ peer }, { exactlyOnce: idle }, 'needs a role with read'],
    [{ peer }, { maxSilenceMs: false, faults: { kinds: ['dead-connection'] } }, 'but maxSilenceMs is false'],
    [{ peer }, { shared: ['log'] }, 'an object or a function'],
    [{ peer }, { services: { api: idle } }, "such as { run: './server.ts' }"],
  ])('%#', (roles, options, message) => {
    expect(() => define(roles, options)).toThrow(message)
  })

  test('if it lists a crash that can hit no role', async () => {
    await expect(sweep(define({ peer }, { faults: { kinds: ['kill'] } }))).rejects.toThrow('no role stores data')
  })
})
