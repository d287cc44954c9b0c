import { Decoder, type Input, type Parsing, textOf } from './decoder.ts'
import { type MysqlColumn, MysqlFields, type MysqlValue } from './mysql-values.ts'
import { concatBytes } from '../encoding/bytes.ts'

export const CAPABILITIES = {
  compress: 1 << 5,
  protocol41: 1 << 9,
  ssl: 1 << 11,
  secureConnection: 1 << 15,
  multiStatements: 1 << 16,
  multiResults: 1 << 17,
  pluginAuth: 1 << 19,
  deprecateEof: 1 << 24,
  zstd: 1 << 26,
  queryAttributes: 1 << 27,
  connectWithDatabase: 1 << 3,
} as const
export const MARIADB_CAPABILITIES = { extendedMetadata: 1 << 3, cacheMetadata: 1 << 4 } as const
export const MAX_PACKET_BYTES = 0xffffff
/** The fixed start of a login. On its own, it is a request for TLS. */
export const LOGIN_HEAD_BYTES = 32
export const OK = 0
export const ERROR = 0xff
const LOCAL_FILE = 0xfb
const EOF = 0xfe
const STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8 } as const
const COMMANDS = new Map([
  [1, 'quit'],
  [2, 'use'],
  [3, 'query'],
  [9, 'statistics'],
  [14, 'ping'],
  [17, 'connect'],
  [22, 'prepare'],
  [23, 'execute'],
  [24, 'long data'],
  [25, 'close statement'],
  [31, 'reset connection'],
  [250, 'execute batch'],
])
const UNANSWERED = new Set(['quit', 'long data', 'close statement'])
/** MariaDB's id for the statement that was prepared last. */
const LAST_STATEMENT = 0xffffffff

export interface MysqlCommand {
  readonly name: string
  /** The SQL text of a query, or of a statement that is being prepared or executed. */
  readonly sql?: string | undefined
  readonly parameters?: readonly MysqlValue[]
}

/** The result of one statement. Columns and rows are kept as raw packets, because few callers need them decoded. */
export interface MysqlResult {
  readonly columns: readonly Uint8Array[]
  readonly rows: readonly Uint8Array[]
  readonly affectedRows?: number
  readonly warnings?: number
}

/** A complete response, with one result for each statement that succeeded. */
export interface MysqlResponse {
  readonly results: MysqlResult[]
  error?: { readonly errno: number; readonly sqlState: string; readonly message: string }
  inTransaction?: boolean
  autocommit?: boolean
}

/** A command, or a response together with the command that it answers. The server's greeting has neither. */
export interface MysqlMessage {
  readonly command?: MysqlCommand | undefined
  readonly response?: MysqlResponse
}

interface Prepared {
  readonly sql: string
  parameterCount: number
  types: readonly MysqlColumn[]
  columns: readonly Uint8Array[]
}

/** Reads a packet, with its continuations if it has 16 MiB or more. */
export function* mysqlPacket(input: Input<object>): Parsing<{ sequence: number; body: Uint8Array }> {
  const parts: Uint8Array[] = []
  let sequence: number | undefined
  do {
    const head = yield* input.bytes(4)
    sequence ??= head[3]!
    parts.push(yield* input.bytes(head[0]! | (head[1]! << 8) | (head[2]! << 16)))
  } while (parts.at(-1)!.length === MAX_PACKET_BYTES)
  return { sequence, body: concatBytes(parts) }
}

/** Decodes the client/server protocol of MySQL and MariaDB, without compression or cursors. */
export function mysqlDecoder(): Decoder<MysqlMessage> {
  const parser = new Parser()
  return new Decoder<MysqlMessage>((input, from) =>
    from === 'client' ? parser.request(input) : parser.response(input),
  )
}

class Parser {
  private hasGreeted = false
  private hasLoggedIn = false
  private capabilities = -1
  private mariadbCapabilities = -1
  private readonly pending: { command: MysqlCommand; statement?: Prepared | undefined }[] = []
  private readonly statements = new Map<number, Prepared>();

  *request(input: Input<MysqlMessage>): Parsing<MysqlMessage | undefined> {
    const { sequence, body } = yield* mysqlPacket(input)
    const fields = new MysqlFields(body)
    if (!this.hasLoggedIn) {
      if (body.length === LOGIN_HEAD_BYTES) return undefined
      this.hasLoggedIn = true
      this.capabilities &= fields.integer(4)
      this.mariadbCapabilities &= body[LOGIN_HEAD_BYTES - 4] ?? 0
      if (sequence > 2 || !this.has('protocol41')) throw new SyntaxError('invalid login')
      return this.sent({ name: 'connect' })
    }
    // Authentication data, or the contents of a local file.
    if (sequence !== 0) return undefined
    const name = COMMANDS.get(fields.integer(1)) ?? 'command'
    if (name === 'query') {
      const [count = 0] = this.has('queryAttributes') ? [fields.length(), fields.length()] : []
      this.parameters(fields, count, { types: [] })
      return this.sent({ name, sql: textOf(fields.rest) })
    }
    if (name === 'prepare') {
      const statement = { sql: textOf(fields.rest), parameterCount: 0, types: [], columns: [] }
      this.statements.set(LAST_STATEMENT, statement)
      return this.sent({ name, sql: statement.sql }, statement)
    }
    const statement = name.startsWith('execute') ? this.statements.get(fields.integer(4)) : undefined
    if (statement === undefined || name !== 'execute') return this.sent({ name, sql: statement?.sql }, statement)
    // The flags and the iteration count.
    fields.bytes(5)
    const count = this.has('queryAttributes') ? fields.length() : statement.parameterCount
    return this.sent({ name, sql: statement.sql, parameters: this.parameters(fields, count, statement) }, statement)
  }

  *response(input: Input<MysqlMessage>): Parsing<MysqlMessage | undefined> {
    let { body } = yield* mysqlPacket(input)
    if (!this.hasGreeted && body[0] !== ERROR) return this.greeting(new MysqlFields(body))
    const { command, statement } = this.pending[0] ?? {}
    if (command?.name === 'connect' && body[0] !== OK && body[0] !== ERROR) return undefined
    this.pending.shift()
    const response: MysqlResponse = { results: [] }
    if (command?.name === 'prepare' && body[0] === OK) yield* this.prepared(input, new MysqlFields(body), statement!)
    else if (command?.name !== 'statistics')
      while (yield* this.result(input, body, response, statement)) ({ body } = yield* mysqlPacket(input))
    return { command, response }
  }

  private has(capability: keyof typeof CAPABILITIES): boolean {
    return (this.capabilities & CAPABILITIES[capability]) !== 0
  }

  private sent(command: MysqlCommand, statement?: Prepared): MysqlMessage | undefined {
    if (UNANSWERED.has(command.name)) return undefined
    this.pending.push({ command, statement })
    return { command }
  }

  private greeting(fields: MysqlFields): MysqlMessage {
    if (fields.integer(1) !== 10 || !/^\d+\.\d/.test(fields.string())) throw new SyntaxError('invalid greeting')
    const [, low = 0, , high = 0, , mariadb = 0] = [13, 2, 3, 2, 7, 4].map((size) => fields.integer(size))
    this.capabilities &= low | (high << 16)
    this.mariadbCapabilities &= mariadb
    this.hasGreeted = true
    return {}
  }

  /** A client may leave out the types if they have not changed. */
  private parameters(fields: MysqlFields, count: number, known: Pick<Prepared, 'types'>): readonly MysqlValue[] {
    if (count === 0) return []
    if (count > 8 * fields.rest.length) throw new RangeError('invalid number of parameters')
    const nulls = fields.bytes(Math.ceil(count / 8))
    if (fields.integer(1) === 1)
      known.types = Array.from({ length: count }, () => ({
        type: fields.integer(1),
        isUnsigned: fields.integer(1) >= 0x80,
        name: this.has('queryAttributes') ? textOf(fields.value()) : '',
      }))
    return fields.binaryValues(known.types, nulls, 0)
  }

  private *definitions(input: Input<MysqlMessage>, count: number): Parsing<readonly Uint8Array[]> {
    const packets: Uint8Array[] = []
    while (packets.length < count) packets.push((yield* mysqlPacket(input)).body)
    if (!this.has('deprecateEof')) yield* mysqlPacket(input)
    return packets
  }

  private *prepared(input: Input<MysqlMessage>, fields: MysqlFields, statement: Prepared): Parsing<void> {
    const [, id = 0, columnCount = 0, parameterCount = 0] = [1, 4, 2, 2].map((size) => fields.integer(size))
    this.statements.set(id, statement)
    statement.parameterCount = parameterCount
    if (parameterCount > 0) yield* this.definitions(input, parameterCount)
    if (columnCount > 0) statement.columns = yield* this.definitions(input, columnCount)
  }

  /** Adds the result that starts with this packet, and returns whether more follow. */
  private *result(
    input: Input<MysqlMessage>,
    first: Uint8Array,
    response: MysqlResponse,
    statement: Prepared | undefined,
  ): Parsing<boolean> {
    if (first[0] === LOCAL_FILE) return true
    const isEnd = (body: Uint8Array): boolean =>
      body[0] === ERROR || (body[0] === EOF && body.length < MAX_PACKET_BYTES)
    const rows: Uint8Array[] = []
    let columns: readonly Uint8Array[] = []
    let last = first
    if (first[0] !== OK && !isEnd(first)) {
      const head = new MysqlFields(first)
      const count = head.length()
      const isCached = (this.mariadbCapabilities & MARIADB_CAPABILITIES.cacheMetadata) !== 0 && head.rest[0] === 0
      columns = yield* this.definitions(input, isCached ? 0 : count)
      if (statement !== undefined) columns = statement.columns = isCached ? statement.columns : columns
      while (!isEnd((last = (yield* mysqlPacket(input)).body))) rows.push(last)
    }
    const fields = new MysqlFields(last.subarray(1))
    if (last[0] === ERROR) {
      const errno = fields.integer(2)
      const [, sqlState = 'HY000', message = ''] = /^(?:#(.{5}))?(.*)/s.exec(textOf(fields.rest))!
      response.error = { errno, sqlState, message }
      // A deadlock rolls back the whole transaction.
      if (sqlState === '40001') response.inTransaction = false
      return false
    }
    // An EOF packet counts its warnings before the status, and an OK packet after it.
    const [affectedRows = 0, , warnings] =
      last[0] === OK || this.has('deprecateEof') ? [fields.length(), fields.length()] : [0, 0, fields.integer(2)]
    const status = fields.integer(2)
    response.results.push({ columns, rows, affectedRows, warnings: warnings ?? fields.integer(2) })
    response.inTransaction = (status & STATUS.inTransaction) !== 0
    response.autocommit = (status & STATUS.autocommit) !== 0
    return (status & STATUS.moreResults) !== 0
  }
}
