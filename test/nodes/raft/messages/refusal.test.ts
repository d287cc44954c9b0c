import { expect, test } from 'vitest'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { requestRefusal } from '../../../../nodes/raft/messages/refusal.ts'

const lenient = { ...dictionary, refusal: () => undefined }

function refusalOf(session: string, value: string): string | undefined {
  return requestRefusal(lenient, {
    type: 'ClientRequest',
    session,
    serial: 1,
    command: { action: 'set', key: 'k', value },
  })
}

test('a request that followers could not receive is refused, even if the state machine accepts it', () => {
  expect(refusalOf('s'.repeat(128), 'v'.repeat(1_000_000))).toBeUndefined()
  expect(refusalOf('s'.repeat(129), 'v')).toContain('at most 128 characters')
  expect(refusalOf('s', 'v'.repeat(3_000_000))).toContain('a command may have at most')
})
