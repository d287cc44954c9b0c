import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { judgeCausal } from '../../../checks/consistency/causal.ts'
import type { CausalLevel } from '../../../checks/consistency/causal.ts'
import { judgeSequential } from '../../../checks/consistency/sequential.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'
import { dictionary } from '../../../checks/models/dictionary.ts'
import { howMany } from '../support/how-many.ts'
import { get, historyOf, set } from '../support/histories.ts'
import { isCausal } from '../support/causality.ts'
import { shapesIn, violationIn } from '../support/judgements.ts'
import { sessionHistory } from '../support/random-sessions.ts'

const verdictsOf = (history: ReturnType<typeof historyOf>): readonly string[] =>
  (['causal', 'memory', 'convergent'] as const).map((level) => judgeCausal(history, dictionary, { level }).verdict)

/** Builds a history from each process's sequence of reads and writes, the notation used in the literature. */
function drawn(processes: Readonly<Record<string, readonly object[]>>): ReturnType<typeof historyOf> {
  const lines = Object.entries(processes).flatMap(([process, calls]) =>
    calls.map((call, place) => ({ process, call, place })),
  )
  return historyOf(
    ...lines
      .sort((left, right) => left.place - right.place)
      .map(({ process, call, place }, id) => {
        const { input, output } = call as { input: object; output: unknown }
        return [process, input, output, 100 * place + id, 100 * place + 50 + id] as const
      }),
  )
}

const w = (key: string, value: unknown) => ({ input: set(value, key), output: null })
const r = (key: string, value: unknown) => ({ input: get(key), output: value })

/** The examples from figure 3 of the paper cited in checks/consistency/causal.ts. */
describe('examples that distinguish the causal consistency levels', () => {
  test('two processes that see two writes in different orders satisfy causal memory but not convergence', () => {
    const history = drawn({
      a: [w('x', 1), r('x', 2)],
      b: [w('x', 2), r('x', 1)],
    })
    expect(verdictsOf(history)).toEqual(['ok', 'ok', 'violated'])
    expect(violationIn(judgeCausal(history, dictionary, { level: 'convergent' }))).toMatchObject({
      shape: 'contradictory order of writes',
      because: [
        'T1 < T3, because a did one after the other',
        'T2 < T4, because b did one after the other',
        'T1 < T2, because T3, which came after T1, read the 2 of T2',
        'However T2 < T1, because T4, which came after T2, read the 1 of T1: a contradiction',
      ],
    })
  })

  test('a process that contradicts its own earlier read can satisfy convergence but not causal memory', () => {
    const history = drawn({
      a: [w('z', 1), w('x', 1), w('y', 1)],
      b: [w('x', 2), r('z', null), r('y', 1), r('x', 2)],
    })
    expect(verdictsOf(history)).toEqual(['ok', 'violated', 'ok'])
  })

  test('reading a value that is known to be overwritten violates every level', () => {
    const history = drawn({
      a: [w('x', 1), w('y', 1)],
      b: [r('y', 1), w('x', 2)],
      c: [r('x', 2), r('x', 1)],
    })
    expect(verdictsOf(history)).toEqual(['violated', 'violated', 'violated'])
    expect(violationIn(judgeCausal(history, dictionary))).toMatchObject({ shape: 'stale read' })
  })
})

test('rejects a history in which an effect is visible before its cause', () => {
  const history = drawn({
    a: [w('x', 'question')],
    b: [r('x', 'question'), w('y', 'answer')],
    c: [r('y', 'answer'), r('x', null)],
  })
  expect(violationIn(judgeCausal(history, dictionary)).because).toEqual([
    'T2 < T4, because b did one after the other',
    'T3 < T5, because c did one after the other',
    'T1 < T2, because T2 read "question", which T1 wrote',
    'T4 < T3, because T3 read "answer", which T4 wrote',
    'However T5 < T1, because T5 read the initial null, which T1 overwrote: a contradiction',
  ])
})

test('rejects a cycle of read dependencies', () => {
  const history = drawn({ a: [r('x', 1), w('y', 1)], b: [r('y', 1), w('x', 1)] })
  expect(shapesIn(judgeCausal(history, dictionary))).toEqual(['reads in a circle'])
})

test('returns unknown when a value has several writers', () => {
  const history = drawn({ a: [w('x', 1)], b: [w('x', 1), r('x', 1)] })
  expect(judgeCausal(history, dictionary).verdict).toBe('unknown')
})

describe('agrees with a brute-force check of the definition', () => {
  test.each<CausalLevel>(['causal', 'memory', 'convergent'])('%s', async (level) => {
    await fc.assert(
      fc.property(sessionHistory({ unique: true, maxLength: 7, updates: false }), (history) => {
        expect(judgeCausal(history, casRegister, { level }).verdict).toBe(isCausal(history, level) ? 'ok' : 'violated')
      }),
      { seed: 1, numRuns: howMany(400) },
    )
  })
})

test('a sequentially consistent history is causal at every level', async () => {
  await fc.assert(
    fc.property(sessionHistory({ unique: true, maxLength: 8 }), (history) => {
      fc.pre(judgeSequential(history, casRegister).verdict === 'ok')
      for (const level of ['causal', 'memory', 'convergent'] as const) {
        expect(judgeCausal(history, casRegister, { level }).verdict).toBe('ok')
      }
    }),
    { seed: 1, numRuns: 500 },
  )
})
