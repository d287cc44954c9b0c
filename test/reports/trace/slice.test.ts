import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { causalGraph, causalPast, causeChain } from '../../../reports/trace/causality.ts'
import { sliceOf } from '../../../reports/trace/slice.ts'
import type { TraceEvent } from '../../../sim/events/trace.ts'
import { stories } from '../support/hostile.ts'
import { staleTrace, staleViolation } from '../support/stale-read.ts'
import { TraceBuilder } from '../support/trace-builder.ts'

const at = (events: readonly TraceEvent[], number: number) => events[number - 1] as TraceEvent

describe('the causal past', () => {
  test("contains only a node's earlier events and those that led to messages it received", () => {
    const build = new TraceBuilder()
    const startA = build.start(0, 'a')
    const startB = build.start(0, 'b')
    const timer = build.timer(1, 'a', 'tick', startA)
    const unrelated = build.timer(2, 'b', 'tick', startB)
    const seen = build.deliver(3, 'a', 'b', 'Hello', timer)
    const later = build.timer(4, 'a', 'tick', timer)
    const graph = causalGraph({ nodes: ['a', 'b'], events: build.events })
    const past = causalPast(graph, [at(build.events, seen)])
    expect([...past.keys()].sort()).toEqual([startA, startB, timer, unrelated, seen])
    expect(past.has(later)).toBe(false)
    expect(past.get(timer)).toBeLessThan(past.get(unrelated) as number)
  })

  test('excludes the sender of a lost message', () => {
    const build = new TraceBuilder()
    const sent = build.timer(1, 'a', 'tick')
    build.drop(1, 'a', 'b', 'Hello', sent, 1, 'partition')
    const after = build.timer(2, 'b', 'tick')
    const past = causalPast(causalGraph({ nodes: ['a', 'b'], events: build.events }), [at(build.events, after)])
    expect([...past.keys()]).toEqual([after])
  })

  test('terminates when a corrupt trace has a cycle of causes', () => {
    const events: TraceEvent[] = [1, 2].map((number) => ({
      number,
      atUs: number,
      kind: 'timer',
      node: 'a',
      label: 't',
      cause: 3 - number,
      notes: [],
    }))
    const graph = causalGraph({ nodes: ['a'], events })
    expect(causeChain(graph, at(events, 2), 10).map((event) => event.number)).toEqual([1])
    expect(causalPast(graph, [at(events, 2)]).size).toBe(2)
  })
})

describe('the causal slice of a trace', () => {
  test('lists the clients involved before the servers', () => {
    expect(sliceOf(staleTrace, staleViolation).nodes).toEqual(['c1', 'c2', 'n1', 'n2', 'n3'])
  })

  test('merges a reply and the operation it completes into one row', () => {
    const rows = sliceOf(staleTrace, staleViolation).rows.map((row) => row.events.map((event) => event.kind).join('+'))
    expect(rows.at(-1)).toBe('deliver+return')
    expect(rows.filter((row) => row === 'timer+invoke')).toHaveLength(1)
  })

  test('folds similar message losses into one row with a count', () => {
    const losses = sliceOf(staleTrace, staleViolation).rows.filter((row) => row.events[0]?.kind === 'drop')
    expect(losses.map((row) => row.alike)).toEqual([20, 20, 1, 1])
  })

  test('keeps the operations and the fault when limited to six rows', () => {
    const shown = sliceOf(staleTrace, staleViolation, 6).rows.flatMap((row) => row.events.map((event) => event.kind))
    expect(shown.sort()).toEqual(['deliver', 'fault', 'invoke', 'invoke', 'return', 'return'])
  })

  test('excludes events after the violation', () => {
    const events = [...staleTrace.events]
    const last = events.length
    events.push({ number: last + 1, atUs: 9e6, kind: 'calm', label: 'calm', cause: 0, notes: [] })
    const rows = sliceOf({ ...staleTrace, events }, staleViolation).rows
    expect(Math.max(...rows.flatMap((row) => row.events.map((event) => event.number)))).toBe(last)
  })

  test('ends at the last relevant event for an end-of-run violation, and shows all operations if there are few', () => {
    const build = new TraceBuilder()
    const put = build.timer(1, 'c1', 'ask')
    build.invoke(1, 'c1', 1, { action: 'put' }, put)
    build.return(2, 'c1', 1, undefined, put)
    const other = build.timer(3, 'c2', 'ask')
    build.invoke(3, 'c2', 2, { action: 'put' }, other)
    const crash = build.add(4, 'crash', { node: 'n1', label: 'kill' })
    for (let ms = 5; ms < 50; ms++) build.timer(ms, 'n1', 'tick')
    const last = build.events.length
    const violation = { ...staleViolation, operations: [1], nodes: [], atEvent: last, atMs: 50 }
    const { rows } = sliceOf({ nodes: ['c1', 'c2', 'n1'], events: build.events }, violation)
    const shown = rows.flatMap(({ events }) => events)
    expect(new Set(shown.map(({ operation }) => operation))).toEqual(new Set([undefined, 1, 2]))
    expect([shown.at(-1)!.number, rows.findIndex(({ violated }) => violated)]).toEqual([crash, rows.length - 1])
  })

  test('is empty for an empty trace', () => {
    expect(sliceOf({ nodes: [], events: [] }, staleViolation)).toEqual({ rows: [], nodes: [], totalEvents: 0 })
  })

  test('is deterministic, ordered and at most 40 rows long', async () => {
    await fc.assert(
      fc.property(stories, ({ result, violation }) => {
        const trace = result?.trace ?? staleTrace
        const slice = sliceOf(trace, violation)
        const numbers = slice.rows.flatMap((row) => row.events.map((event) => event.number))
        expect(slice.rows.length).toBeLessThanOrEqual(40)
        expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b))
        expect(sliceOf(trace, violation)).toEqual(slice)
      }),
    )
  })

  test('reads a trace of 20,000 events a bounded number of times per event', () => {
    let reads = 0
    const build = new TraceBuilder()
    for (let number = 1; number <= 20_000; number++) {
      build.deliver(
        number,
        `n${(number + 1) % 5}`,
        `n${number % 5}`,
        'Ping',
        Math.max(0, number - 3),
        number % 10 === 0 ? [{ event: 'became leader' }] : [],
      )
    }
    const events = build.events.map(
      (event) =>
        new Proxy(event, {
          get: (target, key) => {
            reads++
            return Reflect.get(target, key)
          },
        }),
    )
    const slice = sliceOf(
      { nodes: ['n0', 'n1', 'n2', 'n3', 'n4'], events },
      { ...staleViolation, operations: [], atEvent: 20_000, nodes: ['n1', 'n2'] },
    )
    expect(slice.rows.length).toBeGreaterThan(10)
    expect(reads).toBeLessThan(20_000 * 100)
  })
})
