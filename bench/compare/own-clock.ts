/** Preloaded into a time-sliced program, so that `performance.now` excludes the time that it was suspended. */
import { readFileSync } from 'node:fs'

const file = process.env['PETREL_STOPPED_MS_FILE']!
const stoppedMs = (): number => Number(readFileSync(file, 'utf8'))
const realNow = performance.now.bind(performance)

performance.now = (): number => {
  for (;;) {
    const beforeMs = stoppedMs()
    const nowMs = realNow()
    // Retry if the process was suspended between the two reads.
    if (stoppedMs() === beforeMs) return nowMs - beforeMs
  }
}
