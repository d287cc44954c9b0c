import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { EventQueue } from '../../../sim/events/event-queue.ts'
import { WHEEL_SPAN_US } from '../../../sim/events/timing-wheel.ts'

/** Delays that cover ties, the recent past, one bucket, the whole timing wheel, its edge and far beyond it. */
const aheadUs = fc.oneof(
  fc.integer({ min: -3, max: 20 }),
  fc.integer({ min: 0, max: WHEEL_SPAN_US }),
  fc.integer({ min: WHEEL_SPAN_US - 200, max: WHEEL_SPAN_US + 200 }),
  fc.integer({ min: 0, max: 10 * WHEEL_SPAN_US }),
)
const action = fc.oneof(
  { weight: 50, arbitrary: fc.constantFrom('push', 'push', 'pop', 'pop', 'put off') },
  { weight: 1, arbitrary: fc.constant('hurry') },
)
const steps = fc.array(fc.tuple(action, aheadUs), { maxLength: 900, size: 'max' })

describe('the event queue', () => {
  test.each([0, 2 ** 31 - 100_000, 2 ** 32 - 100_000, 2 ** 42])(
    'pops events in time order and ties in insertion order, starting at %d µs',
    async (beginUs) => {
      await fc.assert(
        fc.property(steps, (all) => {
          const queue = new EventQueue()
          const sorted: { atUs: number; order: number; name: number }[] = []
          let nowUs = beginUs
          for (const [order, [step, afterUs]] of all.entries()) {
            if (step === 'push' || sorted.length === 0) {
              queue.push(nowUs + afterUs, 1, 0, 0, 0, order, 0, undefined)
              sorted.push({ atUs: nowUs + afterUs, order, name: order })
            } else if (step === 'hurry') {
              const last = Object.assign(sorted.at(-1)!, { atUs: nowUs, order: order - all.length })
              queue.hurry(
                queue.waiting.find(({ number }) => number === last.name)!,
                nowUs,
              )
            } else {
              const { atUs, name } = sorted.shift()!
              const event = queue.pop()
              expect([event.atUs, event.number]).toEqual([atUs, name])
              nowUs = atUs
              if (step === 'put off') {
                queue.pushAt(nowUs + afterUs, event)
                sorted.push({ atUs: nowUs + afterUs, order, name })
              } else queue.free(event)
            }
            sorted.sort((a, b) => a.atUs - b.atUs || a.order - b.order)
            expect([queue.length, queue.nextAtUs]).toEqual([sorted.length, sorted[0]?.atUs ?? Infinity])
          }
        }),
        { numRuns: 25, seed: 1 },
      )
    },
  )

  test('keeps its order when thousands of events crowd into a millisecond', () => {
    const queue = new EventQueue()
    const pushed = Array.from({ length: 5000 }, (_, number) => ({ atUs: (number * 7919) % 1000, number }))
    for (const { atUs, number } of pushed) queue.push(atUs, 1, 0, 0, 0, number, 0, undefined)
    expect(pushed.map(() => queue.pop().number)).toEqual(
      pushed.sort((a, b) => a.atUs - b.atUs).map(({ number }) => number),
    )
    expect(queue.nextAtUs).toBe(Infinity)
  })
})
