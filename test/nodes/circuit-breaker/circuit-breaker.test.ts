import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  type Circuits,
  circuitState,
  mayAsk,
  noteAnswer,
  noteFailure,
  noteRequest,
} from '../../../nodes/circuit-breaker/circuit-breaker.ts'

const options = { failures: 3, openForMs: 1_000 }

/** A circuit to `n1` that opened at 0. */
function opened() {
  const circuits: Circuits = new Map()
  for (let failure = 1; failure <= options.failures; failure++) noteFailure(circuits, 'n1', 0, options)
  return circuits
}

describe('a circuit breaker', () => {
  test('opens after consecutive failures, only for the failing node', () => {
    const circuits: Circuits = new Map()
    noteFailure(circuits, 'n1', 0, options)
    noteFailure(circuits, 'n1', 0, options)
    noteAnswer(circuits, 'n1')
    expect([1, 2, 3].map(() => noteFailure(circuits, 'n1', 0, options))).toEqual([false, false, true])
    expect(mayAsk(circuits, 'n1', 999, options)).toBe(false)
    expect(mayAsk(circuits, 'n2', 999, options)).toBe(true)
  })

  test('allows one probe after the open period and closes if it succeeds', () => {
    const circuits = opened()
    expect(mayAsk(circuits, 'n1', 1_000, options)).toBe(true)
    noteRequest(circuits, 'n1', 1_000)
    expect(circuitState(circuits, 'n1')).toBe('HALF_OPEN')
    expect(mayAsk(circuits, 'n1', 1_001, options)).toBe(false)
    expect(noteAnswer(circuits, 'n1')).toBe(true)
    expect(circuitState(circuits, 'n1')).toBe('CLOSED')
  })

  test('reopens for a full period if the probe fails or never completes', () => {
    const circuits = opened()
    noteRequest(circuits, 'n1', 1_000)
    expect(noteFailure(circuits, 'n1', 1_100, options)).toBe(true)
    expect([2_099, 2_100].map((nowMs) => mayAsk(circuits, 'n1', nowMs, options))).toEqual([false, true])
    noteRequest(circuits, 'n1', 2_100)
    expect([3_099, 3_100].map((nowMs) => mayAsk(circuits, 'n1', nowMs, options))).toEqual([false, true])
  })

  test('ignores failures of requests sent before it opened', () => {
    const circuits = opened()
    expect(noteFailure(circuits, 'n1', 900, options)).toBe(false)
    expect(mayAsk(circuits, 'n1', 1_000, options)).toBe(true)
  })

  test('never blocks a node for longer than openForMs', async () => {
    const steps = fc.array(fc.tuple(fc.constantFrom('ask', 'answer', 'fail'), fc.nat(500)), { maxLength: 60 })
    await fc.assert(
      fc.property(steps, (happened) => {
        const circuits: Circuits = new Map()
        let nowMs = 0
        for (const [what, afterMs] of happened) {
          nowMs += afterMs
          if (what === 'ask' && mayAsk(circuits, 'n1', nowMs, options)) noteRequest(circuits, 'n1', nowMs)
          else if (what === 'answer') noteAnswer(circuits, 'n1')
          else if (what === 'fail') noteFailure(circuits, 'n1', nowMs, options)
          expect(mayAsk(circuits, 'n1', nowMs + options.openForMs, options)).toBe(true)
        }
      }),
      { seed: 1 },
    )
  })
})
