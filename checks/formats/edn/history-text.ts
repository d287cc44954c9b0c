import { excerpt, FormatError } from '../lines.ts'
import type { EventType, RecordedEvent } from '../recording.ts'
import { callOf } from './history.ts'
import { EdnReader } from './reader.ts'

const LINE = /^(?<process>[^\s:[{]+|:\S+)\s+:(?<type>invoke|ok|fail|info)\s+(?<f>:\S+)(?:\s+(?<rest>.*))?$/

/** Matches the start of a `history.txt` line, for format detection. */
export const HISTORY_TEXT_BEGINNING = /^\[?\s*(?:[^\s:[{("#;]+|:\S+)\s+:(?:invoke|ok|fail|info)\s+:/

/**
 * Parses a line of Jepsen's `history.txt`: process, type, function, EDN value and optional error, possibly in brackets.
 * The format has no timestamps. Nemesis events, whose process is a keyword, are skipped.
 */
export function historyTextEvent(content: string, line: number): RecordedEvent | undefined {
  const { process, type, f, rest } = LINE.exec(withoutBrackets(content))?.groups ?? {}
  if (process === undefined) {
    throw new FormatError(line, `expected "PROCESS :TYPE :FUNCTION VALUE", found "${excerpt(content)}"`)
  }
  if (process.startsWith(':')) return undefined
  const { value, error } = valueAndError(rest ?? 'nil', line)
  return {
    line,
    type: type as EventType,
    process,
    call: callOf({ f, key: undefined, value }),
    timeMs: undefined,
    error,
  }
}

function withoutBrackets(content: string): string {
  return content.startsWith('[') && content.endsWith(']') ? content.slice(1, -1).trim() : content
}

/** The first EDN form is the value, and any text after it is the error. */
function valueAndError(text: string, line: number): { readonly value: unknown; readonly error: string | undefined } {
  const reader = new EdnReader()
  reader.push(text)
  reader.close()
  try {
    const value = reader.read()
    const error = text.slice(reader.position).trim().replace(/^:/, '')
    return { value, error: error === '' ? undefined : error }
  } catch (error) {
    if (error instanceof FormatError) throw new FormatError(line, error.sentence)
    throw error
  }
}
