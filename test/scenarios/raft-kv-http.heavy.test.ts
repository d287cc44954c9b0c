import { expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunResult } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { defineRaftKv } from '../../nodes/raft-kv/definition.ts'
import type { HttpResponse } from '../../nodes/system/http/messages.ts'
import type { Http } from '../../nodes/system/http/routes-part.ts'
import type { NodeSetup, Role } from '../../nodes/system/system.ts'
import { raftKvHttp, raftKvHttpScenario } from '../../scenarios/raft-kv-http.ts'
import { sized } from '../support/extended.ts'

const run = (scenario: Scenario, seed: number): RunResult =>
  executeRun(scenario, planRun(scenario, seed, scenario.defaults))

/** The scenario of a `raft-kv` with a mistake in its HTTP API. */
function withMistake(change: (http: Http) => Partial<Http>): Scenario {
  const system = defineRaftKv()
  const server: Role = Object.values(system.roles)[0]
  const http = (setup: NodeSetup): Http => {
    const correct = (server.http as (setup: NodeSetup) => Http)(setup)
    return { ...correct, ...change(correct) }
  }
  return raftKvHttpScenario({ ...system, roles: { server: { ...server, http } } })
}

function withStatus(correct: number, wrong: number): Scenario {
  const replace = (given: HttpResponse): HttpResponse =>
    given.status === correct ? { ...given, status: wrong } : given
  return withMistake(({ response }) => ({ response: (reply, question) => replace(response(reply, question)) }))
}

function firstViolation(scenario: Scenario): string | undefined {
  for (let seed = 1; seed <= 100; seed++) {
    const [violation] = run(scenario, seed).violations
    if (violation !== undefined) return violation.property
  }
  return undefined
}

test('raft-kv passes through its routes, which give each of their answers and refuse odd requests', () => {
  const results = Array.from({ length: sized(4, 50) }, (_, index) => run(raftKvHttp, index + 1))
  expect(results.flatMap(({ violations }) => violations)).toEqual([])
  const operations = results.flatMap(({ history }) => history)
  const statuses = operations.map(({ output, reason }) => (output as HttpResponse)?.status ?? parseInt(reason!))
  expect(statuses).toEqual(expect.arrayContaining([200, 400, 404, 409]))
})

test('a compare-and-set that fails with status 200 is found', () => {
  expect(firstViolation(withStatus(409, 200))).toBe('each status fits the value that was found')
})

test('an unknown outcome that is reported as 503 is found', () => {
  expect(firstViolation(withStatus(504, 503))).toMatch(/^linearizable/)
})

test('a route that reads instead of deleting is found', () => {
  const scenario = withMistake(({ request }) => ({
    request: ({ id, question: { command } }) =>
      request({ id, question: { command: command.action === 'delete' ? { ...command, action: 'get' } : command } }),
  }))
  expect(firstViolation(scenario)).toMatch(/^linearizable/)
})

test('a store at its quota answers 507, and those writes have no effect', () => {
  // The quota of such a heap is 100 bytes.
  const system = defineRaftKv()
  const server: Role = Object.values(system.roles)[0]
  const machine = (setup: NodeSetup) => server.machine({ ...setup, plan: { ...setup.plan, heapBytes: 1_600 } })
  const scenario = raftKvHttpScenario({ ...system, roles: { server: { ...server, machine } } })
  const { violations, history } = executeRun(scenario, planRun(scenario, 1, scenario.defaults, { nemesis: [] }))
  expect(violations).toEqual([])
  expect(history.filter(({ outcome, reason }) => outcome === 'fail' && reason?.startsWith('507 '))).not.toEqual([])
})
