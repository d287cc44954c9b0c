import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import {
  type CheckResult,
  joinShards,
  type RouteCoverage,
  type RouteGap,
  unusedKnownOf,
  verdictOf,
} from '../../../service-checks/results/check-result.ts'
import type { Guess, GuessId } from '../../../service-checks/results/excuses.ts'
import type { OperationsResult, TrialCount } from '../../../service-checks/results/operation-results.ts'
import { checkAnnotations } from '../../../service-checks/reports/documents/check-documents.ts'
import { reportPage } from '../../../service-checks/reports/findings/page.ts'
import { checkReport } from '../../../service-checks/reports/findings/report.ts'
import { reportText } from '../../../service-checks/reports/findings/text.ts'
import { describeCheck } from '../../../service-checks/reports/operations/check-text.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { recordOf } from '../../../runner/project/check-records.ts'
import { checkResultOf } from '../../../service-checks/search/explain/route-results.ts'

const STALE: RouteGap = { reason: 'does not replay' }
const PAY = 'POST /orders/:id/pay'

function tried(operation: string, findings: string[] = []): TrialCount {
  return { operation, kind: 'kill', rival: undefined, trials: 2, findings, hasKnownFinding: false }
}

function guessOf(rule: GuessId): Guess {
  return { rule, operations: [PAY], trigger: 'race', path: 'orders', change: 'other' }
}

/** `POST /orders` and `POST /users` have passed. */
function resultOf(pay: Partial<RouteCoverage>, { trials = [], ...more }: Partial<OperationsResult> = {}): CheckResult {
  const passed = ['POST /orders', 'POST /users']
  const empty = { resetCosts: [], known: {}, repaired: [], omissions: [], remarks: [], unknown: [] }
  const counts = { missedSteps: 0, prunedTrials: 0, trials: [...passed.map((name) => tried(name)), ...trials] }
  return checkResultOf({
    unit: 'route',
    routes: [{ name: PAY, gaps: [], ...pay }, ...passed.map((name) => ({ name, gaps: [] }))],
    operations: { settleMs: 2000, ...empty, ...counts, ...more },
  })
}

test.each<[string, string, Partial<RouteCoverage>, Partial<OperationsResult>]>([
  ['passed', 'ok', {}, { trials: [tried(PAY)] }],
  ['has findings', 'violated', { gaps: [STALE] }, { trials: [tried(PAY, [`lost: ${PAY}`])] }],
  ['partly checked', 'unknown', { gaps: [STALE] }, { trials: [tried(PAY)] }],
  ['partly checked', 'unknown', {}, { trials: [tried(PAY)], unknown: [{ kind: 'unconfirmed', id: `lost: ${PAY}` }] }],
  ['partly checked', 'ok', { gaps: [{ reason: 'fails alone' }] }, { trials: [tried(PAY)] }],
  ['not checked', 'unknown', { gaps: [{ reason: 'fails alone' }] }, {}],
  ['not checked', 'unknown', { gaps: [{ reason: 'not finished' }] }, {}],
  ['not checked', 'unknown', { gaps: [STALE] }, {}],
  ['not checked', 'unknown', { gaps: [{ reason: 'never succeeded' }] }, {}],
  ['not checked', 'unknown', { gaps: [{ reason: 'no effect' }] }, {}],
  ['not checked', 'ok', { gaps: [{ reason: 'no change' }] }, {}],
  ['partly checked', 'unknown', { gaps: [{ reason: 'steps missed' }] }, { trials: [tried(PAY)] }],
  ['passed', 'unknown', {}, { trials: [tried(PAY)], guesses: [guessOf('list order')] }],
  ['passed', 'ok', {}, { trials: [tried(PAY)], guesses: [guessOf('idempotency key')] }],
  ['excluded', 'ok', { gaps: [STALE], isExcluded: true }, {}],
])('the status "%s" and the verdict %s follow from %j', (status, verdict, route, operations) => {
  const result = resultOf(route, operations)
  expect([result.routes[0]!.status, verdictOf(result)]).toEqual([status, verdict])
})

describe('an accepted finding that did not occur', () => {
  const ofOrders = 'race: POST /orders || background in orders.total, stock'
  const ofPair = `race: POST /orders || ${PAY} in orders.total`
  const ofPay = [`half done: ${PAY} (kill) in orders`, `crash: api during ${PAY} (boom)`, 'crash: api at app.js:3']
  const entries = [ofOrders, ofPair, ...ofPay]
  const known = Object.fromEntries([...entries, 'lost: POST /orders/:id/unseen'].map((entry) => [entry, 0]))

  test('is unused if its routes were checked', () => {
    expect(unusedKnownOf(resultOf({}, { known }))).toEqual(entries)
  })

  test.each([{ gaps: [STALE] }, { isExcluded: true }])('is kept for a route with %j', (route) => {
    expect(unusedKnownOf(resultOf(route, { known }))).toEqual([ofOrders])
  })

  test('is kept for a pair that was not raced', () => {
    const result = resultOf(
      { gaps: [{ reason: 'fails alone', rival: 'POST /orders' }] },
      { known, trials: [tried(PAY)] },
    )
    expect(unusedKnownOf(result)).toEqual([ofOrders, ...ofPay])
  })
})

test.each([[[]], [['lost: POST /users']]])('every output names an unchecked route, with the findings %j', (ids) => {
  const report = checkReport('shop', resultOf({ gaps: [STALE] }, { trials: [tried('POST /users', ids)] }), [])
  const record = recordOf({ definedIn: fileURLToPath(import.meta.url) }, report)
  expect(record.routes![0]).toMatchObject({ name: PAY, status: 'not checked' })
  for (const output of [reportText(report, PLAIN), reportPage(report), checkAnnotations([record]).join()])
    expect(output).toContain(`${PAY} could not be checked`)
})

test('routes that one timer leaves in doubt share a sentence, which names the way out', () => {
  const names = ['POST /orders', 'POST /users']
  const routes = names.map((name) => {
    const obstacle = { kind: 'timer', subject: 'jobs.js:3', finding: `half done: ${name}` } as const
    return { name, gaps: [{ reason: 'unsupported', obstacle } as const] }
  })
  const { problems } = describeCheck(checkResultOf({ unit: 'route', routes, operations: resultOf({}).operations }))
  expect(problems).toEqual([
    expect.stringMatching(
      /^POST \/orders, POST \/users could not be checked in full, because a timer .*"timersRepair"/,
    ),
  ])
})

test('a gap in one shard is a gap of the whole check', () => {
  const joined = joinShards(resultOf({}, { trials: [tried(PAY)] }), resultOf({ gaps: [{ reason: 'not finished' }] }))
  expect([joined.routes[0]!.status, joined.routes[1]!.trials, verdictOf(joined)]).toEqual([
    'partly checked',
    4,
    'unknown',
  ])
})
