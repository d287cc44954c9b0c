import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { canonical } from '../../checks/plain.ts'
import { runPage } from '../../commands/report/page.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { Digester } from '../../reports/run-page/digest.ts'
import { dice } from '../explore/support/dice.ts'

test('digests are equal exactly for equal values, whatever the version before', () => {
  const { value } = fc.letrec((tie) => {
    const key = fc.constantFrom('a', 'b', 'c')
    const list = fc.array(tie('value'), { maxLength: 3 })
    const entries = fc.array(fc.tuple(key, tie('value')), { maxLength: 3 })
    const collections = [
      list,
      fc.array(key).map((keys) => new Set(keys)),
      entries.map((all) => new Map(all)),
      entries.map(Object.fromEntries),
    ]
    return { value: fc.oneof({ maxDepth: 2 }, fc.constantFrom(0, 1, '1', null), ...collections) }
  })
  const digester = new Digester()
  const property = fc.property(value, value, (before, after) => {
    const previous = digester.of(before, undefined)
    const { a, b, itemCount } = digester.of(after, previous)
    expect(digester.of(after, undefined)).toMatchObject({ a, b, itemCount })
    expect(a === previous.a && b === previous.b).toBe(canonical(before) === canonical(after))
  })
  fc.assert(property, { numRuns: 1000 })
})

test.skipIf(process.stderr.isTTY)('a log is told that the report of a long run is being written', () => {
  const scenario = dice(1, 1)
  const plan = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
  const result = executeRun(scenario, plan, { trace: true })
  const played = { scenario, plan, wire: false }
  const run = { scenario: 'dice', seed: 1, token: '', result, trace: result.trace!, played, story: undefined }
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  runPage(run)
  expect(write).not.toHaveBeenCalled()
  runPage({ ...run, result: { ...result, events: 60_000 } })
  expect(String(write.mock.calls[0]?.[0])).toContain('writing the HTML report of 60,000 events')
})
