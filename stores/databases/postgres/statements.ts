/** Classifies statements by their text. This only aims faults, so a wrong guess cannot change a result. */
import { postgresDecoder } from '../../../sim/protocols/postgres.ts'
import type { RequestLabel } from '../../contract/service-provider.ts'
import type { Conversation, Statement } from '../engine/driver.ts'
import { startupMessage } from './codec.ts'

const COMMIT = /(?:^|; ?)(?:commit|end)\b/i
const BEGIN = /^(?:begin|start)\b/i
/** Matches statements that may write, which includes a SELECT that calls a function. */
const WRITE =
  /\b(?:insert|(?<!for |key )update|delete|merge|truncate|notify)\b|^(?:call|do|execute)\b|^select (?:\* from )?(?!count|sum|max|min|now)[\w."]+\(/i
const USES_EXECUTOR = /^\(?(?:select|insert|update|delete|merge|with|values|table|execute)\b/i
const READY_FOR_QUERY = 'Z\0\0\0\x05'
const MAX_EXAMINED_LENGTH = 4000
const MAX_LABEL_LENGTH = 60
const STARTUP = startupMessage(false)

function normalized(sql: string): string {
  return sql
    .slice(0, MAX_EXAMINED_LENGTH)
    .replaceAll(/(?:\s|--.*|\/\*[^]*?\*\/)+/g, ' ')
    .trim()
}

export class PostgresConversation implements Conversation {
  readonly needsTimers = true
  private readonly decoder = postgresDecoder()
  private isInTransaction = false
  private hasAdvisoryLock = false

  get isHolding(): boolean {
    return this.isInTransaction || this.hasAdvisoryLock
  }

  request(bytes: Uint8Array): readonly Statement[] {
    return this.decoder.push('client', bytes).flatMap(({ type, sql = '' }) => {
      if (type !== 'Q' && type !== 'E') return []
      const text = normalized(sql)
      this.isInTransaction ||= BEGIN.test(text)
      if (/advisory_(?:un)?lock/i.test(text)) this.hasAdvisoryLock = !/advisory_unlock/i.test(text)
      const commits = COMMIT.test(text) || (!this.isInTransaction && WRITE.test(text))
      return { text, commits, stalls: USES_EXECUTOR.test(text) ? 'server' : 'before' }
    })
  }

  reply(bytes: Buffer): Uint8Array {
    // A complete response ends with ReadyForQuery, so its rows need not be decoded.
    const end = bytes.toString('latin1', bytes.length - 6)
    if (end.startsWith(READY_FOR_QUERY)) this.isInTransaction = !end.endsWith('I')
    return bytes
  }
}

/** Looks at one write of a client, without the history of its connection. */
export function describePostgresRequest(bytes: Uint8Array): RequestLabel {
  if (bytes[0] === 0) return { label: 'the connection handshake', weight: 0.2 }
  const decoder = postgresDecoder()
  decoder.push('client', STARTUP)
  const messages = decoder.push('client', bytes)
  const texts = messages.flatMap(({ sql }) => (sql === undefined ? [] : normalized(sql)))
  if (texts.some((text) => COMMIT.test(text))) return { label: 'COMMIT', weight: 4 }
  const text = texts.find((one) => WRITE.test(one)) ?? texts[0]
  if (text === undefined)
    return messages.some(({ type }) => type === 'E')
      ? { label: 'a prepared statement', weight: 2 }
      : { label: 'a protocol message', weight: 0.2 }
  const label = text.length > MAX_LABEL_LENGTH ? `${text.slice(0, MAX_LABEL_LENGTH)}…` : text
  return { label, weight: WRITE.test(text) ? 2 : BEGIN.test(text) ? 0.3 : 1 }
}
