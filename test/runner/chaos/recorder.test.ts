import { expect, test } from 'vitest'
import { seesWrites } from '../../../nodes/dht/properties/sees-writes.ts'
import { ChaosRecorder } from '../../../runner/chaos/recorder.ts'

/** Checks a history that writes `early` with the given outcome, writes `late`, and then reads only `early`. */
function verdictAfter(outcome: 'ok' | 'info') {
  let nowMs = 0
  const recorder = new ChaosRecorder(
    () => ++nowMs,
    () => {},
  )
  const client = recorder.forClient('c1')
  client.invoke(0, { action: 'put', key: 'birch', value: 'early', saw: null })
  if (outcome === 'ok') client.ok(0, { attempts: 1 })
  else client.info(0, 'no answer in time')
  client.invoke(1, { action: 'put', key: 'birch', value: 'late', saw: null })
  client.ok(1, { attempts: 1 })
  client.invoke(2, { action: 'get', key: 'birch' })
  client.ok(2, { values: ['early'], isComplete: true })
  return seesWrites.check(recorder.history, { nowMs, nodes: [], node: () => undefined }).verdict
}

test('a write that its client gave up on may take effect later, as in simulation', () => {
  expect(verdictAfter('info')).toBe('ok')
})

test('an acknowledged write may not take effect after a later write', () => {
  expect(verdictAfter('ok')).toBe('violated')
})
