import { expect, test } from 'vitest'
import { roomReturns } from '../../../nodes/dht/properties/room.ts'

const DELETION = {
  id: 0,
  input: { action: 'delete', key: 'large', saw: null },
  outcome: 'ok',
  invokedAtMs: 10,
  returnedAtMs: 20,
}

function violationIfRefusedAt(invokedAtMs: number, ...earlier: object[]) {
  const reason = 'the disk of a node that keeps this key is full: delete data, or add a node'
  const refused = { id: 1, input: { action: 'put', key: 'other' }, outcome: 'fail', invokedAtMs, reason }
  return roomReturns('large', 0).check([...earlier, DELETION, refused] as never, {} as never)
}

test('a ring may refuse a write just after a deletion has made room, but not seconds later', () => {
  expect(JSON.stringify(violationIfRefusedAt(500)) ?? '').not.toContain('lack of room')
  expect(JSON.stringify(violationIfRefusedAt(5_000))).toContain('lack of room')
})

test('a ring may stay full if another key has a large value', () => {
  const largeWrite = (key: string, outcome: string) => ({
    id: 2,
    input: { action: 'put', key, value: '.'.repeat(16_384) },
    outcome,
    invokedAtMs: 1,
  })
  expect(JSON.stringify(violationIfRefusedAt(5_000, largeWrite('other', 'ok'))) ?? '').not.toContain('lack of room')
  expect(JSON.stringify(violationIfRefusedAt(5_000, largeWrite('other', 'fail')))).toContain('lack of room')
  expect(JSON.stringify(violationIfRefusedAt(5_000, largeWrite('large', 'ok')))).toContain('lack of room')
})
