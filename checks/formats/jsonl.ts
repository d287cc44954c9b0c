import { JsonElementReader } from './json-elements.ts'
import { MAX_DEPTH, excerpt, FormatError, LineReader } from './lines.ts'
import { Pairing } from './pairing.ts'
import type { EventType, HistoryParser, RecordedCall, RecordedOperation, Recording } from './recording.ts'
import { WholeOperations } from './whole-operations.ts'

/** A parsed line whose field types have been validated. */
export interface JsonLine {
  readonly type: EventType
  readonly process: string | number
  readonly f?: string
  readonly key?: unknown
  readonly value?: unknown
  readonly input?: unknown
  readonly output?: unknown
  readonly observed?: boolean
  readonly error?: unknown
  readonly time?: number
  readonly index?: number
  readonly invoked?: number
  readonly returned?: number | null
}

/** Detects multi-line JSON: an array, or an opening brace alone on its line. */
const MANY_LINES = /^\s*(?:\[|\{[ \t\r]*\n)/
const REVEALS_LAYOUT = /^\s*(?:[^\s{]|\{[ \t\r]*(?:\n|\S))/

const REQUIRED_FIELDS = ['type', 'process']

const ANY = () => true
const isNumber = (value: unknown) => typeof value === 'number'
const isText = (value: unknown) => typeof value === 'string'

interface Field {
  readonly fits: (value: unknown) => boolean
  readonly what: string
}

/** Every field that a line may have, and what it must be. */
const FIELDS: ReadonlyMap<string, Field> = new Map<string, Field>([
  [
    'type',
    {
      fits: (value) => value === 'invoke' || value === 'ok' || value === 'fail' || value === 'info',
      what: '"invoke", "ok", "fail" or "info"',
    },
  ],
  ['process', { fits: (value) => isText(value) || isNumber(value), what: 'a string or a number' }],
  ['f', { fits: isText, what: 'a string' }],
  ['key', { fits: ANY, what: '' }],
  ['value', { fits: ANY, what: '' }],
  ['input', { fits: ANY, what: '' }],
  ['output', { fits: ANY, what: '' }],
  ['observed', { fits: (value) => typeof value === 'boolean', what: 'true or false' }],
  ['error', { fits: ANY, what: '' }],
  ['time', { fits: isNumber, what: 'a number of milliseconds' }],
  ['index', { fits: isNumber, what: 'a number' }],
  ['invoked', { fits: isNumber, what: 'a number of milliseconds' }],
  ['returned', { fits: (value) => isNumber(value) || value === null, what: 'a number of milliseconds, or null' }],
])

/**
 * One JSON object a line, in one of two forms. Either one line per invocation and completion, in order:
 * `{"type":"invoke","process":"c1","f":"write","key":"x","value":1,"time":12.5}`, later `{"type":"ok","process":"c1"}`;
 * or one for each operation, in any order:
 * `{"type":"ok","process":"c1","f":"read","key":"x","output":1,"invoked":20,"returned":21.5}`. Times are in
 * milliseconds. The objects may also be elements of an array, or span several lines.
 */
export class JsonlParser implements HistoryParser {
  private readonly pairing = new Pairing()
  private readonly whole = new WholeOperations()
  private reader: LineReader | JsonElementReader | undefined
  /** Buffers the input until it is clear whether each line is one object. */
  private beginning = ''
  private form: 'events' | 'operations' | undefined
  private lastTimeMs = -Infinity

  push(text: string): void {
    if (this.reader !== undefined) {
      this.reader.push(text)
      return
    }
    this.beginning += text
    if (REVEALS_LAYOUT.test(this.beginning)) this.begin()
  }

  end(): Recording {
    this.begin().end()
    return this.form === 'operations' ? this.whole.end() : this.pairing.end()
  }

  private begin(): LineReader | JsonElementReader {
    if (this.reader !== undefined) return this.reader
    const visit = (content: string, line: number) => this.line(content, line)
    const Reader = MANY_LINES.test(this.beginning) ? JsonElementReader : LineReader
    this.reader = new Reader(visit)
    this.reader.push(this.beginning)
    this.beginning = ''
    return this.reader
  }

  private line(content: string, line: number): void {
    const record = recordOf(content, line)
    if (record.process === 'nemesis') return
    const form = record.invoked === undefined ? 'events' : 'operations'
    if (this.form !== undefined && this.form !== form) {
      const what = form === 'events' ? 'has no "invoked"' : 'has "invoked"'
      throw new FormatError(
        line,
        `this line ${what}, unlike the lines above. Use either one line per operation or one line per event throughout`,
      )
    }
    this.form = form
    if (form === 'events') this.event(record, line)
    else this.whole.add(operationOf(record, line), line)
  }

  private event(record: JsonLine, line: number): void {
    const { type, process, time, error, observed } = record
    if (time !== undefined) {
      if (time < this.lastTimeMs) {
        throw new FormatError(
          line,
          `the time ${time} is earlier than ${this.lastTimeMs} on a previous line. Sort the lines by time, or omit all times to use the line order`,
        )
      }
      this.lastTimeMs = time
    }
    if (record.returned !== undefined) throw new FormatError(line, '"returned" requires "invoked"')
    this.pairing.add({
      line,
      type,
      process: String(process),
      call: type === 'invoke' ? callOf(record, line) : answerOf(record),
      timeMs: time,
      error: textOf(error),
      observed,
      strayResult: strayResultOf(record),
    })
  }
}

function recordOf(content: string, line: number): JsonLine {
  let record: unknown
  try {
    record = JSON.parse(content)
  } catch {
    const cut = content.startsWith('{') && !content.endsWith('}')
    const why = cut ? 'the line ends in the middle; it may have been cut off' : `invalid JSON: ${excerpt(content)}`
    throw new FormatError(line, why)
  }
  if (typeof record !== 'object' || record === null || Array.isArray(record)) {
    throw new FormatError(line, `expected a JSON object, found ${excerpt(content)}`)
  }
  if (mayBeDeep(content) && isDeeper(record, MAX_DEPTH)) {
    throw new FormatError(line, `values are nested more than ${MAX_DEPTH} deep`)
  }
  for (const name of Object.keys(record)) {
    const value = (record as Record<string, unknown>)[name]
    const field = FIELDS.get(name)
    if (field === undefined) {
      rejectMisspelling(name, record, line)
      continue
    }
    if (!field.fits(value)) {
      throw new FormatError(line, `"${name}" must be ${field.what}, not ${excerpt(JSON.stringify(value))}`)
    }
  }
  for (const name of REQUIRED_FIELDS) {
    if (!Object.hasOwn(record, name)) throw new FormatError(line, `the field "${name}" is missing`)
  }
  refuseInexact(content, line)
  return record as JsonLine
}

/** Unknown fields are ignored, unless they look like a misspelling of a known field that is absent. */
function rejectMisspelling(name: string, record: object, line: number): void {
  const meant = [...FIELDS.keys()].find((known) => !Object.hasOwn(record, known) && isNearly(name, known))
  if (meant !== undefined) throw new FormatError(line, `unknown field "${name}"; did you mean "${meant}"?`)
}

/** Whether two names differ by one substitution, insertion, deletion or transposition. */
function isNearly(name: string, known: string): boolean {
  if (name.length < 3 || Math.abs(name.length - known.length) > 1) return false
  let same = 0
  while (same < known.length && name[same] === known[same]) same++
  const [left, right] = [name.slice(same), known.slice(same)]
  const isSwapped = left[0] === right[1] && left[1] === right[0] && left.slice(2) === right.slice(2)
  return isSwapped || left.slice(1) === right.slice(1) || left.slice(1) === right || left === right.slice(1)
}

/** Counts brackets, a cheap test that lets most lines skip the depth check. */
function mayBeDeep(content: string): boolean {
  if (content.length <= 2 * MAX_DEPTH) return false
  let brackets = 0
  for (let at = 0; at < content.length; at++) {
    const character = content[at]
    if ((character === '[' || character === '{') && ++brackets > MAX_DEPTH) return true
  }
  return false
}

function isDeeper(value: unknown, deepest: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return deepest === 0 || Object.values(value).some((inner) => isDeeper(inner, deepest - 1))
}

const LONG_NUMBER = /\d{16}/
const NUMBERS = /-?\d[\d.eE+-]*/g
const WHOLE_NUMBER = /^-?\d{16,}$/

/** Rejects integers that JSON parsing would round, since distinct values could become equal. */
function refuseInexact(content: string, line: number): void {
  if (!LONG_NUMBER.test(content)) return
  for (const [digits] of outsideStrings(content).matchAll(NUMBERS)) {
    if (WHOLE_NUMBER.test(digits) && !Number.isSafeInteger(Number(digits))) {
      throw new FormatError(line, `the number ${excerpt(digits)} is too large to be exact: write it as a string`)
    }
  }
}

/** Removes the strings from a line of JSON. A regular expression would overflow the stack on long ones. */
function outsideStrings(content: string): string {
  const parts: string[] = []
  let from = 0
  for (let quote = content.indexOf('"'); quote !== -1; quote = content.indexOf('"', from)) {
    parts.push(content.slice(from, quote))
    from = endOfString(content, quote) + 1
  }
  return [...parts, content.slice(from)].join(' ')
}

function endOfString(content: string, quote: number): number {
  let end = content.indexOf('"', quote + 1)
  while (isEscaped(content, end)) end = content.indexOf('"', end + 1)
  return end
}

/** Whether an odd number of backslashes precedes the position. */
function isEscaped(content: string, at: number): boolean {
  let before = at
  while (content[before - 1] === '\\') before--
  return (at - before) % 2 === 1
}

function callOf(record: JsonLine, line: number): RecordedCall {
  const { f, key, value = null, input } = record
  if (input !== undefined)
    return { ...callFromInput(input), ...(f === undefined ? {} : { f }), ...(key === undefined ? {} : { key }), input }
  if (f === undefined) throw new FormatError(line, 'the operation has no name. Add "f" or "input"')
  return key === undefined ? { f, value } : { f, key, value }
}

/** An object input names its operation in `action` or `f`. */
function callFromInput(input: unknown): RecordedCall {
  const record: { readonly [field: string]: unknown } = typeof input === 'object' ? { ...input } : {}
  const f = [record['action'], record['f']].find((name) => typeof name === 'string')
  return { f: (f as string | undefined) ?? '', key: record['key'], value: record['value'] ?? null }
}

function answerOf({ f = '', key, value, output }: JsonLine): RecordedCall {
  return { f, key, value: output === undefined ? value : output }
}

const RESULT_NAME =
  /^(?:res|results?|resp|response|reply|answer|ret|return|retval|return_?value|out|output|val|value|data|body|found)$/i

function strayResultOf(record: JsonLine): string | undefined {
  if (record.type !== 'ok' || record.output !== undefined) return undefined
  return Object.keys(record).find((name) => !FIELDS.has(name) && RESULT_NAME.test(name))
}

function textOf(error: unknown): string | undefined {
  if (error === undefined || error === null) return undefined
  return typeof error === 'string' ? error : JSON.stringify(error)
}

function operationOf(record: JsonLine, line: number): Omit<RecordedOperation, 'id'> {
  const { type, process, output, invoked, returned, error, observed } = record
  if (type === 'invoke') throw new FormatError(line, 'a line with "invoked" must have the type "ok", "fail" or "info"')
  if (record.time !== undefined) throw new FormatError(line, '"time" cannot be combined with "invoked"')
  const returnedAtMs = returned ?? Infinity
  if (returnedAtMs < invoked!)
    throw new FormatError(line, `the operation returned at ${returned}, before it was invoked`)
  if (type === 'ok' && returnedAtMs === Infinity) throw new FormatError(line, 'an "ok" operation requires "returned"')
  const operation: Omit<RecordedOperation, 'id'> = {
    process: String(process),
    input: callOf(record, line),
    invokedAtMs: invoked!,
    returnedAtMs,
    outcome: type,
    // If the line has `input`, `value` cannot be the argument, so it is taken as the result.
    output: output === undefined && record.input !== undefined ? record.value : output,
    reason: textOf(error),
  }
  const strayResult = strayResultOf(record)
  if (strayResult !== undefined) operation.strayResult = strayResult
  if (observed !== undefined) operation.observed = observed
  return operation
}
