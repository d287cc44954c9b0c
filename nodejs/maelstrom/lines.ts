import type { NodeId } from '../../sim/machine/machine.ts'

/** A message as a program reads and writes it. */
export interface Line {
  readonly id?: number
  readonly src: NodeId
  readonly dest: NodeId
  readonly body: Readonly<Record<string, unknown>>
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g
const WRAPPED_INTEGER = /\{"\$integer":"(-?\d+)"\}/g
const FIELDS = new Set(['id', 'src', 'dest', 'body'])
const MAX_QUOTED_LENGTH = 200

/** Go programs use 64-bit ids and timestamps, which `JSON.parse` would round. They travel as `{ $integer: digits }`. */
function wrapLargeIntegers(text: string): string {
  return text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `{"$integer":"${token}"}` : token,
  )
}

export function formatLine(line: Line): string {
  return `${JSON.stringify(line).replace(WRAPPED_INTEGER, '$1')}\n`
}

/** Returns the message on a line of output, or an error message. */
export function parseLine(text: string): Line | string {
  const quoted = text.length > MAX_QUOTED_LENGTH ? `${text.slice(0, MAX_QUOTED_LENGTH)}...` : text
  let line: Partial<Line> | null
  try {
    line = JSON.parse(text) as Partial<Line> | null
  } catch {
    return `the program printed "${quoted}", which is not JSON. Standard output is for messages: log to standard error`
  }
  const { src, dest, body } = line ?? {}
  if (typeof src !== 'string' || typeof dest !== 'string' || typeof body !== 'object' || !body || Array.isArray(body))
    return `the program printed ${quoted}, but a message needs "src", "dest" and an object as "body"`
  const extra = Object.keys(line!).find((name) => !FIELDS.has(name))
  if (extra !== undefined) return `the program sent a message with the field "${extra}" outside its "body"`
  return (/\d{16}/.test(text) ? JSON.parse(wrapLargeIntegers(text)) : line) as Line
}
