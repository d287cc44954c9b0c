import { expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunResult } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Body } from '../../nodes/maelstrom/messages.ts'
import { type MaelstromSettings, maelstromWith, type WorkloadName } from '../../scenarios/maelstrom/maelstrom.ts'

type Respond = (request: Body, nowMs: number, stored: Body[]) => object | false

/** One node that remembers its requests and sends whatever `respond` returns. */
function scenarioOf(workload: WorkloadName, respond: Respond, settings: Partial<MaelstromSettings> = {}) {
  return maelstromWith({
    name: workload,
    workload,
    defaults: { nodes: 1, operations: 40, ...settings },
    node: () => ({
      start: (ctx) => {
        ctx.send('c0', { type: 'init_ok' })
        return []
      },
      onMessage: (stored, ctx, from, request) => {
        const body = respond(request, ctx.now, stored)
        stored.push(request)
        if (body !== false) ctx.send(from, { type: `${request.type}_ok`, in_reply_to: request.msg_id, ...body })
      },
    }),
  })
}

function run(...given: Parameters<typeof scenarioOf>): RunResult {
  const scenario = scenarioOf(...given)
  return executeRun(scenario, planRun(scenario, 1, scenario.defaults, { nemesis: [] }))
}

const shapes = ({ violations }: RunResult): readonly string[] => violations.map(({ shape }) => shape)
const REFUSED = { type: 'error', code: 11 }

const counter: Respond = ({ type }, _nowMs, stored) =>
  type === 'add' ? {} : { value: stored.reduce((sum, { delta = 0 }) => sum + Number(delta), 0) }

const log: Respond = ({ type, key, offsets }, _nowMs, stored) => {
  const of = (name: unknown) => stored.filter((one) => one['key'] === name).map(({ msg }, offset) => [offset, msg])
  if (type === 'send') return { offset: of(key).length }
  if (type !== 'poll') return type === 'commit_offsets' ? {} : { offsets: {} }
  return { msgs: Object.fromEntries(Object.entries(offsets!).map(([name, at]) => [name, of(name).slice(at, at + 2)])) }
}

/** Replaces the responses to one type of request until some time. */
function except(respond: Respond, type: string, response: object | false, untilMs = Infinity): Respond {
  return (request, nowMs, stored) =>
    request.type === type && nowMs < untilMs ? response : respond(request, nowMs, stored)
}

test('a final read is retried, and must succeed', () => {
  expect(run('g-counter', except(counter, 'read', REFUSED, 35_000)).verdict).toBe('ok')
  expect(shapes(run('g-counter', except(counter, 'read', false)))).toEqual(['a final read failed'])
})

test('nodes get 10 s to converge, even after a short workload', () => {
  const staleUntil = (ms: number) => run('g-counter', except(counter, 'read', { value: 0 }, ms), { durationMs: 2000 })
  expect(staleUntil(10_900).verdict).toBe('ok')
  expect(shapes(staleUntil(11_100))).toEqual(['count too low'])
})

test('the final read of a log waits for stale polls, and accepts null as an empty array', () => {
  expect(run('kafka', except(log, 'poll', { msgs: { 0: null, 1: [] } }, 36_000)).verdict).toBe('ok')
})

test.each<[string, Respond]>([
  ['a final read failed', except(log, 'poll', REFUSED)],
  ['a message was lost', except(log, 'poll', { msgs: {} })],
  ['a message that was not sent', except(log, 'send', REFUSED, 5000)],
  ['a commit that nobody made', except(log, 'list_committed_offsets', { offsets: { 0: 99 } })],
  ['sends go back', (request, ms, stored) => except(log, 'send', { offset: 999 - stored.length })(request, ms, stored)],
])('the log checker reports "%s"', (shape, respond) => {
  expect(shapes(run('kafka', respond, { rate: 20 }))).toContain(shape)
})

test.each([
  [{}, 'the field "value" is missing'],
  [{ value: '1' }, 'the field "value" must be an integer'],
  [{ value: 1, node: 'n0' }, 'does not allow the field "node"'],
  [{ value: 1, msg_id: null }, '"msg_id" must be an integer'],
])('the response %j is reported as malformed', (response, message) => {
  expect(run('g-counter', except(counter, 'read', response)).violations[0]?.summary).toContain(message)
})

test('availability is the fraction of requests that succeed', () => {
  const threeOfFour: Respond = (_request, _nowMs, { length: id }) => (id % 4 === 0 ? REFUSED : { id })
  const needing = (availability: number) => run('unique-ids', threeOfFour, { availability })
  expect(needing(0.75)).toMatchObject({ verdict: 'ok', metrics: { 'ok-fraction': 0.75 } })
  expect(needing(0.76).violations).toMatchObject([{ property: 'ok-fraction', wholeRun: true }])
  expect(needing(1).violations[0]?.summary).toBe('10 of 40 requests did not succeed')
})

test('a test with a rate stops at its time limit, and does not pass if nothing succeeded', () => {
  const result = run('unique-ids', () => false, { rate: 10, timeLimitMs: 12_000 })
  expect(shapes(result)).toEqual(['never succeeded'])
  expect(result.metrics).toMatchObject({ 'operations-not-started': 117 })
  expect(run('unique-ids', () => false, { rate: 0 }).verdict).toBe('unknown')
})

test('a value that is missing when a run is cut short is not reported as lost', () => {
  const scenario = scenarioOf('g-set', ({ type }) => (type === 'add' ? {} : { value: null }))
  const plan = planRun(scenario, 1, scenario.defaults)
  expect(shapes(executeRun(scenario, plan))).toContain('lost value')
  expect(executeRun(scenario, { ...plan, endMs: 10_000 }).verdict).toBe('unknown')
})

test('every planned partition separates some nodes', () => {
  for (let nodes = 1; nodes <= 7; nodes++) {
    const scenario = scenarioOf('echo', () => false, { nodes, partitionIntervalMs: 500 })
    const partitions = planRun(scenario, nodes, scenario.defaults).faults.filter((fault) => fault.kind === 'partition')
    expect(partitions.length > 0).toBe(nodes > 1)
    for (const { groups } of partitions) {
      const all = groups.flat()
      expect(all.some((a) => all.some((b) => !groups.some((one) => one.includes(a) && one.includes(b))))).toBe(true)
    }
  }
})
