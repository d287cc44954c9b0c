import { expect, test } from 'vitest'
import type { Attempt } from '../../../service-checks/in-suite/check/attempt.ts'
import type { Goal } from '../../../service-checks/in-suite/check/goals.ts'
import { Ledger } from '../../../service-checks/in-suite/check/ledger.ts'
import type { Sendable } from '../../../service-checks/in-suite/trials/calls.ts'

test.each<[string, Attempt, string[]]>([
  ['did not apply lists no route', { status: 'not applicable' }, []],
  ['met an obstacle lists its route', { status: 'obstructed', obstacle: { kind: 'busy' } }, ['POST /run']],
])('a guess that %s', (_name, attempt, expected) => {
  const ledger = new Ledger({})
  const request = { original: { route: 'POST /run' } } as Sendable
  const goal: Goal = { key: 'refusal', requests: [request], states: [], isGuess: true }
  ledger.record(goal, attempt)
  expect(ledger.summarize().routes.map(({ name }) => name)).toEqual(expected)
})
