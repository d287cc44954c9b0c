import type { Decoded } from '../../sim/protocols/decoder.ts'
import {
  columnOf,
  formatMysqlValue,
  type MysqlColumn,
  type MysqlValue,
  rowOf,
} from '../../sim/protocols/mysql-values.ts'
import type { MysqlMessage, MysqlResult } from '../../sim/protocols/mysql.ts'
import { plural } from '../text/words.ts'
import { type Exchange, type Part, payloadText, spanOf } from './exchange.ts'

type Message = Decoded<MysqlMessage>

const MAX_ROWS = 50
/** What drivers and ORMs send when they connect. */
const INTROSPECTION =
  /\bfrom\s+`?information_schema\b|^\s*(?:set (?:names|time_zone)\b|select (?:1;?$|1\+1|version\(\)|database\(\)|@@))/i

export function mysqlExchanges(messages: readonly Message[]): readonly Exchange[] {
  const replies = new Map(messages.filter(({ from }) => from === 'server').map((reply) => [reply.command, reply]))
  return messages.flatMap((message): Exchange | readonly Exchange[] => {
    const { command, from } = message
    if (command === undefined)
      return message.response === undefined ? [] : { kind: 'message', request: resultOf(message) }
    const reply = replies.get(command)
    const { error, inTransaction } = reply?.response ?? {}
    if (from === 'server') return []
    const { name, sql } = command
    const parameters = (command.parameters ?? []).map((value) =>
      value === null ? 'NULL' : typeof value === 'string' ? value : `'${payloadText(value)}'`,
    )
    const request: Part = {
      ...spanOf(message),
      title: name === 'prepare' ? `prepare ${sql}` : (sql ?? name),
      preview: parameters.length === 0 ? undefined : `[${parameters.join(', ')}]`,
      details: [
        ['Statement', sql ?? ''],
        ['Parameters', parameters.join('\n')],
      ],
    }
    const isRoutine = error === undefined && (sql === undefined || name === 'prepare' || INTROSPECTION.test(sql))
    return {
      kind: 'statement',
      request,
      response: reply && resultOf(reply),
      isRoutine,
      ...(inTransaction !== undefined && { inTransaction }),
    }
  })
}

function resultOf(message: Message): Part {
  const { results, error } = message.response!
  if (error !== undefined) {
    const title = `ERROR ${error.errno}: ${error.message}`
    return { ...spanOf(message), title, isError: true, errorCode: String(error.errno), details: [['Error', title]] }
  }
  const { name, sql = '' } = message.command ?? {}
  const isWrite = /^\s*(?:insert|update|delete|replace)\b/i.test(sql)
  const summaries = results.map(({ columns, rows, affectedRows = 0 }) =>
    columns.length > 0 ? plural(rows.length, 'row') : isWrite || affectedRows > 0 ? plural(affectedRows, 'row') : 'OK',
  )
  const rows = results.flatMap((result) => rowTexts(result, name !== 'query'))
  const warnings = results.reduce((sum, result) => sum + (result.warnings ?? 0), 0)
  const summary = (summaries.join('; ') || 'OK') + (warnings === 0 ? '' : `, ${plural(warnings, 'warning')}`)
  return {
    ...spanOf(message),
    title: rows.length === 1 && results.length === 1 && warnings === 0 ? '' : summary,
    preview: rows.join(', '),
    rows: results.reduce((sum, result) => sum + result.rows.length, 0),
    isFalse: isFalse(results[0], name !== 'query'),
    changedRows: results.length === 1 ? results[0]!.rows.length + (results[0]!.affectedRows ?? 0) : undefined,
    details: [['Result', [summary, ...rows].join('\n')]],
  }
}

function isFalse(result: MysqlResult | undefined, isBinary: boolean): boolean {
  const row = result?.rows[0]
  const value = row && rowOf(row, result.columns.map(columnOf), isBinary).at(-1)
  return (value instanceof Uint8Array ? payloadText(value) : String(value)) === '0'
}

function rowTexts(result: MysqlResult, isBinary: boolean): readonly string[] {
  const columns = result.columns.map(columnOf)
  return result.rows.slice(0, MAX_ROWS).map(
    (row) =>
      `{${rowOf(row, columns, isBinary)
        .map((value, at) => cellText(value, columns[at]!))
        .join(', ')}}`,
  )
}

function cellText(value: MysqlValue, { name, type }: MysqlColumn): string {
  return `${name}: ${formatMysqlValue(value, type, payloadText)}`
}
