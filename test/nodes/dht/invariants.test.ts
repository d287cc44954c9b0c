import { describe, expect, test } from 'vitest'
import type { DhtMessage } from '../../../nodes/dht/messages/messages.ts'
import { byLogicalClock, historyOf } from '../../../nodes/dht/state/history.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { firstViolation, mishearing, misremembering } from '../support/altered.ts'

function forgetEvents(state: DhtState, isForgotten: (author: string) => boolean): void {
  if (state.generation === 1) return
  const events = state.history.events.filter(({ author }) => !isForgotten(author))
  state.history = historyOf(events, byLogicalClock)
}

test(
  'a node that fetches nothing for a new ring is found, though handovers cover up for it',
  { timeout: 60_000 },
  () => {
    const wantingNothing = mishearing((message: DhtMessage) =>
      message.type === 'Offer' ? { ...message, digests: [], isLast: true } : message,
    )
    expect(firstViolation(dhtKv, wantingNothing)?.property).toBe('a node has fetched what it says it has')
  },
)

describe('a node that breaks its word in a crash is named as it starts', { timeout: 60_000 }, () => {
  test.each([
    ['forgotten an earlier start', (state: DhtState) => void Object.assign(state, { generation: 1 })],
    [
      'forgotten a membership event of its own',
      (state: DhtState) => forgetEvents(state, (author) => author === state.identity.id),
    ],
    [
      'forgotten that it had come to a ring',
      (state: DhtState) => forgetEvents(state, (author) => author !== state.identity.id),
    ],
    [
      'would need no quorum in it after the next change',
      (state: DhtState) => {
        if (state.generation === 1) state.inForce = state.inForce.map((ring) => ({ ...ring, view: 'an older one' }))
      },
    ],
  ])('%s', (words, change) => {
    expect(firstViolation(dhtKv, misremembering(change))?.summary).toContain(words)
  })
})
