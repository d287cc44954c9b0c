import { expect, test } from 'vitest'
import { monitor } from '../../../nodes/monitor/monitor.ts'
import type { MonitorState } from '../../../nodes/monitor/state/monitor.ts'
import { supervisorNode } from '../../../nodes/supervisor/supervisor-node.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { HandDriven } from '../support/hand-driven.ts'

const CHECK_INTERVAL_MS = 5_000
const START_PERIOD_MS = 60_000
/** Three missed checks, counted from the last one that was answered. */
const AFTER_SILENCE_MS = 3 * CHECK_INTERVAL_MS
/** The first miss that counts is the one at the end of the start period. */
const AFTER_START_MS = START_PERIOD_MS + 2 * CHECK_INTERVAL_MS

const changed = (status: string) => ({ type: 'ProcessChanged', name: 'worker', status, starts: 1, reason: null })

function watchWorker(options: object = { startPeriodMs: START_PERIOD_MS }) {
  const machine = monitor({ monitors: ['m1'], nodes: [{ node: 'worker', supervisor: 'host' }], ...options })
  const leader = new HandDriven<MonitorState>(machine as AnyMachine, 'm1')
  const ping = () => {
    leader.ctx.timers.clear()
    leader.ctx.now += CHECK_INTERVAL_MS
    return leader.fire('check')[0]!.message['message'] as { id: number }
  }
  return {
    answer: () => leader.receive('worker', { type: 'health/Ok', message: { type: 'Ok', id: ping().id, upMs: 1 } }),
    report: (status: string) => leader.receive('host', changed(status)),
    /** Leaves every ping unanswered, and returns how long the monitor takes to stop the worker. */
    silenceMs: () => {
      const beganMs = leader.ctx.now
      for (let check = 0; check < 100; check++) {
        ping()
        const [timeout] = leader.ctx.timers.keys()
        if (leader.fire(timeout!).some(({ message }) => message.type === 'StopProcess')) return leader.ctx.now - beganMs
      }
      return Infinity
    },
  }
}

test('a node that starts with the monitor gets the start period, and is stopped if it hangs throughout', () => {
  expect(watchWorker().silenceMs()).toBe(AFTER_START_MS)
  expect(watchWorker({}).silenceMs()).toBe(AFTER_SILENCE_MS)
})

test('each revival begins a start period, and the first answer ends it', () => {
  const { answer, report, silenceMs } = watchWorker()
  answer()
  expect(silenceMs()).toBe(AFTER_SILENCE_MS)
  report('stopped')
  expect(silenceMs()).toBe(AFTER_START_MS)
  report('stopped')
  answer()
  expect(silenceMs()).toBe(AFTER_SILENCE_MS)
})

test.each([
  [['restarting', 'running'], AFTER_START_MS],
  [['running', 'given up'], AFTER_SILENCE_MS],
])('after its supervisor has reported %j, a silent node is stopped in %i ms', (statuses, expectedMs) => {
  const { answer, report, silenceMs } = watchWorker()
  answer()
  for (const status of statuses) report(status)
  expect(silenceMs()).toBe(expectedMs)
})

test('a supervisor tells its watchers of a start that nobody asked for, and an asker only once', () => {
  const host = new HandDriven(supervisorNode('local', [], ['m1']) as AnyMachine, 'host')
  expect(host.receive('local', changed('running'))).toMatchObject([{ to: 'm1' }])
  host.receive('m1', { type: 'StopProcess', name: 'worker' })
  expect(host.receive('local', changed('stopped'))).toMatchObject([{ to: 'm1' }])
})
