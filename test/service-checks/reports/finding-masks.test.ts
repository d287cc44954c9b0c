import { expect, test } from 'vitest'
import { withoutCredentials } from '../../../service-checks/reports/operations/differences.ts'

test('a stored hash does not get the mask of a password that was masked earlier', () => {
  const finding = {
    trial: { requests: ['POST /resets {"password":"[secret-1]"}'], calls: [] },
    differences: [{ table: 'db/users', column: 'password_hash', now: '"b71f0c9d2e6a48f3a5d1"' }],
    related: {},
    known: [],
    hints: [],
  }
  expect(withoutCredentials(finding as never).differences[0]!.now).toBe('"[secret-2]"')
})
