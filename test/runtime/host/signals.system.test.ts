import { expect, test } from 'vitest'
import { heedSignals } from '../../../runtime/host/signals.ts'
import { hosted } from './support/hosted.ts'

/** Simulates SIGTERM by calling only the most recently added listener. */
function simulateSigterm(): void {
  const listener = process.listeners('SIGTERM').at(-1) as (signal: NodeJS.Signals) => void
  listener('SIGTERM')
}

test('a signal received during startup stops the node gracefully once it has started', async () => {
  const before = process.listenerCount('SIGTERM')
  const signals = heedSignals()
  simulateSigterm()
  const node = await hosted('a', {})
  expect(await signals.stop(node)).toMatchObject({ how: 'stopped' })
  expect(process.listenerCount('SIGTERM')).toBe(before)
})

test('a signal stops a running node, and release() removes the signal listeners', async () => {
  const before = process.listenerCount('SIGTERM')
  heedSignals().release()
  expect(process.listenerCount('SIGTERM')).toBe(before)
  const signals = heedSignals()
  const node = await hosted('a', {})
  const ended = signals.stop(node)
  simulateSigterm()
  expect(await ended).toMatchObject({ how: 'stopped' })
})
