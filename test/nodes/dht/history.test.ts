import { describe, expect, test } from 'vitest'
import {
  byLogicalClock,
  digestOf,
  eventsMissing,
  historyOf,
  lacksSomething,
  newEvents,
  nextStamp,
} from '../../../nodes/dht/state/history.ts'
import type { MembershipEvent } from '../../../nodes/dht/messages/messages.ts'

function event(
  type: MembershipEvent['type'],
  id: string,
  { clock, author = id, serial = 1, timestampMs = 0 }: { clock: number } & Partial<MembershipEvent>,
): MembershipEvent {
  return { clock, author, serial, timestampMs, type, member: { id, name: id, uri: id, tokens: [`${id}0`] } }
}

const ADD_A = event('ADD', 'a', { clock: 1 })
const ADD_B = event('ADD', 'b', { clock: 2 })
const LEAVE_B = event('LEAVE', 'b', { clock: 3, serial: 2 })
const REMOVE_B = event('REMOVE', 'b', { clock: 4, serial: 3 })

describe('the membership history', () => {
  test('gives the same ring for any arrival order of events', () => {
    const inOrder = historyOf([ADD_A, ADD_B, LEAVE_B, REMOVE_B], byLogicalClock)
    const shuffled = historyOf([REMOVE_B, ADD_A, LEAVE_B, ADD_B], byLogicalClock)
    expect(shuffled).toEqual(inOrder)
    expect([...inOrder.members.keys()]).toEqual(['a'])
    expect([...inOrder.gone.keys()]).toEqual(['b'])
  })

  test('orders events by logical clock, so that clock skew cannot undo a removal', () => {
    const added = event('ADD', 'b', { clock: 2, timestampMs: 3_600_000 })
    const removed = event('REMOVE', 'b', { clock: 3, author: 'a', serial: 2, timestampMs: 5 })
    expect(historyOf([ADD_A, added, removed], byLogicalClock).members.has('b')).toBe(false)
  })

  test('drops a leaving member from the ring but tracks it until its removal', () => {
    const leaving = historyOf([ADD_A, ADD_B, LEAVE_B], byLogicalClock)
    expect(leaving.ring.map(({ owner }) => owner)).toEqual(['a'])
    expect([...leaving.leavers.keys()]).toEqual(['b'])
  })

  test('has the same view id only for the same events', () => {
    const one = historyOf([ADD_A, ADD_B], byLogicalClock)
    expect(historyOf([ADD_B, ADD_A], byLogicalClock).view).toBe(one.view)
    expect(historyOf([ADD_A], byLogicalClock).view).not.toBe(one.view)
  })

  test('accepts the events of each author once and without gaps', () => {
    const history = historyOf([ADD_A], byLogicalClock)
    expect(newEvents(history, [REMOVE_B, ADD_B, LEAVE_B, ADD_A])).toEqual([ADD_B, LEAVE_B, REMOVE_B])
    expect(newEvents(history, [LEAVE_B, REMOVE_B])).toEqual([])
  })

  test('uses digests to find the events that a peer lacks', () => {
    const [more, less] = [historyOf([ADD_A, ADD_B, LEAVE_B], byLogicalClock), historyOf([ADD_A, ADD_B], byLogicalClock)]
    expect(eventsMissing(more, digestOf(less))).toEqual([LEAVE_B])
    expect(lacksSomething(less, digestOf(more))).toBe(true)
    expect(lacksSomething(more, digestOf(less))).toBe(false)
    expect(nextStamp(more, 'b')).toEqual({ clock: 4, serial: 3 })
  })
})
