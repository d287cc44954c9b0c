import { expect, test } from 'vitest'
import { z } from 'zod'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import { replicated } from '../../../nodes/replicated/replicated.ts'
import { defineSystem } from '../../../nodes/system/define-system.ts'
import { route } from '../../../nodes/system/http/route.ts'

type Counts = Map<string, { count: number }>

function violationsOf(change: (counts: Counts) => unknown): string {
  const counter = replicated({
    command: z.literal('add'),
    answer: z.null(),
    empty: (): Counts => new Map([['a', { count: 0 }]]),
    apply: (counts) => {
      change(counts)
      return null
    },
  })
  const role = counter.role({ count: 3, routes: [route('POST /', {}, () => 'add')] })
  const scenario = defineScenario({
    name: 'counter',
    about: 'A counter',
    system: defineSystem({ name: 'counter', roles: { role } }),
    defaults: { operations: 10, durationMs: 4_000 },
    operation: () => ({ method: 'POST', path: '/' }),
    properties: [],
  })
  const { violations } = executeRun(scenario, planRun(scenario, 1, scenario.defaults, { nemesis: [] }))
  return violations.map(({ property, summary }) => `${property}: ${summary}`).join()
}

test('replicas agree if apply replaces a value', () => {
  expect(violationsOf((counts) => counts.set('a', { count: counts.get('a')!.count + 1 }))).toBe('')
})

test('an apply that mutates a value fails', () => {
  expect(violationsOf((counts) => counts.get('a')!.count++)).toMatch(/^replicas agree: apply has mutated/)
})

test('an apply that depends on more than its arguments fails', () => {
  let calls = 0
  expect(violationsOf((counts) => counts.set('a', { count: calls++ }))).toMatch(/^replicas agree: .* differs/)
})
