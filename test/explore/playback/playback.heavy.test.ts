import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Playback } from '../../../explore/playback/playback.ts'
import { captureFrom } from '../../../explore/playback/capture-segment.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun, worldOf } from '../../../explore/run/run.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { messagesUnderWay } from '../../../sim/delivery/under-way.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'

/** Large enough to include crashes, pauses and partitions. */
const SMALL = { nodes: 3, clients: 2, operations: 30, durationMs: 2000 }
/** A short interval gives even a small run many segments. */
const EVENTS_PER_SEGMENT = 150

describe.each([raftKv, dhtKv])('a playback of $name', (scenario) => {
  const plan = planRun(scenario, 4, { ...scenario.defaults, ...SMALL })
  const playback = new Playback(scenario, plan, { eventsPerSegment: EVENTS_PER_SEGMENT })
  const { trace } = executeRun(scenario, plan, { trace: true })

  test('does not change the run', () => {
    const { traceHash, events, verdict } = executeRun(scenario, plan)
    expect(playback.result).toMatchObject({ traceHash, events, verdict })
    expect(playback.length).toBeGreaterThan(3 * EVENTS_PER_SEGMENT)
  })

  test('has the preceding events at hand after a jump to the start of a segment', () => {
    const fresh = new Playback(scenario, plan, { eventsPerSegment: EVENTS_PER_SEGMENT })
    fresh.at(3 * EVENTS_PER_SEGMENT + 1)
    expect(fresh.isAtHand(3 * EVENTS_PER_SEGMENT - 50)).toBe(true)
  })

  test('gives the same node states when capture starts midway', () => {
    const from = Math.floor(playback.length / 2)
    const end = captureFrom({ scenario, plan, length: playback.length }, from)
    expect(end.to).toBe(playback.length)
    for (const { id } of playback.at(playback.length).nodes) {
      expect(end.nodeAt(id, from - 100)).toBeUndefined()
      for (const event of [from + 50, playback.length]) {
        const node = playback.at(event).nodes.find((one) => one.id === id)
        expect(end.nodeAt(id, event)?.state).toEqual(node?.state)
      }
    }
  })

  test('matches the live world at sampled events', () => {
    const world = worldOf(scenario, plan, { trace: true })
    const seen = new Set<string>()
    for (let step = 0; world.hash.events < playback.length; step++) {
      world.step()
      // Alternate between consecutive events and jumps.
      if (step % 20 > 2) continue
      const { nodes, messages } = playback.at(world.hash.events)
      for (const { id, up, paused, syncing, state, timers } of nodes) {
        const node = world.node(id)
        expect([up, paused, syncing]).toEqual([node.up, node.paused, node.syncing])
        expect(state).toEqual(node.state)
        const armed = [...node.timers.values()].filter(({ deadlineUs }) => node.up && deadlineUs >= 0)
        expect(timers).toEqual(armed.map(({ key, deadlineUs }) => ({ name: key, atMs: deadlineUs / 1000 })))
        seen.add(up ? 'up' : 'down')
      }
      const inFlight = messagesUnderWay(world).map(({ number }) => number)
      // A message waiting for a disk sync is in flight in the playback, but the world has not numbered it yet.
      expect(messages.map(({ number }) => number).filter((number) => number <= world.messages)).toEqual(inFlight)
      if (inFlight.length > 1) seen.add('messages')
    }
    expect([...seen].sort()).toEqual(['down', 'messages', 'up'])
  })

  test('provides every event in any order while keeping few in memory', async () => {
    const look = fc.integer({ min: 1, max: playback.length })
    await fc.assert(
      fc.property(look, (event) => {
        expect(playback.event(event)).toEqual(trace!.events[event - 1])
        const latest = playback.eventsUpTo(event, 50)
        expect(latest.map(({ number }) => number)).toEqual(
          trace!.events.slice(Math.max(0, event - 50), event).map(({ number }) => number),
        )
        expect(playback.at(event).atMs).toBe(trace!.events[event - 1]!.atUs / 1000)
      }),
      { seed: 1, numRuns: 12 },
    )
    const atHand = trace!.events.filter(({ number }) => playback.isAtHand(number))
    expect(atHand.length).toBeLessThanOrEqual(6 * EVENTS_PER_SEGMENT)
  })

  test('finds events far away, in both directions', () => {
    const find = (event: number, by: 1 | -1, kind: string): number | undefined => {
      const looking = playback.find(event, by, (one) => one.kind === kind)
      for (;;) {
        const { done, value } = looking.next()
        if (done === true) return value
      }
    }
    const calm = trace!.events.find(({ kind }) => kind === 'calm')!.number
    expect(find(1, 1, 'calm')).toBe(calm)
    expect(find(playback.length, -1, 'calm')).toBe(calm)
    expect(find(calm, 1, 'calm')).toBeUndefined()
    expect(find(calm, -1, 'calm')).toBeUndefined()
  })

  test('prefetches the next segment in prepare()', () => {
    const edge = 2 * EVENTS_PER_SEGMENT
    playback.at(edge)
    while (!playback.prepare(edge));
    expect(playback.isAtHand(edge + 1)).toBe(true)
  })
})

test('seeking in a long run does not capture the node state at every skipped event', () => {
  let looks = 0
  const log = Array.from({ length: 20_000 }, () => 0)
  const scenario = defineScenario({
    name: 'ticks',
    about: 'A timer and a large state',
    protocol: {},
    defaults: { nodes: 1, clients: 1, operations: 1, durationMs: 19_000 },
    server: (): AnyMachine => ({
      start: (ctx) => {
        ctx.setTimer('tick', 1)
        return {
          ticks: 0,
          get log() {
            looks++
            return this.ticks > 12_000 ? log : []
          },
        }
      },
      onMessage: () => {},
      onTimer: (state, ctx) => {
        state.ticks++
        ctx.setTimer('tick', 1)
      },
    }),
    client: () => ({ start: () => ({}), onMessage: () => {} }),
    operation: () => ({}),
    properties: [],
  })
  const playback = new Playback(scenario, { ...planRun(scenario, 1, scenario.defaults), faults: [] })
  looks = 0
  expect(playback.at(playback.length).nodes[0]!.state).toMatchObject({ ticks: 19_000 })
  expect(looks).toBeLessThan(1000)
})
