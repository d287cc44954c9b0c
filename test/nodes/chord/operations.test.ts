import { describe, expect, test } from 'vitest'
import type { History } from '../../../checks/history.ts'
import { readsWhatWasWritten } from '../../../nodes/chord/properties/operations.ts'

const NO_NODES = { nowMs: 0, nodes: [], node: () => undefined }

/** The first operation writes `one` to `a`, which makes version 1; the second reads. */
function verdictOf(key: string, found: unknown) {
  const history: History = [
    { input: { action: 'put', key: 'a', value: 'one' }, output: null },
    { input: { action: 'get', key }, output: found },
  ].map((asked, id) => ({ id, process: 'c1', invokedAtMs: 2 * id, returnedAtMs: 2 * id + 1, outcome: 'ok', ...asked }))
  return readsWhatWasWritten.check(history, NO_NODES).verdict
}

describe('the Chord read check', () => {
  test.each([
    ['accepts the written value', 'a', { value: 'one', version: 1 }, 'ok'],
    ['accepts an empty result', 'a', null, 'ok'],
    ['rejects another value with that version', 'a', { value: 'two', version: 1 }, 'violated'],
    ['rejects a version that was never written', 'a', { value: 'one', version: 7 }, 'violated'],
    ['rejects the value of another key', 'b', { value: 'one', version: 1 }, 'violated'],
  ])('%s', (_what, key, found, verdict) => {
    expect(verdictOf(key, found)).toBe(verdict)
  })
})
