import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { spawn } from '../../support/child-process.ts'
import { ROOT } from '../../support/compiler.ts'

/** The hook on timers cannot be removed, so each case has a process of its own. */
async function outputOf(program: string) {
  const agent = pathToFileURL(join(ROOT, 'dist/service-checks/agent'))
  const source = `import { setPaused, watchTimers } from '${agent}/timers.js'
    import { state } from '${agent}/state.js'
    watchTimers(); ${program}`
  return (await spawn(process.execPath, ['--input-type=module', '-e', source]).stdout.toArray()).join('')
}

test('a timeout fires although short pauses never cease, as when a test polls', async () => {
  const output = await outputOf(`
    const polls = setInterval(() => [true, false].forEach(setPaused), 20)
    setTimeout(() => { console.log('fired'); clearInterval(polls) }, 500)`)
  expect(output).toBe('fired\n')
})

test('a timeout waits for the end of a long pause', async () => {
  const output = await outputOf(`
    setPaused(true)
    setTimeout(() => console.log('fired'), 500)
    let ticks = 0
    const pause = setInterval(() => { if (++ticks < 6) return; console.log('resumed'); setPaused(false); clearInterval(pause) }, 300)`)
  expect(output).toBe('resumed\nfired\n')
})

test('an interval does not count the time for which another process runs trials', async () => {
  const output = await outputOf(`
    setPaused(true)
    const flush = setInterval(() => { console.log('fired'); clearInterval(flush) }, 500)
    let ticks = 0
    const pause = setInterval(() => { if (++ticks < 4) return; console.log('resumed'); setPaused(false); clearInterval(pause) }, 300)`)
  expect(output).toBe('resumed\nfired\n')
})

test.each([
  ['setInterval', true, 'resumed\nfired\n'],
  ['setTimeout', true, 'resumed\nfired\n'],
  ['setInterval', false, 'fired\nresumed\n'],
  ['setTimeout', false, 'fired\nresumed\n'],
])('a short %s waits for a pause if the process calls a server in the background: %s', async (set, calls, expected) => {
  const output = await outputOf(`
    setPaused(true)
    state.callsInBackground = ${calls}
    const job = ${set}(() => { console.log('fired'); clearInterval(job) }, 20)
    const { setTimeout: delay } = await import('node:timers/promises')
    state.callsInBackground = false
    const pause = delay(100)
    state.callsInBackground = ${calls}
    await pause
    console.log('resumed')
    setPaused(false)`)
  expect(output).toBe(expected)
})
