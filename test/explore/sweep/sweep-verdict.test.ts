import { expect, test } from 'vitest'
import { uniqueIds } from '../../../checks/judges/unique-ids.ts'
import { linearizable } from '../../../checks/linearizability/linearizable.ts'
import type { Model } from '../../../checks/model.ts'
import { always } from '../../../checks/property.ts'
import type { Verdict } from '../../../checks/verdict.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { SweepMerge, sweepSeeds, type SweepTotals } from '../../../explore/sweep/sweep.ts'
import { failureEntry } from '../../../reports/documents/json.ts'
import { violationMarker, violationTitle } from '../../../reports/text/violation-words.ts'
import { echo } from '../../runner/vitest/echo.ts'

function sweep(scenario: Scenario): SweepTotals {
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults, nemesis: [] }, 7, 3))
  return merge.totals()
}

const returning = (verdict: object): Scenario =>
  echo({ properties: [{ kind: 'history', name: 'p', check: () => verdict as Verdict }] })

test.each([
  ...['action', 'type', 'op', 'operation', 'cmd'].map((field) => ({
    form: field,
    inputOf: (type: string) => ({ [field]: type }),
  })),
  { form: 'tuple', inputOf: (type: string) => [type, 1] },
])('a sweep is unknown if one type of operation never succeeds ($form)', ({ inputOf }) => {
  const scenario = echo({
    defaults: { clients: 1 },
    operation: (_random, index) => inputOf(index === 9 ? 'poll' : 'send'),
    server: () => ({
      start: () => ({}),
      onMessage: (_state, ctx, from, { id }) => {
        if (id !== 9) ctx.send(from, { type: 'said', id, restarted: false })
      },
    }),
  })
  expect(sweep(scenario).reason).toMatch(/no "poll" operation succeeded in 3 attempts.*seed 0x7/)
  expect(sweep({ ...scenario, evidence: 0 }).verdict).toBe('ok')
})

test.each([
  [1, { verdict: 'ok', warnings: [expect.stringContaining('no "remove" operation succeeded')] }],
  [10, { verdict: 'unknown' }],
])(
  'an operation type that always fails gives a warning if rare and an unknown verdict if not (%i of 60)',
  (count, expected) => {
    const scenario = echo({
      defaults: { clients: 1 },
      operation: (_random, index) => ({ action: index < count ? 'remove' : 'get' }),
      client: ({ operations }) => ({
        start: ({ history }) => {
          for (const { id, input } of operations) {
            history.invoke(id, input)
            if (id < count) history.fail(id, 'still alive')
            else history.ok(id, null)
          }
          return {}
        },
        onMessage: () => {},
      }),
    })
    expect(sweep(scenario)).toMatchObject(expected)
  },
)

test('a sweep is unknown if its final operation never starts', () => {
  const scenario = echo()
  const workload: Scenario['workload'] = (...given) => [
    ...scenario.workload(...given),
    { atMs: 9000, input: { action: 'audit' } },
  ]
  expect(sweep({ ...scenario, workload }).reason).toContain('before any "audit" operation could start (seed 0x7)')
})

test('a sweep is unknown if a checker ignores all of its operations', () => {
  expect(sweep(echo({ properties: [uniqueIds()] })).reason).toContain('"unique-ids" found no operation to check')
})

test('an undecided checker is reported with a seed', () => {
  expect(sweep(returning({ verdict: 'unknown', reason: 'too hard' })).reason).toBe('too hard (seed 0x7)')
})

test.each([{ verdict: 'failed' }, { verdict: 'violated', violations: [] }, { verdict: 'unknown' }])(
  'the malformed verdict %j is not a pass',
  (verdict) => {
    expect(() => sweep(returning(verdict))).toThrow('invalid verdict')
  },
)

test('a model without describe still explains its violation', () => {
  const model = { name: 'strict', init: () => 0, step: () => undefined } as unknown as Model
  const [failure] = sweep(echo({ properties: [linearizable(model)] })).failures
  expect(failure?.violation.because.join()).toMatch(/say.* -> false/)
})

test('marking a property as an implementation rule labels its violations without changing their fingerprint', () => {
  const [plain, rule] = [false, true].map(
    (implementationRule) =>
      sweep(echo({ properties: [always('p', () => 'n1 and n2 lead', undefined, { implementationRule })] }))
        .failures[0]!,
  )
  expect(rule!.fingerprint).toBe(plain!.fingerprint)
  expect(violationTitle(plain!.violation)).toBe('p: n1 and n2 lead')
  expect(violationTitle(rule!.violation)).toBe('p [implementation rule]: n1 and n2 lead')
  expect(violationMarker(rule!.violation)).toBe('p')
  expect(
    failureEntry({ ...rule!, scenario: 'echo', run: 1, settings: echo().defaults, token: '' }).implementationRule,
  ).toBe(true)
})
