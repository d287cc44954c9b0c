import { expect, test } from 'vitest'
import { paxos } from '../../support/gallery.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { periodicEvents } from '../../../reports/trace/periodic.ts'
import { sliceOf } from '../../../reports/trace/slice.ts'
import { spaceTimeDiagram } from '../../../reports/trace/space-time.ts'
import type { TraceEvent } from '../../../sim/events/trace.ts'

/** A whole run, in which the messages of nine other slots compete for the rows. */
function firstFailure(): RunResult {
  for (let seed = 1; seed <= 1000; seed++) {
    const plan = planRun(paxos, seed, { ...paxos.defaults, bug: 'flaw' }, { strategy: 'messages' })
    if (executeRun(paxos, plan).verdict === 'violated') return executeRun(paxos, plan, { trace: true })
  }
  throw new Error('the flaw was not found')
}

const result = firstFailure()
const [trace, violation] = [result.trace!, result.violations[0]!]
const fieldsOf = ({ body }: TraceEvent) => (body ?? {}) as { slot?: number; ballot: number }
const named = trace.events.find(({ operation }) => violation.operations.includes(operation!))
const { slot } = fieldsOf(named!)
const accepts = trace.events.filter((event) => event.label === 'accept' && event.wrote && fieldsOf(event).slot === slot)

test('the trace shows an acceptor writing a ballot and then an older one', () => {
  const [newer, older] = accepts.flatMap((one, index) => {
    const next = accepts.slice(index + 1).find(({ node }) => node === one.node)
    return next !== undefined && fieldsOf(next).ballot < fieldsOf(one).ballot ? [one, next] : []
  })
  const text = spaceTimeDiagram(trace, sliceOf(trace, violation), violation, PLAIN).join('\n')
  for (const event of [newer!, older!])
    expect(text).toMatch(new RegExp(`accept #${event.number} [^#]*writes[^#]*ballot=${fieldsOf(event).ballot}\\b`))
})

test('the trace leaves out the messages of other slots', () => {
  const shown = sliceOf(trace, violation).rows.flatMap(({ events }) => events)
  expect(new Set(shown.flatMap((event) => fieldsOf(event).slot ?? []))).toEqual(new Set([slot]))
})

test('writes are not periodic, however steady the workload', () => {
  expect([...periodicEvents(trace.events)].filter(({ wrote }) => wrote)).toEqual([])
})

test('a slice says how many dependencies did not fit', () => {
  expect(sliceOf(trace, violation, 10).omitted).toBeGreaterThan(10)
  expect(sliceOf(trace, violation, 1000).omitted).toBeUndefined()
})
