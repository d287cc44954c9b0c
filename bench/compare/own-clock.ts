/** Imported before a program that runs in turns: its `performance.now` leaves out the turns of others. */
import { readFileSync } from 'node:fs'

const file = process.env['PETREL_STOPPED_MS_FILE']!
const stoppedMs = (): number => Number(readFileSync(file, 'utf8'))
const realNow = performance.now.bind(performance)

performance.now = (): number => {
  for (;;) {
    const beforeMs = stoppedMs()
    const nowMs = realNow()
    // It may be stopped between any two of these lines.
    if (stoppedMs() === beforeMs) return nowMs - beforeMs
  }
}
