/** Tells the results of the last command from those that earlier commands have left among the reports. */
import { existsSync, readFileSync } from 'node:fs'

/** A result in the folder of reports. */
export interface Saved {
  /** Undefined in a result of an earlier release. */
  readonly command: string | undefined
  readonly savedAtMs: number
}

/** The position of a process's start time in /proc/PID/stat, counted from the field after its name. */
const START_TIME_FIELD = 19

/** Equal in all the threads and worker processes of one test runner. */
export function identifyCommand(): string {
  // vitest and jest have a channel to each of their worker processes, and node:test sets this variable.
  const isWorker = process.send !== undefined || process.env['NODE_TEST_CONTEXT'] !== undefined
  const pid = isWorker ? process.ppid : process.pid
  // In a container, each command may have the same pid.
  const statusFile = `/proc/${pid}/stat`
  const fields = existsSync(statusFile) ? readFileSync(statusFile, 'utf8').split(') ').at(-1)!.split(' ') : []
  return [pid, fields[START_TIME_FIELD]].join(' ').trim()
}

export function findLastCommand(results: readonly Saved[]): Saved['command'] {
  return results.toSorted((a, b) => a.savedAtMs - b.savedAtMs).at(-1)?.command
}
