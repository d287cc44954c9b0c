import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { always, eventually, sometimes } from '../../../checks/property.ts'
import { sweepSummary } from '../../../reports/summary.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { sized } from '../../support/extended.ts'
import { smallStore } from '../support/small-store.ts'

const TWIN_RUNS = sized(20, 300)
const answer = (_state, ctx, from, { id }) => ctx.send(from, { type: 'answer', id })
const sweep = (definition, options = {}) => simulate(smallStore(definition), { runs: 20, ...options }, 'code')
const outcomeOf = async (definition, options = {}) => {
  const { verdict, reason, failures } = await sweep(definition, options)
  return `${verdict}: ${reason ?? failures[0]?.violation.summary ?? ''}`
}
const expectPass = async (definition, options = {}) =>
  expect(await outcomeOf(definition, { runs: TWIN_RUNS, ...options })).toBe('ok: ')

describe('a sometimes', () => {
  const isDown = {
    properties: [sometimes('a server is down', (view) => view.nowMs > 1 && view.nodes.some(({ up }) => !up))],
  }

  test('that no run reaches gives no pass', async () => {
    expect(await outcomeOf(isDown)).toMatch(/^unknown: .*not reached in 20 runs: "a server is down"/)
  })

  test('that some run reaches does', () => expectPass({ ...isDown, faults: { kinds: ['kill'] } }))

  test('need not be reached when the user has chosen the faults', () => expectPass(isDown, { nemesis: [] }))
})

describe('a listed fault', () => {
  const faults = { kinds: ['bit-rot', 'kill'] }

  test('that never takes effect gives no pass, although another does', async () => {
    expect(await outcomeOf({ faults })).toMatch(/^unknown: .*never took effect in 20 runs: "bit-rot"\./)
    expect(await outcomeOf({}, { nemesis: faults.kinds })).toContain('never took effect in 20 runs: "bit-rot"')
  })

  test('that takes effect does', async () => {
    const onMessage = (state, ctx, from, message) => {
      ctx.disk.append('log', new Uint8Array(8))
      ctx.disk.sync()
      answer(state, ctx, from, message)
    }
    await expectPass({ faults, server: () => ({ start: () => ({}), onMessage }) })
  })

  test('is not one of the default fault model', () => expectPass({ faults: {}, evidence: 0.1 }))
})

describe('an eventually', () => {
  const withLease = (isRenewed, options = {}) => ({
    server: () => ({
      start: (ctx) => (ctx.setTimer('expire', 900), { hasLease: true }),
      onMessage: answer,
      onTimer: (state) => void (state.hasLease = isRenewed),
    }),
    properties: [eventually('lease', (view) => (view.node('n1').state.hasLease ? undefined : 'no lease'), options)],
  })

  test('that held only for a while fails', async () => {
    expect(await outcomeOf(withLease(false))).toBe('violated: no lease')
  })

  test('that holds at the end passes', () => expectPass(withLease(true)))

  test('needs only one moment with atEnd: false', () => expectPass(withLease(false, { atEnd: false })))
})

describe('what the seeds that encode messages notice after a fault', () => {
  const afterRestart = (reply, schema?) => ({
    faults: { kinds: ['kill'] },
    protocol: { ask: { transport: 'datagram', open: true }, answer: { transport: 'datagram', schema } },
    server: () => ({
      start(ctx) {
        const hasRestarted = ctx.disk.list().length > 0
        ctx.disk.append('started', new Uint8Array(1))
        return { hasRestarted }
      },
      onMessage: (state, ctx, from, ask) => (state.hasRestarted ? reply : answer)(state, ctx, from, ask),
    }),
  })
  const withNote = (_state, ctx, from, { id }) => ctx.send(from, { type: 'answer', id, note: 'restarted' })
  const fields = { type: z.literal('answer'), id: z.number() }

  test('a field that the schema strips fails', async () => {
    const outcome = await outcomeOf(afterRestart(withNote, z.object(fields)), { runs: 99 })
    expect(outcome).toMatch(/^violated: .*without its field "note"/)
  })

  test('a field that the schema has passes', () =>
    expectPass(afterRestart(withNote, z.object({ ...fields, note: z.string().optional() }))))

  test('a message that is changed after sending fails', async () => {
    const changing = (_state, ctx, from, { id }) => {
      const message = { type: 'answer', id, isSent: false }
      ctx.send(from, message)
      ctx.setTimer('mark', 0)
      _state.sent = message
    }
    const definition = afterRestart(changing)
    const server = () => ({ ...definition.server(), onTimer: (state) => void (state.sent.isSent = true) })
    expect(await outcomeOf({ ...definition, server }, { runs: 99 })).toMatch(/^violated: .*was changed after/)
  })
})

test('an introduction at an address that cannot be checked gives no pass', async () => {
  const server = () => ({ start: (ctx) => (ctx.introduce('c1', { host: 'c1', port: 1 }), {}), onMessage: answer })
  expect(await outcomeOf({ server })).toMatch(/^unknown: n1 introduces c1 at c1:1.*Give the node c1 its address/)
})

test.each([
  ['mailer', /^unknown: .*do not exist.*"mailer"/],
  ['n1', /^ok/],
])('a server also tells the node %s', async (name, outcome) => {
  const onMessage = (state, ctx, from, message) => {
    if (message.type !== 'ask') return
    ctx.send(name, { type: 'gossip' })
    answer(state, ctx, from, message)
  }
  const definition = { server: () => ({ start: () => ({}), onMessage }) }
  expect(await outcomeOf(definition)).toMatch(outcome)
  expect(await outcomeOf(definition, { runs: undefined, seed: 1 })).toMatch(outcome)
})

test.each([
  [1, /^unknown: 20 of 20 runs ended at a known failure/],
  [0.2, /^ok/],
])('a share of %s of the runs ends at a known failure', async (share, outcome) => {
  const server = ({ choose }) => ({
    start() {
      if (choose('tenth', [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]) < 10 * share) throw new Error('cannot start')
      return {}
    },
    onMessage: answer,
  })
  const defaults = { clients: 0, operations: 0, durationMs: 10_000 }
  expect(await outcomeOf({ server, defaults, known: ['cannot start'] })).toMatch(outcome)
})

test('a pass without a property says that only errors were checked', async () => {
  const textOf = async (properties) => sweepSummary(await sweep({ properties }), PLAIN)
  expect(await textOf([])).toContain('no node threw in 20 runs, and the scenario has no property')
  expect(await textOf([always('holds', () => undefined)])).toContain('every property held')
})
