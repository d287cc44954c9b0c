import { expect, test } from 'vitest'
import { PLAIN } from '../../../reports/text/style.ts'
import { clipNames, printable, safe } from '../../../reports/text/text.ts'

test('truncated names with a common prefix keep the part that differs', () => {
  expect(clipNames(['broker-0.kafka.local', 'broker-1.kafka.local', 'n1'], 7, '…')).toEqual([
    '…0.kaf…',
    '…1.kaf…',
    'n1',
  ])
  expect(clipNames(['coordinator', 'broker-0.kafka'], 9, '…')).toEqual(['coordina…', 'broker-0…'])
})

test.each([safe, printable])('text cannot become a command of GitHub Actions', (escape) => {
  expect(escape('::error::forged ::warning file=a::b', PLAIN)).toBe('\\x3a:error::forged \\x3a:warning file=a::b')
  expect(escape('connect ::1 std::io::Error $1::text', PLAIN)).toBe('connect ::1 std::io::Error $1::text')
})
