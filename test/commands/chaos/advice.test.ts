import { expect, test } from 'vitest'
import { adviceFor } from '../../../commands/chaos/chaos-report.ts'

test.each([
  ['many clients whose operations time out', { ok: 24, fail: 0, info: 216 }, 30, '--clients 3 as in simulation'],
  ['as many clients as in simulation', { ok: 24, fail: 0, info: 216 }, 3, 'increase --duration'],
  ['too few operations, which succeed', { ok: 24, fail: 0, info: 2 }, 30, 'increase --duration'],
  ['rejected operations', { ok: 24, fail: 200, info: 2 }, 30, 'were rejected'],
])('the advice for %s', (_, operations, clients, advice) => {
  expect(adviceFor([{ operations }], clients, 3)).toContain(advice)
})
