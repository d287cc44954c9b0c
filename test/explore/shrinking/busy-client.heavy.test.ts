import { expect, test } from 'vitest'
import { inHistory } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { shrinkFailure } from '../../../explore/shrinking/shrink.ts'
import { echo } from '../../runner/vitest/echo.ts'

test('shrinking removes operations that only decide when a busy client starts the failing one', () => {
  const plain = echo({ defaults: { clients: 1, operations: 12 } })
  const drawn = planRun(plain, 1, plain.defaults, { nemesis: [] })
  const plan = { ...drawn, operations: drawn.operations.map((operation) => ({ ...operation, atMs: 0 })) }
  const last = executeRun(plain, plan).history.at(-1)!
  const property = inHistory('timing', (history) =>
    history.some(({ id, invokedAtMs }) => id === last.id && invokedAtMs === last.invokedAtMs)
      ? { summary: 'it started at the wrong instant', operations: [last.id] }
      : undefined,
  )
  const scenario = { ...plain, properties: () => [property] }
  const fingerprint = fingerprintOf(scenario.name, executeRun(scenario, plan).violations[0]!)
  expect(shrinkFailure(scenario, plan, fingerprint).plan.operations).toHaveLength(1)
})
