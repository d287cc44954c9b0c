import { describe, expect, test } from 'vitest'
import { describeUntestedTraffic } from '../../explore/sweep/step-coverage.ts'
import { outsidePromises, planRun, role } from '../../index.ts'
import { describePass } from '../../reports/step-coverage.ts'
import { PLAIN } from '../../reports/text/style.ts'
import { simulate } from '../../runner/vitest/simulate.ts'
import { define, notesOf, runWith, sleep, sweep } from './support.ts'

const summariesOf = ({ violations }) => violations.map(({ property, summary }) => `${property}: ${summary}`)
const post = (body = '') => fetch('http://api/items', { method: 'POST', body })
const api = role({
  start(node) {
    const items = new Set()
    node.serve(async (request) => Response.json([...items.add(await request.text())]))
    return items
  },
  read: (items) => [...items].filter((item) => item !== ''),
})
const appWith = (add, options = {}) => role({ start: () => ({}), actions: { add }, ...options })
const oneAction = [[0, 'app', 'add', 100]]
const resetAt = (type) => ({ kind: 'stream-reset', atMs: 0, aim: { type, role: type === 'request' ? 'app' : 'api' } })

describe('an error', () => {
  test.each(['EXPIRED', 'EMPTY_CART', 'ECONNRESET'])('with the code %s fails a run without faults', async (code) => {
    const app = appWith(() => post().then(() => Promise.reject(Object.assign(new Error('no items'), { code }))))
    expect(summariesOf(await runWith(define({ api, app }), { actions: oneAction }))).toEqual([
      expect.stringContaining('no items'),
    ])
  })

  test('of the application fails a run whose fault did not touch its request', async () => {
    const app = appWith(() => post().then(() => Promise.reject(Object.assign(new Error('no'), { code: 'EXPIRED' }))))
    const faults = [{ kind: 'pause', node: 'api', atMs: 10, forMs: 20 }]
    expect((await runWith(define({ api, app }), { actions: oneAction, faults })).verdict).toBe('violated')
  })

  test('named AbortError fails a tab that has no network', async () => {
    const abort = () => void Promise.reject(new DOMException('The transaction was aborted.', 'AbortError'))
    const scenario = define({ app: appWith(abort, { browser: 'default' }) })
    expect(summariesOf(await runWith(scenario, { actions: oneAction }))).toEqual([expect.stringContaining('aborted')])
  })

  test('with any name leaves the outcome unknown if its request has failed', async () => {
    const app = appWith(() => post().catch(() => Promise.reject(new Error('could not save'))))
    const faults = [resetAt('response')]
    expect(summariesOf(await runWith(define({ api, app }), { actions: oneAction, faults }))).toEqual([])
  })

  test('is not accepted by a mayFail that returns a promise', async () => {
    const app = appWith(() => Promise.reject(new Error('broken')))
    const result = await runWith(define({ api, app }, { mayFail: async () => false }), { actions: oneAction })
    expect(summariesOf(result)).toEqual([expect.stringContaining('mayFail returned a promise')])
  })
})

describe('recovery', () => {
  test.each([
    [300_000, []],
    [undefined, [expect.stringContaining('is lost')]],
  ])('waits for a retry after %s ms', async (retryMs, summaries) => {
    const upload = (item) => void post(item).catch(() => retryMs && setTimeout(upload, retryMs, item))
    const scenario = define({ api, app: appWith((_, draw) => upload(draw.unique())) }, { exactlyOnce: (all) => all })
    expect(summariesOf(await runWith(scenario, { actions: oneAction, faults: [resetAt('request')] }))).toEqual(
      summaries,
    )
  })

  test('may be a fallback to polling', async () => {
    const feed = role({
      start(node) {
        node.listen(() => {})
        node.serve(() => new Response('news'))
      },
    })
    const start = () => {
      new WebSocket('ws://feed').onclose = async () => {
        for (;;) await sleep(5000).then(() => fetch('http://feed').then((response) => response.text()))
      }
    }
    const faults = [{ kind: 'stream-reset', atMs: 500 }]
    expect(summariesOf(await runWith(define({ feed, app: role({ start }) }, { actions: 0 }), { faults }))).toEqual([])
  })

  test.each([
    [true, []],
    [false, ['is ready: the invariant returned false']],
  ])('ends with eventually, which need not hold before: %s', async (becomesReady, summaries) => {
    const start = () => {
      const state = { isReady: false }
      setTimeout(() => (state.isReady = becomesReady), 20_000)
      return state
    }
    const eventually = { 'is ready': ({ app: [{ isReady }] }) => isReady }
    expect(summariesOf(await runWith(define({ app: role({ start }) }, { actions: 0, eventually })))).toEqual(summaries)
  })
})

describe('a gateway', () => {
  const askStatus = (node) => void sleep(100).then(async () => node.note(`status ${(await post('milk')).status}`))
  const serve = (node) => node.serve(() => (node.note('handled'), new Response('ok')))

  test.each([
    ['request', ['status 503']],
    ['response', ['handled', 'status 503']],
  ])('answers in place of the %s', async (type, expected) => {
    const fault = { ...resetAt(type), kind: 'http-error', status: 503, forMs: 0 }
    const notes = await notesOf({ api: serve, app: askStatus }, [fault], { gateway: true })
    expect(notes.filter((note) => /^(handled|status)/.test(note))).toEqual(expected)
  })

  test('closes a socket cleanly', async () => {
    const listen = (node) => node.listen((socket) => socket.send('hello'))
    const connect = (node) => {
      new WebSocket('ws://api').onclose = ({ code, wasClean }) => node.note(`closed ${code} ${wasClean}`)
    }
    const fault = { kind: 'clean-close', code: 1012, atMs: 500 }
    const options = { gateway: true, longOutages: false }
    expect(await notesOf({ api: listen, app: connect }, [fault], options)).toContain('closed 1012 true')
  })

  test("sends connections for a role's name to each of its nodes", async () => {
    const servers = role({ count: 2, start: (node) => node.serve(() => new Response(node.id)) })
    const start = async (node) => {
      const asks = Array.from({ length: 12 }, () => fetch('http://api').then((response) => response.text()))
      node.note([...new Set(await Promise.all(asks))].sort().join())
    }
    const app = role({ start: (node) => void sleep(100).then(() => start(node)) })
    const { trace } = await runWith(define({ api: servers, app }, { actions: 0, gateway: true }))
    expect(trace.events.flatMap(({ notes }) => notes.map(({ event }) => event))).toContain('api1,api2')
  })
})

describe('a pass', () => {
  const roles = { api, app: appWith((_, draw) => post(draw.unique())) }

  test('says how many kinds of step met a fault', async () => {
    const text = describePass(await sweep(define(roles, { maxSilenceMs: false }), 30), PLAIN)
    expect(text).toMatch(/tried +(\d+) of \1 kinds of step met a fault/)
  })

  test('names the kinds that met none', async () => {
    const summary = await sweep(define(roles, { faults: { kinds: ['clock-skew'] } }), 2)
    expect(describePass(summary, PLAIN)).toMatch(/no fault at[^]*POST \/items.*verdicts\.heavy\.test\.ts:\d+/)
  })

  test.each([
    [0, expect.stringContaining('no request, message or connection met a fault, such as POST /items')],
    [1, undefined],
  ])('needs traffic that has met a fault: %s runs', (runsWithFault, gap) => {
    const steps = [
      { name: 'a write', isTraffic: false, runsWithFault: 9 },
      { name: 'POST /items', isTraffic: true, runsWithFault },
    ]
    expect(describeUntestedTraffic(steps, ['stream-reset'])).toEqual(gap)
  })
})

describe('a mistake in the test', () => {
  const app = appWith((_, draw) => post(draw.unique()))
  const run = async (options, add = undefined) =>
    await runWith(define({ api, app: add ? appWith(add) : app }, options), { actions: oneAction })

  test.each([[['broken']], [new Error('broken')], [0], [null]])('is an invariant that returns %o', async (value) => {
    await expect(run({ always: { holds: () => value } })).rejects.toThrow('Return true or nothing if it holds')
  })

  test('is not an invariant that joins no problems', async () => {
    expect((await run({ always: { holds: () => [].join() } })).verdict).toBe('ok')
  })

  test('is an exactlyOnce that returns rows', async () => {
    await expect(run({ exactlyOnce: (all) => all.map((id) => ({ id })) })).rejects.toThrow('Map each to its string')
  })

  test('is not an action that draws an id and a title', async () => {
    const add = (_, draw) => post(`${draw.unique()} ${draw.unique()}`)
    expect((await run({ exactlyOnce: (rows) => rows.map((row) => row.split(' ')[0]) }, add)).verdict).toBe('ok')
  })

  test('is an invariant that reads a node before it has started', async () => {
    const result = await run({ always: { small: ({ api: [items], app: [own] }) => items.size + own.size !== 99 } })
    expect(result.violations[0].summary).toContain('has started or is up, so its list is empty')
  })

  test.each([
    [(_, draw) => draw.pick(new Set([1])), 'draw.pick needs an array'],
    [(_, draw) => draw.chance(50), 'needs a probability from 0 to 1'],
    [(_, draw) => draw.chance(), 'needs a probability from 0 to 1'],
  ])('is a wrong draw: %s', async (add, message) => {
    const outcome = await run({}, add).then(JSON.stringify, String)
    expect(outcome).toContain(message)
  })

  test('is a duration that no timer can have', () => {
    expect(() => define({ api, app }, { durationMs: 1e15 })).toThrow('the limit is')
  })

  test('is not a timeout that never ends', async () => {
    expect((await run({ timeoutMs: 1e12 })).verdict).toBe('ok')
  })

  test('is a strategy that does not apply', async () => {
    const tabs = define({ app: appWith(() => localStorage.setItem('key', 'value'), { browser: 'default' }) })
    await expect(simulate(tabs, { runs: 2, strategy: 'failovers' }, 'test')).rejects.toThrow(/failovers.*tabs/)
    expect((await outsidePromises(() => planRun(tabs, 1, tabs.defaults, { strategy: 'messages' }))).seed).toBe(1)
  })
})

describe('a node', () => {
  test('has dates whose constructor is its Date', async () => {
    const start = (node) =>
      node.note(`${new Date(1).constructor === Date} ${new (class extends Date {})().getFullYear()}`)
    const [note] = await notesOf({ app: start })
    const [[year]] = [await notesOf({ app: (node) => node.note(`${new Date().getFullYear()}`) })]
    expect(note).toBe(`true ${year}`)
  })

  test('can log an event', async () => {
    const start = () => void (new WebSocket('ws://feed').onopen = (event) => console.log('connected', event))
    const feed = role({ start: (node) => node.listen(() => {}) })
    const scenario = define({ feed, app: role({ start }) }, { actions: 0, faults: { kinds: [] }, evidence: 0 })
    expect((await sweep(scenario, 1)).verdict).toBe('ok')
  })

  test('does not share a global that it defines as permanent', async () => {
    const start = (node) => {
      node.note(`${node.id} ${typeof globalThis.libraryVersion}`)
      Object.defineProperty(globalThis, 'libraryVersion', { value: 1 })
    }
    expect((await notesOf({ first: start, second: start })).sort()).toEqual(['first undefined', 'second undefined'])
  })

  test('is read in proportion to the events, however many replicas there are', async () => {
    const readsPerEvent = async (count) => {
      let reads = 0
      const peer = role({ count, start: (node) => node.mesh(() => {}), read: () => (reads++, 0) })
      const scenario = define({ peer }, { actions: 0, longOutages: false, newcomer: false })
      await runWith(scenario)
      reads = 0
      const { events } = await runWith(scenario)
      return reads / events
    }
    expect(await readsPerEvent(16)).toBeLessThan(1.5 * (await readsPerEvent(4)))
  })
})
