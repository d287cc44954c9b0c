import { expect, test } from 'vitest'
import type { SearchMessage } from '../../../nodes/distrisearch/messages/messages.ts'
import { distriSearch } from '../../../scenarios/distrisearch.ts'
import { firstViolation, mishearing } from '../../nodes/support/altered.ts'

test('nodes that score with their own statistics violate the property', () => {
  const ignoresTotals = mishearing((message: SearchMessage) =>
    message.type === 'Rank' ? { ...message, type: 'Look' as const } : message,
  )
  expect(firstViolation(distriSearch, ignoresTotals)).toMatchObject({
    property: 'a search ranks as one index of the readable files would',
  })
})
