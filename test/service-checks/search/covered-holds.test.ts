import { describe, expect, test } from 'vitest'
import type { Trial, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { CoveredHolds, holdsCoveredBy, type TimedStep } from '../../../service-checks/search/run/covered-holds.ts'
import type { Step } from '../../../service-checks/script/step.ts'

const LINKS = { first: { to: 'db' }, second: { to: 'db' }, cache: { to: 'cache' } }

/** A statement and, unless it waits, its response. */
function statement(on: keyof typeof LINKS, id: string, { effect = 'write', isolated = true, waits = false } = {}) {
  const link = LINKS[on]
  const request = { key: id, effect, isIsolated: () => isolated }
  const step = (kind: string) =>
    ({ id, kind, from: 'api', to: link.to, request, message: { link, calls: [request] } }) as unknown as Step
  return waits ? [step('request')] : [step('request'), step('response')]
}

const blocked = statement('second', 'lock', { waits: true })
const commit = statement('first', 'commit', { effect: 'commit', isolated: false })
const rest = [
  ...statement('first', 'insert'),
  ...statement('first', 'update'),
  ...commit,
  ...statement('first', 'read'),
]

/** The first call is held at an update. */
function covered(meanwhile: Step[], afterwards: Step[], pauseMs = 1) {
  const [held, response] = statement('first', 'update')
  const steps = [held!, ...meanwhile, response!, ...afterwards]
  const seen = steps.map((step, index): TimedStep => ({ step, atMs: index * pauseMs }))
  return holdsCoveredBy(seen, 0, 1 + meanwhile.length).map(({ step, occurrence }) => `${step} ${occurrence}`)
}

describe('a hold that makes the other call wait for a lock', () => {
  test('covers the rest of its transaction, and counts only its own steps', () => {
    expect(covered([...statement('second', 'insert'), ...blocked], rest)).toEqual(['insert 0', 'update 1', 'commit 0'])
  })

  test.for<[string, Step[]]>([
    ['has finished', statement('second', 'lock')],
    ['has sent nothing', []],
    ['has committed something', [...statement('second', 'insert', { effect: 'commit' }), ...blocked]],
    ['has used another server', [...statement('cache', 'get', { effect: 'read' }), ...blocked]],
    ['is queued on the same connection', statement('first', 'lock', { waits: true })],
    ['waits in a statement that may do anything', statement('second', 'call', { isolated: false, waits: true })],
    ['waits in two statements', [...blocked, ...blocked]],
  ])('covers nothing if that call %s', ([, meanwhile]) => {
    expect(covered(meanwhile, rest)).toEqual([])
  })

  test.for<[string, Step[], string[]]>([
    ['a statement that skips locked rows', statement('first', 'skip', { isolated: false }), ['skip 0']],
    ['a write outside a transaction', statement('first', 'write', { effect: 'commit' }), ['write 0']],
    ['a step on another connection', statement('cache', 'set'), []],
    ['the response to the waiting statement', statement('second', 'lock').slice(1), []],
  ])('covers nothing after %s', ([, steps, expected]) => {
    expect(covered(blocked, [...steps, ...rest])).toEqual(expected)
  })

  test('covers nothing after the first call has waited too', () => {
    expect(covered(blocked, rest, 1000)).toEqual([])
  })
})

test('only a race of the same calls on the same replicas is a repeat', () => {
  const target = { step: 'commit', occurrence: 0 }
  const race: Trial = { kind: 'race', operations: ['a', 'b'], target }
  const others: Trial[] = [
    { ...race, operations: ['b', 'a'] },
    { ...race, isSpread: true },
    { ...race, kind: 'lose' },
    { ...race, target: { ...target, occurrence: 1 } },
  ]
  const first = { trial: { ...race, target: { step: 'update', occurrence: 0 } }, covers: [target] }
  const results = [first, ...[race, ...others].map((trial) => ({ trial }))] as unknown as TrialResult[]
  expect(new CoveredHolds().withoutRepeats(results).map(({ trial }) => trial)).toEqual([first.trial, ...others])
})
