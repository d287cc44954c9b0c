import type { Decoded } from '../../sim/protocols/decoder.ts'
import {
  formatPostgresValue,
  type PostgresColumn,
  readBindParameters,
  readCommandTag,
  readDataRow,
  readNotice,
  readRowDescription,
} from '../../sim/protocols/postgres-messages.ts'
import { Fields, type PostgresMessage } from '../../sim/protocols/postgres.ts'
import { plural } from '../text/words.ts'
import { type Exchange, type Part, payloadText, spanOf } from './exchange.ts'
import type { Secrets } from './secrets.ts'

type Message = Decoded<PostgresMessage>

const MAX_ROWS = 50
const IDLE = 'I'.charCodeAt(0)
/** What drivers and ORMs ask about the server itself. */
const INTROSPECTION =
  /\b(?:from|join)\s+"?(?:pg_catalog|pg_type|information_schema)\b|^\s*select (?:1|version\(\));?\s*$/i

/** The server ends its reply to each startup, Query and Sync message with ReadyForQuery, which pairs the two streams. */
export function postgresExchanges(messages: readonly Message[], secrets: Secrets): readonly Exchange[] {
  const sent = messages.filter(({ from }) => from === 'client')
  const received = messages.filter(({ from }) => from === 'server')
  // Only a cleartext password is a single string; SASL messages have the same type.
  for (const { type, body } of sent)
    if (type === 'p' && body.indexOf(0) === body.length - 1) secrets.mask(new Fields(body).string())
  const replies = splitAfter(received, ['Z'])
  const columns = new Map<string | undefined, readonly PostgresColumn[]>()
  const statements = splitAfter(sent, ['startup', 'Q', 'S']).flatMap((batch, index) =>
    statementsOf(batch, replies[index] ?? [], columns),
  )
  const answers = new Set(statements.map(({ response }) => response?.end))
  return [
    ...statements,
    // The server also sends an error unasked, just before it closes the connection.
    ...received
      .filter(({ type, end }) => type === 'E' && !answers.has(end))
      .map((message): Exchange => ({ kind: 'message', request: errorOf(message) })),
    ...received.filter(({ type }) => type === 'A').map(notificationOf),
  ]
}

function splitAfter(messages: readonly Message[], types: readonly string[]): readonly (readonly Message[])[] {
  const groups: Message[][] = [[]]
  for (const message of messages) {
    groups.at(-1)!.push(message)
    if (types.includes(message.type)) groups.push([])
  }
  return groups
}

/** `columns` is kept by statement, because drivers describe a prepared statement only once. */
function statementsOf(
  batch: readonly Message[],
  reply: readonly Message[],
  columns: Map<string | undefined, readonly PostgresColumn[]>,
): readonly Exchange[] {
  const described = batch.filter(({ type }) => type === 'D')
  for (const [index, { body }] of reply.filter(({ type }) => type === 'T' || type === 'n').entries())
    columns.set(described[index]?.sql, readRowDescription(body))
  const last = reply.at(-1)
  const transaction = last?.type === 'Z' ? { inTransaction: last.body[0] !== IDLE } : {}
  const executions = splitAfter(batch, ['E', 'Q', 'startup', 'cancel'])
  // What follows the last execution matters only if preparing it failed.
  const statements =
    executions.length === 1 && reply.some(({ type }) => type === 'E') ? executions : executions.slice(0, -1)
  const results = statements.length === 1 ? [reply] : splitAfter(reply, ['C', 'E', 'I', 's'])
  return statements.flatMap((messages, index): readonly Exchange[] => {
    const final = messages.at(-1)
    const named = messages.filter(({ sql }) => sql !== undefined)
    const sql = named.at(-1)?.sql
    if (final === undefined || (sql === undefined && final.type.length === 1)) return []
    if (final.type === 'cancel') return [{ kind: 'message', request: { ...spanOf(final), title: 'cancel request' } }]
    const parameters = messages
      .filter(({ type }) => type === 'B')
      .slice(-1)
      .flatMap(parametersOf)
    const request: Part = {
      ...spanOf(final),
      start: (named[0] ?? final).start,
      title: sql ?? 'connect',
      preview: parameters.length === 0 ? undefined : `[${parameters.join(', ')}]`,
      details: [
        ['Statement', sql ?? ''],
        ['Parameters', parameters.map((value, at) => `$${at + 1} = ${value}`).join('\n')],
      ],
    }
    const ready =
      last?.type === 'Z' ? { ...spanOf(last), title: sql === undefined ? 'ready' : 'not executed' } : undefined
    const response = resultOf(results[index] ?? [], columns.get(sql) ?? []) ?? ready
    return [
      { kind: 'statement', request, response, isRoutine: sql === undefined || INTROSPECTION.test(sql), ...transaction },
    ]
  })
}

function resultOf(messages: readonly Message[], described: readonly PostgresColumn[]): Part | undefined {
  const ends = messages.filter(({ type }) => ['C', 'E', 'I', 's'].includes(type))
  const last = ends.at(-1)
  if (last === undefined) return undefined
  if (last.type === 'E') return errorOf(last)
  const notices = messages.filter(({ type }) => type === 'N').map((message) => errorOf(message).title)
  const rows: string[] = []
  let columns = described
  let total = 0
  for (const { type, body } of messages) {
    if (type === 'T') columns = readRowDescription(body)
    else if (type === 'D' && total++ < MAX_ROWS) rows.push(rowOf(body, columns))
  }
  const tags = ends.map(({ body }) => readCommandTag(body).text).join('; ')
  const { rowCount } = readCommandTag(last.body)
  const summary = ends.length > 1 || rowCount === undefined ? tags : plural(rowCount, 'row')
  const more = total > MAX_ROWS ? [`and ${plural(total - MAX_ROWS, 'more row')}`] : []
  return {
    ...spanOf(last),
    title: total === 1 && ends.length === 1 ? '' : summary,
    preview: rows.join(', '),
    rows: total,
    isFalse: isFalse(messages.find(({ type }) => type === 'D')),
    changedRows: ends.length === 1 ? rowCount : undefined,
    warning: notices.find((text) => text.startsWith('WARNING')),
    details: [
      ['Result', [tags, ...rows, ...more].join('\n')],
      ['Notices', notices.join('\n')],
    ],
  }
}

/** An ErrorResponse or a NoticeResponse. */
function errorOf(message: Message): Part {
  const notice = readNotice(message.body)
  const title = `${notice.S} ${notice.C}: ${notice.M}`
  return {
    ...spanOf(message),
    title,
    isError: true,
    errorCode: notice.C,
    details: [['Error', `${title}\n${notice.D ?? ''}`.trim()]],
  }
}

/** A boolean is `f` in the text format, and a zero byte in the binary one. */
function isFalse(row: Message | undefined): boolean {
  const value = row && readDataRow(row.body).at(-1)
  return value?.length === 1 && ['f', '0', '\0'].includes(String.fromCharCode(value[0]!))
}

function rowOf(body: Uint8Array, columns: readonly PostgresColumn[]): string {
  const cells = readDataRow(body).map((value, index) => {
    const { name = `column${index + 1}`, typeOid } = columns[index] ?? {}
    return `${name}: ${formatPostgresValue(value && payloadText(value), typeOid)}`
  })
  return `{${cells.join(', ')}}`
}

function parametersOf({ body }: Message): readonly string[] {
  return readBindParameters(body).map(({ value }) => {
    const text = value === null ? 'NULL' : payloadText(value)
    return value === null || /^-?\d+(?:\.\d+)?$/.test(text) ? text : `'${text}'`
  })
}

function notificationOf(message: Message): Exchange {
  const fields = new Fields(message.body.subarray(4))
  return {
    kind: 'message',
    request: { ...spanOf(message), title: `NOTIFY ${fields.string()}`, preview: fields.string() },
  }
}
