import { excerpt, FormatError } from './lines.ts'
import type { EventType, RecordedEvent } from './recording.ts'

/** Nemesis lines are skipped, because their values have no fixed format. */
const NEMESIS = /^INFO\s+jepsen\.util - :nemesis\s/
const LINE = /^INFO\s+jepsen\.util - (\d+)\s+:(invoke|ok|fail|info)\s+:(read|write|cas)\s+(.+)$/
const PAIR = /^\[(-?\d+|nil) (-?\d+|nil)\]$/
const TIMED_OUT = ':timed-out'

/**
 * Parses a line of Jepsen's log for an etcd compare-and-set register, which has no timestamps. A `cas` that fails
 * without a timeout counts as a mismatch.
 */
export function etcdEvent(content: string, line: number): RecordedEvent | undefined {
  if (NEMESIS.test(content)) return undefined
  const [, process, type, f, text] = LINE.exec(content) ?? []
  if (process === undefined || f === undefined || text === undefined) {
    const found = excerpt(content)
    throw new FormatError(line, `expected "INFO  jepsen.util - PROCESS :TYPE :ACTION VALUE", found "${found}"`)
  }
  const timedOut = text === TIMED_OUT
  const mismatch = type === 'fail' && f === 'cas' && !timedOut
  const value = timedOut ? null : f === 'cas' ? pairOf(line, text) : numberOf(line, text)
  return {
    line,
    type: type as EventType,
    process,
    call: { f, value },
    timeMs: undefined,
    error: timedOut ? 'timed out' : undefined,
    ...(mismatch ? { observed: true } : {}),
  }
}

function pairOf(line: number, text: string): readonly unknown[] {
  const [, expected, next] = PAIR.exec(text) ?? []
  if (expected === undefined || next === undefined) {
    throw new FormatError(line, `expected [OLD NEW], found "${excerpt(text)}"`)
  }
  return [numberOf(line, expected), numberOf(line, next)]
}

function numberOf(line: number, text: string): number | null {
  if (text === 'nil') return null
  if (!/^-?\d+$/.test(text)) throw new FormatError(line, `expected a number or nil, found "${excerpt(text)}"`)
  return Number(text)
}
