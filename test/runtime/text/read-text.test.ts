import { join } from 'node:path'
import { expect, test } from 'vitest'
import { isNestedTooDeep, MOST_NESTING, readText } from '../../../runtime/text/read-text.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test('reads a file at the size limit, and rejects one that is a byte larger', () => {
  const path = join(temporaryFolder({ file: 'größer' }), 'file')
  expect(readText(path, 8)).toBe('größer')
  expect(() => readText(path, 7)).toThrow(/is longer than .* MiB, the limit for this kind of file/)
})

test('nesting depth counts arrays and objects but not brackets inside strings', () => {
  const nested = (depth: number): string => `${'[{"a":'.repeat(depth / 2)}1${'}]'.repeat(depth / 2)}`
  expect([MOST_NESTING, MOST_NESTING + 2].map((depth) => isNestedTooDeep(nested(depth)))).toEqual([false, true])
  expect(isNestedTooDeep(JSON.stringify([`"${'['.repeat(2 * MOST_NESTING)}\\`]))).toBe(false)
})
