import { expect, test } from 'vitest'
import { remark } from '../../../checks/remarks.ts'
import type { OperationFinding } from '../../../service-checks/results/operation-results.ts'
import { checkAnnotations } from '../../../service-checks/reports/documents/check-documents.ts'
import { checksJunitDocument } from '../../../service-checks/reports/documents/check-documents.ts'
import { sarifDocument } from '../../../service-checks/reports/documents/sarif.ts'
import { reportPage } from '../../../service-checks/reports/findings/page.ts'
import { checkReport, failureOfFinding } from '../../../service-checks/reports/findings/report.ts'
import { reportText } from '../../../service-checks/reports/findings/text.ts'
import { withSuiteOutcome } from '../../../service-checks/reports/suite/report.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { recordOf } from '../../../runner/project/check-records.ts'
import { mergeResults } from '../../../service-checks/journeys/check/tally.ts'
import { checkResultOf } from '../../../service-checks/search/explain/route-results.ts'

const ID = 'race: pay || pay'
const CALL = { operation: 'pay', response: '200' }
const ERROR: OperationFinding = {
  id: ID,
  check: 'race',
  symptom: { kind: 'no serial order' },
  trial: {
    kind: 'race',
    operations: ['pay', 'pay'],
    step: undefined,
    isOnTwoReplicas: false,
    calls: [CALL, CALL],
    edits: {},
  },
  serialCalls: [CALL, CALL],
  differences: [
    { table: 'cards', column: 'updated_at', now: '"<time>"', serial: '"<time +9s>"', isCall: false },
    { table: 'cards', column: 'balance', now: '30', serial: '10', isCall: false },
  ],
  remains: undefined,
  retry: undefined,
  related: { trials: 1, ids: [ID], paths: [], operations: ['pay'] },
  damage: 'data',
  severity: 'error',
  hints: [{ option: 'failureStates', path: 'cards.state', value: "can't" }],
  isPossiblyHarmless: false,
  known: [ID],
}
const WARNING: OperationFinding = {
  ...ERROR,
  severity: 'warning',
  warningReasons: [{ kind: 'server error' }],
  failsCheck: false,
}

function reportOf(...findings: OperationFinding[]) {
  const trials = [
    { operation: 'pay', rival: 'pay', kind: 'race', trials: 2, findings: [ID], hasKnownFinding: false },
  ] as const
  const routes = ['<b>', 'pay'].map((name) => ({ name, gaps: [] }))
  const result = checkResultOf({ unit: 'route', routes, operations: { ...mergeResults(0, [], []), trials } })
  return checkReport(
    'shop',
    result,
    findings.map((finding) => failureOfFinding(finding, 'npx again')),
  )
}

const exported = (...findings: OperationFinding[]) => [
  recordOf({ definedIn: import.meta.filename }, reportOf(...findings)),
]

test('a warning that passes has two lines, and is no failure in any export', () => {
  expect(reportText(reportOf(WARNING), PLAIN)).toMatch(/^PASS .*\n\n1\. race.*\n +Warning: .*\n\n ! pay .*warning #1\n/)
  expect(checksJunitDocument(exported(WARNING))).not.toContain('<failure')
  expect(checkAnnotations(exported(WARNING, ERROR)).map((line) => line.split(' ')[0])).toEqual(['::error', '::warning'])
})

test('a warning is explained on request, or if only warnings fail the check', () => {
  expect(reportText(reportOf(WARNING), PLAIN, { isVerbose: true })).toContain('Replay: npx again')
  expect(reportText(reportOf({ ...WARNING, failsCheck: true }), PLAIN)).toMatch(/^FAIL[^]*Replay[^]*failOn: 'warning'/)
})

test('an error leads with its data, not with a time', () => {
  expect(reportText(reportOf(ERROR), PLAIN)).toMatch(/Expected: cards.balance = 10\n.*\n +Received: cards.balance = 30/)
})

test('the offers of petrel test are JSON', () => {
  const offers = reportText({ ...reportOf(ERROR), optionSyntax: 'json' }, PLAIN).match(
    /"(?:failureStates|known)": .*/g,
  )!
  expect(JSON.parse(`{${offers.join()}}`)).toEqual({ failureStates: { 'cards.state': "can't" }, known: [ID] })
})

test('a terminal without UTF-8 gets no escapes for the omissions in an id', () => {
  expect(reportText(reportOf({ ...ERROR, id: 'crash: api: select ·' }), PLAIN)).toContain('1. crash: api: select ...\n')
})

test('the page opens on the routes, worst first', () => {
  expect(reportPage(reportOf(ERROR))).toMatch(
    /id="routes"[^]*>pay<[^]*href="#finding-1"[^]*&(?:lt|#60);b[^]*id="finding-1"/,
  )
})

test('SARIF gives two findings with one id their own levels, and the fingerprints that GitHub reads', () => {
  const [{ results }] = JSON.parse(JSON.stringify(sarifDocument(exported(WARNING, ERROR), '1'))).runs
  expect(results).toMatchObject([
    { level: 'error', partialFingerprints: { primaryLocationLineHash: expect.stringMatching(/^[\da-f]{16}:1$/) } },
    { level: 'warning', partialFingerprints: { primaryLocationLineHash: expect.stringMatching(/:2$/) } },
  ])
})

test('a pass names what it has not compared, and what its engine leaves out', () => {
  const omissions = [{ kind: 'memory', service: 'api' }] as const
  const result = checkResultOf({ unit: 'operation', routes: [], operations: { ...mergeResults(0, [], []), omissions } })
  const report = { ...checkReport('shop', result, []), notices: [remark('stated limit', 'No deadlocks.')] }
  expect(reportText(report, PLAIN)).toMatch(/^PASS.*No deadlocks.*the memory and the files of api/s)
})

test('SARIF calls a run with an unchecked route successful, and keeps the notification', () => {
  const checks = exported(ERROR).map((check) => ({ ...check, problems: ['POST /exports could not be checked'] }))
  const invocations = [{ executionSuccessful: true, toolExecutionNotifications: [{ level: 'error' }] }]
  expect(sarifDocument(checks, '1')).toMatchObject({ runs: [{ invocations, results: [{ level: 'error' }] }] })
})

test('the report of a suite lists its errors, races first, and explains three', () => {
  const afterFault = (check: 'lost' | 'half done', route: string): OperationFinding => ({
    ...ERROR,
    id: `${check}: ${route}`,
    check,
    symptom: { kind: check },
    trial: { ...ERROR.trial, kind: 'lose', operations: [route] },
    remains: ['cards'],
  })
  const ofDroppedIndex = { ...ERROR, id: 'race: a || a', droppedIndexes: [{ table: 'cards', columns: ['code'] }] }
  const findings = [ofDroppedIndex, afterFault('half done', 'b'), afterFault('lost', 'c'), ERROR]
  const report = withSuiteOutcome(reportOf(...findings), { status: 'passed', exitCode: 0, runs: 1, requests: 1 }, [])
  const text = reportText(report, PLAIN)
  expect(text).toMatch(/^FAIL.*\n\n #1 race: pay .*\n #2 lost: c .*\n #3 half done: b .*\n #4 race: a .*\n The first 3/)
  expect(text.match(/^\d\. /gm)).toHaveLength(3)
  expect(reportText(report, PLAIN, { isVerbose: true }).match(/^\d\. /gm)).toHaveLength(4)
  expect(reportPage(report)).toContain('id="finding-4"')
})
