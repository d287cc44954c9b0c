import type { Millis } from '../machine/machine.ts'

/** What a machine reads from a clock that stands at `us`. Both of its clocks count whole microseconds. */
export function clockReadingMs(us: number): Millis {
  return Math.floor(us) / 1000
}
