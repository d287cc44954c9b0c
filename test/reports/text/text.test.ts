import { expect, test } from 'vitest'
import { clipNames } from '../../../reports/text/text.ts'

test('truncated names with a common prefix keep the part that differs', () => {
  expect(clipNames(['broker-0.kafka.local', 'broker-1.kafka.local', 'n1'], 7, '…')).toEqual([
    '…0.kaf…',
    '…1.kaf…',
    'n1',
  ])
  expect(clipNames(['coordinator', 'broker-0.kafka'], 9, '…')).toEqual(['coordina…', 'broker-0…'])
})
