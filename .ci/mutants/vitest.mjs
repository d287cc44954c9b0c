// Runs the tests of a bundle at once, and stops at the first failure. Starting vitest would take longer than they do.
import { JestAsymmetricMatchers, JestChaiExpect, JestExtend } from '@vitest/expect'
import * as chai from 'chai'

for (const plugin of [JestExtend, JestChaiExpect, JestAsymmetricMatchers]) chai.use(plugin)

export const { expect } = chai
export const test = (_name, body) => body()
test.each = (rows) => (_name, body) => rows.forEach((row) => (Array.isArray(row) ? body(...row) : body(row)))
export const describe = test
