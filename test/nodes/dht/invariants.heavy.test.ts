import { describe, expect, test } from 'vitest'
import { presentRing } from '../../../nodes/dht/membership/settle.ts'
import { leavesEmpty } from '../../../nodes/dht/properties/migration.ts'
import { nothingLost } from '../../../nodes/dht/properties/sees-writes.ts'
import { crc32 } from '../../../sim/encoding/checksum.ts'
import { NOTHING } from '../../../nodes/versions/siblings.ts'
import type { DhtMessage } from '../../../nodes/dht/messages/messages.ts'
import { byLogicalClock, historyOf } from '../../../nodes/dht/state/history.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { dhtKvOverlaps } from '../../../scenarios/overlaps/dht-kv.ts'
import { firstViolation, mishearing, misjudging, misremembering } from '../support/altered.ts'

function forgetEvents(state: DhtState, isForgotten: (author: string) => boolean): void {
  if (state.generation === 1) return
  const events = state.history.events.filter(({ author }) => !isForgotten(author))
  state.history = historyOf(events, byLogicalClock)
}

test('detects a node that fetches nothing after a ring change, even though handovers mask it', () => {
  const wantingNothing = mishearing((message: DhtMessage) =>
    message.type === 'Offer' ? { ...message, digests: [], isLast: true } : message,
  )
  expect(firstViolation(dhtKv, wantingNothing)?.property).toBe('a node has fetched what it says it has')
})

describe('detects on restart a node that has lost durable state:', () => {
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

describe('immediately detects a node that', () => {
  test.each([dhtKv, dhtKvOverlaps])(
    'counts a write that a replica acknowledged but did not store, in $name',
    (scenario) => {
      const keepingNothing = mishearing((message: DhtMessage) =>
        message.type === 'Store' ? { ...message, item: { ...message.item, siblings: NOTHING } } : message,
      )
      expect(firstViolation(scenario, keepingNothing)?.property).toBe('an owner holds what others count on')
    },
  )

  test('considers a ring change complete before the other members have confirmed it', () => {
    const settlingAlone = misjudging((state: DhtState) => {
      if (state.standing === 'member') state.inForce = [presentRing(state)]
    })
    expect(firstViolation(dhtKv, settlingAlone)?.property).toBe(
      'a ring is settled only once every member has come to it',
    )
  })

  test('collects a tombstone that a member has missed', () => {
    const askingNobody = misjudging((state: DhtState) => {
      for (const [position, deletion] of state.deletions)
        state.deletions.set(position, {
          ...deletion,
          sinceMs: -Infinity,
          agreed: new Set(state.history.members.keys()),
        })
    })
    expect(firstViolation(dhtKv, askingNobody, 100)?.property).toBe(
      'a deletion is forgotten only once nobody has what it deleted',
    )
  })
})

test('detects a member that announces its departure before handing over its keys', () => {
  const leaving = leavesEmpty.memory()
  const member = { id: 'a', uri: 'n1' }
  const look = (standing: string, keys: readonly string[]) => {
    const history = { events: standing === 'removed' ? [{ type: 'REMOVE', author: 'a', member }] : [] }
    const state = { standing, history, identity: member, items: new Map(keys.map((key) => [key, { key }])) }
    const changed = { id: 'n1', role: 'server', up: true, incarnation: 1, state }
    return leavesEmpty.check({ nowMs: 0, nodes: [changed], node: () => changed }, leaving, changed)
  }
  expect([look('leaving', ['x']), look('removed', [])]).toEqual([undefined, undefined])
  expect([look('leaving', ['x']), look('removed', ['x'])]).toEqual([
    undefined,
    'n1 says that it has left, and still holds x',
  ])
})

test.each([
  ['intact', 'kept', 'ok'],
  ['damaged', 'kelt', 'violated'],
  ['missing', undefined, 'violated'],
])(
  "an acknowledged write whose only file is %s is judged by the disk, not by the node's record",
  (_, onDisk, verdict) => {
    const value = { file: '1.1', isText: true, length: 4, checksum: crc32(Buffer.from('kept')) }
    const siblings = { clock: new Map([['a', 1]]), versions: [{ dot: { actor: 'a', count: 1 }, value }] }
    const state = { history: {}, identity: {}, items: new Map([['00', { key: 'k', siblings }]]) }
    const readBytes = (path: string) => (path === 'dht/values/1.1' && onDisk ? Buffer.from(onDisk) : undefined)
    const node = { id: 'n1', role: 'server', up: true, incarnation: 1, state, readBytes }
    const input = { action: 'put', key: 'k', value: 'kept' }
    const put = { id: 0, process: 'c1', input, output: { attempts: 1 }, outcome: 'ok', invokedAtMs: 0, returnedAtMs: 1 }
    expect(nothingLost.check([put] as never, { nowMs: 2, nodes: [node], node: () => node }).verdict).toBe(verdict)
  },
)
