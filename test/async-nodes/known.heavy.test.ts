import { expect, test } from 'vitest'
import { listWords, kindOfRequest } from '../../async-nodes/checks/message-words.ts'
import { fingerprintOf, hasFingerprint } from '../../explore/run/fingerprint.ts'
import { role } from '../../index.ts'
import { listEntries } from '../../reports/known.ts'
import { simulate } from '../../runner/vitest/simulate.ts'
import { define, runWith, sleep } from './support.ts'

const idle = role({ start: () => ({}), actions: { nothing() {} } })
const propertiesOf = ({ violations }) => violations.map(({ property }) => property)
const fingerprintOfRun = async (scenario, run) => fingerprintOf('example', (await runWith(scenario, run)).violations[0])

test.each(['always', 'eventually'])(
  'two messages of one "%s" differ in their words, not in their values',
  async (kind) => {
    const of = (message) => fingerprintOfRun(define({ idle }, { [kind]: { holds: () => message } }))
    expect(await of('client1 is closed')).not.toBe(await of('client1 is open'))
    expect(await of('client1 has v1,v2, server ["a"]')).toBe(await of('client2 has , server ["b","c"]'))
  },
)

test('two assertions of one invariant are two kinds, and each is one kind for all values', async () => {
  const of = (first, second) => {
    const holds = () => {
      expect(first).toBe('')
      expect(second).toBe('')
    }
    return fingerprintOfRun(define({ idle }, { always: { holds } }))
  }
  expect(await of('a', '')).not.toBe(await of('', 'a'))
  expect(await of('a', '')).toBe(await of('other words', ''))
})

test('the fingerprint that 0.8 gave a failure of eventually still identifies it', async () => {
  const [violation] = (await runWith(define({ idle }, { eventually: { holds: () => 'is closed' } }))).violations
  expect(
    hasFingerprint('example', violation, fingerprintOf('example', { property: 'holds', shape: 'never holds' })),
  ).toBe(true)
})

test('a known loss after overlapping actions does not accept a loss without an overlap', async () => {
  const lossWith = async (delayMs) => {
    const add = (_, draw) => (draw.unique(), sleep(delayMs))
    const device = role({ start: () => ({}), actions: { add }, read: () => [] })
    const actions = [10, 20].map((atMs) => [0, 'device', 'add', atMs])
    return (await runWith(define({ device }, { exactlyOnce: (items) => items }), { actions })).violations[0]
  }
  const [plain, overlapping] = [await lossWith(1), await lossWith(1500)]
  expect(hasFingerprint('example', plain, fingerprintOf('example', overlapping))).toBe(false)
  expect(hasFingerprint('example', overlapping, fingerprintOf('example', plain))).toBe(true)
})

test('drawn values, ids and paths are not words', () => {
  const actions = [{ drawn: ['"milk"', '{"name":"eggs"}'] }]
  expect(listWords("tab1 lacks milk and eggs, doesn't see 9f1c-ab or xQzKpW in /a/b.ts", actions).join(' ')).toBe(
    'lacks and doesn t see or in',
  )
  expect(kindOfRequest('GET /lists/7/milk/items?after=3', actions)).toBe('GET /lists/:id/:id/items')
})

const server = role({ start: (node) => node.serve(async () => (await sleep(1000), new Response('ok'))) })
const sockets = role({ start: (node) => node.listen(() => {}) })
const DIES = { faults: [{ kind: 'dead-connection', node: 'client', atMs: 500 }] }

test('dead connections of two requests are two kinds, and a known one hides neither the other nor a later check', async () => {
  const client = role({ start: () => void ['token', 'events'].map((path) => new WebSocket(`ws://server/${path}`)) })
  const runPast = (...known) => {
    const options = { actions: 0, maxSilenceMs: 5000, known, eventually: { never: () => false } }
    return runWith(define({ server: sockets, client }, options), DIES)
  }
  const first = fingerprintOf('example', (await runPast()).violations[0])
  const [second] = (await runPast(first)).violations
  expect(second.summary).toContain('GET /events')
  expect(propertiesOf(await runPast(first, fingerprintOf('example', second)))).toEqual(['never'])
})

test('a known dead connection does not make the other checks judge early', async () => {
  const client = role({
    start() {
      const state = { isDone: false }
      state.socket = new WebSocket('ws://server/')
      setTimeout(() => (state.isDone = true), 20_000)
      return state
    },
  })
  const eventually = { 'is done': (nodes) => nodes.client[0].isDone }
  const options = { actions: 0, maxSilenceMs: 5000, known: ['dead connection'], longOutages: false, eventually }
  const { violations, passed } = await runWith(define({ server: sockets, client }, options), DIES)
  expect([violations, passed.length]).toEqual([[], 1])
})

test.each([{}, { keepalive: true }])('two requests whose failure nothing handles are two kinds: %j', async (init) => {
  const client = role({
    start: () => ({}),
    actions: {
      load: () => void fetch('http://server/list', init),
      save: () => void fetch('http://server/item', init),
    },
  })
  const faults = [{ kind: 'stream-reset', from: ['client'], to: ['server'], atMs: 500 }]
  const of = (action) => fingerprintOfRun(define({ server, client }), { faults, actions: [[0, 'client', action, 100]] })
  expect(await of('load')).not.toBe(await of('save'))
})

/** `careless` throws without any fault, and `lossy` never retries a request. */
function notes({ isLossy, known = [] }) {
  const store = role({
    start(node) {
      const items = new Set()
      node.serve(async (request) => (items.add(await request.text()), new Response('ok')))
      return items
    },
  })
  const careless = role({
    start: () => ({}),
    actions: { show: (state, draw) => draw.chance(0.5) && state.missing.name },
  })
  const writer = role({
    start: () => [],
    actions: {
      async add(sent, draw) {
        const body = draw.unique()
        sent.push(body)
        const send = () =>
          fetch('http://store/', { method: 'POST', body, signal: AbortSignal.timeout(5000) }).then(
            ({ ok }) => ok,
            () => false,
          )
        if (isLossy) await send()
        else while (!(await send())) await sleep(100)
      },
    },
  })
  const eventually = { stored: (nodes) => nodes.writer[0].every((item) => nodes.store[0].has(item)) }
  return define({ store, careless, writer }, { actions: 8, longOutages: false, eventually, known })
}

test('after an error that needs no fault is accepted, the sweep passes, and still finds another bug', async () => {
  const { failures } = await simulate(notes({ isLossy: false }), { runs: 20, maxFailures: Infinity }, 'code')
  const known = failures.flatMap(listEntries)
  expect(known[0]).toMatch(/^\w{8} \(seed \w+, needs no fault\) no machine throws: TypeError/)
  const passing = await simulate(notes({ isLossy: false, known }), { runs: 100, seed: 500 }, 'code')
  expect(passing.reason).toBeUndefined()
  expect(passing).toMatchObject({ verdict: 'ok', passes: [{ runs: 100 }, { runs: 100 }, { runs: 25 }] })
  expect(passing.steps.map(({ name }) => name).join()).toContain('POST /')
  const failing = await simulate(notes({ isLossy: true, known }), { runs: 100 }, 'code')
  expect(failing.failures.map(({ violation }) => violation.property)).toEqual(['stored'])
})

test('a sweep whose start always fails with a known error does not pass', async () => {
  const broken = role({ start: () => JSON.parse('{'), actions: { nothing() {} } })
  const verdict = await simulate(define({ broken }, { known: [/./] }), { runs: 3 }, 'code').then(
    (summary) => summary.verdict,
    () => 'refused',
  )
  expect(verdict).not.toBe('ok')
})
