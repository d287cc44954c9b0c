import { canonical } from '../../plain.ts'
import { excerpt, FormatError, LONGEST_LINE } from '../lines.ts'
import { Pairing } from '../pairing.ts'
import type { EventType, HistoryParser, RecordedCall, Recording } from '../recording.ts'
import { CUT, EdnReader, Tuple } from './reader.ts'

const LEFT_CURLY = '{'.charCodeAt(0)
const RIGHT_CURLY = '}'.charCodeAt(0)
const COLON = ':'.charCodeAt(0)
const LEFT_SQUARE = '['.charCodeAt(0)
const RIGHT_SQUARE = ']'.charCodeAt(0)
const LEFT_ROUND = '('.charCodeAt(0)
const RIGHT_ROUND = ')'.charCodeAt(0)
const HASH = '#'.charCodeAt(0)

const NANOSECONDS_PER_MILLISECOND = 1e6
const TYPES: ReadonlySet<unknown> = new Set([':invoke', ':ok', ':fail', ':info'])
/** The process name for histories that specify none. */
const ONLY_CLIENT = 'client'
const EXPECTED = 'expected a map such as {:process 0, :type :invoke, :f :read, :value nil}'

/** The raw values of the relevant fields of an event. */
class Fields {
  process: unknown = undefined
  type: unknown = undefined
  f: unknown = undefined
  key: unknown = undefined
  value: unknown = null
  time: unknown = undefined
  error: unknown = undefined
}

function keep(fields: Fields, name: unknown, value: unknown): void {
  if (name === ':process') fields.process = value
  else if (name === ':type') fields.type = value
  else if (name === ':f') fields.f = value
  else if (name === ':key') fields.key = value
  else if (name === ':value') fields.value = value
  else if (name === ':time') fields.time = value
  else if (name === ':error') fields.error = value
}

/**
 * Parses Jepsen's `history.edn`: one map per invocation or completion, optionally inside a vector. It reads `:process`,
 * `:type`, `:f`, `:value`, `:time` (nanoseconds), `:error` and `:key`, and ignores other fields. Client processes are
 * numbers or strings; nemesis events have a keyword and are skipped. If no event has a process, all belong to one
 * client.
 */
export class EdnHistoryParser implements HistoryParser {
  private readonly reader = new EdnReader()
  private readonly pairing = new Pairing()
  private readonly processes = new Map<number, string>()
  /** Undefined before the first event. */
  private hasProcesses: boolean | undefined
  /** The field names of the previous map, which usually predict those of the next. */
  private readonly names: string[] = []
  /** The position relative to the enclosing vector, or `bare` if there is none. */
  private place: 'before' | 'bare' | 'inside' | 'after' = 'before'
  private closing = RIGHT_SQUARE
  /** An incomplete form is retried only once the buffer has doubled, so that long forms parse in linear time. */
  private nextTryAt = 0

  push(text: string): void {
    this.reader.push(text)
    const { rest } = this.reader
    if (rest >= this.nextTryAt || rest > LONGEST_LINE) this.readAll()
  }

  end(): Recording {
    this.reader.close()
    this.readAll()
    return this.pairing.end()
  }

  private readAll(): void {
    const { reader } = this
    let start = reader.position
    try {
      while (this.next()) start = reader.position
      this.nextTryAt = 0
    } catch (error) {
      if (error !== CUT) throw error
      reader.rewind(start)
      if (reader.rest > LONGEST_LINE) {
        reader.refuse(`the event exceeds the limit of ${LONGEST_LINE} characters`)
      }
      this.nextTryAt = 2 * reader.rest
    }
  }

  /** Reads one event or one enclosing bracket. Returns false at the end of the input. */
  private next(): boolean {
    const { reader } = this
    const here = reader.peek()
    if (here !== here) {
      if (this.place === 'inside') reader.refuse('the vector of events is not closed; the file may be truncated')
      return false
    }
    const opens = here === LEFT_SQUARE || here === LEFT_ROUND
    if (this.place === 'before' && opens) {
      reader.take()
      this.place = 'inside'
      this.closing = here === LEFT_SQUARE ? RIGHT_SQUARE : RIGHT_ROUND
    } else if (this.place === 'inside' && here === this.closing) {
      reader.take()
      this.place = 'after'
    } else if (this.place === 'after') reader.refuse('unexpected text after the vector of events')
    else this.event(here, reader.lineAt(reader.position))
    return true
  }

  private event(first: number, line: number): void {
    const { reader } = this
    if (this.place === 'before') this.place = 'bare'
    if (first === HASH) {
      reader.take()
      reader.token()
    }
    if (reader.peek() !== LEFT_CURLY) reader.refuse(EXPECTED)
    reader.take()
    const fields = this.fields()
    const { process, type, time, error } = fields
    this.hasProcesses ??= process !== undefined
    if (process === undefined && this.hasProcesses) {
      throw new FormatError(line, `${EXPECTED}, but this map has no :process`)
    }
    if (process !== undefined && !isClient(process)) return
    if (!TYPES.has(type)) throw new FormatError(line, `:type must be :invoke, :ok, :fail or :info${found(type)}`)
    this.pairing.add({
      line,
      type: (type as string).slice(1) as EventType,
      process: process === undefined ? ONLY_CLIENT : this.nameOf(process),
      call: callOf(fields),
      timeMs: typeof time === 'number' ? time / NANOSECONDS_PER_MILLISECOND : undefined,
      error: error === undefined || error === null ? undefined : nameIn(error),
    })
  }

  /** Reads the fields of a map, including its closing brace. */
  private fields(): Fields {
    const { reader, names } = this
    const fields = new Fields()
    let count = 0
    for (let here = reader.peek(); here !== RIGHT_CURLY; here = reader.peek()) {
      const name = here === COLON ? reader.token(names[count]) : reader.read()
      names[count++] = name as string
      keep(fields, name, reader.read())
    }
    reader.take()
    return fields
  }

  private nameOf(process: number | string): string {
    if (typeof process === 'string') return process
    let name = this.processes.get(process)
    if (name === undefined) this.processes.set(process, (name = String(process)))
    return name
  }
}

/** Converts an event's fields to a call, unpacking an independent-key tuple. */
export function callOf({ f, key, value }: Pick<Fields, 'f' | 'key' | 'value'>): RecordedCall {
  const name = f === undefined ? 'txn' : nameIn(f)
  if (value instanceof Tuple) return { f: name, key: value.key, value: value.value }
  return key === undefined ? { f: name, value } : { f: name, key, value }
}

/** Clients are numbers or strings. Keywords such as `:nemesis` are not clients. */
function isClient(process: unknown): process is number | string {
  return typeof process === 'number' || (typeof process === 'string' && !process.startsWith(':'))
}

/** A keyword without its colon; anything else as text. */
function nameIn(value: unknown): string {
  if (typeof value !== 'string') return canonical(value)
  return value.startsWith(':') ? value.slice(1) : value
}

function found(value: unknown): string {
  return value === undefined ? '' : `, not ${excerpt(typeof value === 'string' ? value : canonical(value))}`
}
