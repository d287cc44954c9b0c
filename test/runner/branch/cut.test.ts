import { describe, expect, test } from 'vitest'
import { consistentCut } from '../../../runner/branch/cut.ts'
import type { NodeLog, Passage } from '../../../runner/branch/follow.ts'
import type { Survey } from '../../../runner/branch/survey.ts'
import { Traffic } from '../../../runner/branch/under-way.ts'
import type { Transport } from '../../../sim/machine/protocol.ts'

/** An event of a node: its local time, and the message it received or sent. Messages are numbers. */
interface NodeEvent {
  readonly at: number
  readonly hears?: readonly [content: number, from: string]
  readonly says?: readonly [content: number, to: string]
  readonly peer?: readonly [peer: string, status: 'up' | 'down']
  readonly starts?: true
}

/** Builds the survey that replaying these nodes would produce, ordered by their local clocks. */
function survey(nodes: Readonly<Record<string, readonly NodeEvent[]>>, transport: Transport = 'stream'): Survey {
  const logs = new Map(Object.entries(nodes).map(([self, events]) => [self, logOf(self, events, transport)]))
  const order = Object.entries(nodes)
    .flatMap(([self, events]) => events.map(({ at }) => ({ self, at })))
    .sort((one, other) => one.at - other.at)
    .map(({ self }) => self)
  return { logs, order, divergence: undefined }
}

function logOf(self: string, events: readonly NodeEvent[], transport: Transport): NodeLog {
  const passages = (which: 'hears' | 'says'): Passage[] =>
    events.flatMap((event, place) => {
      const passage = event[which]
      return passage === undefined ? [] : [{ place, key: passage[0], peer: passage[1], transport }]
    })
  return {
    self,
    wallClocks: events.map(({ at }) => at),
    starts: events.flatMap(({ starts }, place) => (place === 0 || starts === true ? [place] : [])),
    incarnations: [],
    ends: new Set(),
    called: new Set(),
    sent: passages('says'),
    heard: passages('hears'),
    streams: events.flatMap(({ peer }, place) =>
      peer === undefined ? [] : [{ place, peer: peer[0], status: peer[1] }],
    ),
  }
}

function placesAt(all: Survey, firstEvents: number): Record<string, number> {
  return Object.fromEntries(consistentCut(all, firstEvents).places)
}

describe('a consistent cut', () => {
  // The clock of b is far behind, so all its events sort first.
  const skewed = survey({
    a: [{ at: 1_000 }, { at: 1_001, says: [1, 'b'] }, { at: 1_010, hears: [2, 'b'] }],
    b: [{ at: 1 }, { at: 5, hears: [1, 'a'], says: [2, 'a'] }, { at: 6 }],
  })

  test('includes the send of every received message despite clock skew', () => {
    expect(placesAt(skewed, 1)).toEqual({ a: 0, b: 1 })
    expect(placesAt(skewed, 2)).toEqual({ a: 2, b: 2 })
    expect(consistentCut(skewed, 2)).toMatchObject({ added: 2, withoutSend: 0 })
    expect(placesAt(skewed, 6)).toEqual({ a: 3, b: 3 })
  })

  test('includes transitive causes across several nodes', () => {
    const chain = survey({
      a: [{ at: 1_000 }, { at: 1_001, says: [1, 'b'] }],
      b: [{ at: 500 }, { at: 501, hears: [1, 'a'], says: [2, 'c'] }],
      c: [{ at: 1 }, { at: 2, hears: [2, 'b'] }],
    })
    expect(placesAt(chain, 2)).toEqual({ a: 2, b: 2, c: 2 })
  })

  test('matches identical stream messages to separate sends, but treats a repeated datagram as a duplicate', () => {
    const events = {
      a: [
        { at: 1, says: [7, 'b'] },
        { at: 9, says: [7, 'b'] },
      ],
      b: [
        { at: 2, hears: [7, 'a'] },
        { at: 3, hears: [7, 'a'] },
      ],
    } as const
    expect(placesAt(survey(events), 3)).toEqual({ a: 2, b: 2 })
    expect(placesAt(survey(events, 'datagram'), 3)).toEqual({ a: 1, b: 2 })
  })

  test('counts messages without a matching send, ignoring those from unrecorded nodes', () => {
    const partial = survey({
      a: [{ at: 1 }],
      b: [
        { at: 2, hears: [1, 'a'] },
        { at: 3, hears: [1, 'someone'] },
      ],
    })
    expect(consistentCut(partial, 3)).toMatchObject({ withoutSend: 1, added: 0 })
  })
})

describe('messages in flight at a cut', () => {
  const inFlight = (all: Survey, firstEvents: number, self: string): readonly number[] => [
    ...new Traffic(all, consistentCut(all, firstEvents)).of(self).underWay,
  ]
  const streams = (all: Survey, firstEvents: number, self: string): unknown =>
    new Traffic(all, consistentCut(all, firstEvents)).of(self).streams

  test('are those sent but not received, except stream messages older than a received one', () => {
    const events = {
      a: [
        { at: 1, says: [1, 'b'] },
        { at: 2, says: [2, 'b'] },
        { at: 3, says: [3, 'b'] },
      ],
      b: [{ at: 1 }, { at: 4, hears: [2, 'a'] }],
    } as const
    expect(inFlight(survey(events), 5, 'a')).toEqual([2])
    expect(inFlight(survey(events, 'datagram'), 5, 'a')).toEqual([0, 2])
  })

  test('exclude old datagrams and messages to a node that is down', () => {
    const long = survey(
      {
        a: [
          { at: 1, says: [1, 'b'] },
          { at: 5_000, says: [2, 'b'] },
        ],
        b: [{ at: 5_000 }],
      },
      'datagram',
    )
    expect(inFlight(long, 3, 'a')).toEqual([1])
    const gone = survey(
      {
        a: [
          { at: 1, says: [1, 'b'] },
          { at: 5_000, says: [2, 'b'] },
        ],
        b: [{ at: 1 }],
      },
      'datagram',
    )
    expect(inFlight(gone, 3, 'a')).toEqual([])
    expect(new Traffic(gone, consistentCut(gone, 3)).isRunning('b')).toBe(false)
  })

  test('exclude those on a stream that one end saw break, which is marked broken for the other end', () => {
    const broken = survey({
      a: [
        { at: 1, peer: ['b', 'up'] },
        { at: 4, says: [1, 'b'] },
      ],
      b: [
        { at: 2, peer: ['a', 'up'] },
        { at: 3, peer: ['a', 'down'] },
      ],
    })
    expect([inFlight(broken, 4, 'a'), streams(broken, 4, 'a'), streams(broken, 4, 'b')]).toEqual([
      [],
      [{ peer: 'b', isBroken: true }],
      [],
    ])
    expect(streams(broken, 2, 'a')).toEqual([{ peer: 'b', isBroken: false }])
  })

  test('exclude stream messages to a node that has since restarted', () => {
    const again = survey({
      a: [{ at: 1, peer: ['b', 'up'] }, { at: 2, says: [1, 'b'] }, { at: 12 }],
      b: [
        { at: 1, peer: ['a', 'up'] },
        { at: 10, starts: true },
      ],
    })
    expect([inFlight(again, 5, 'a'), streams(again, 5, 'a')]).toEqual([[], [{ peer: 'b', isBroken: true }]])
  })
})
