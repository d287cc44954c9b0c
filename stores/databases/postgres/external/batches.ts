import { unsupported } from '../../external/host.ts'
import { message } from '../codec.ts'
import { type ClientSocket, Disconnected, type Steps } from './client-socket.ts'
import { bodyOf, HEAD_BYTES, typeOf } from './messages.ts'
import type { Query } from './queries.ts'

/** Messages that go to the real server together. */
export interface Batch {
  /** With their SQL rewritten. */
  readonly messages: readonly Buffer[]
  /** What they execute. */
  readonly queries: readonly Query[]
  /** The last message. After `execute`, the client does not wait for replies yet. */
  readonly ending: 'query' | 'sync' | 'flush' | 'execute'
}

/** A FunctionCall is answered like a Query. */
const ENDINGS: Readonly<Record<string, Batch['ending']>> = { Q: 'query', F: 'query', S: 'sync', H: 'flush' }
const COPY_TYPES = 'dcf'

/** Groups the messages of one client. */
export class BatchReader {
  /** After an error in the extended protocol, the server ignores everything up to the next Sync. */
  isSkipping = false
  private readonly socket: ClientSocket
  private readonly queryOf: (sql: string) => Query
  private readonly prepared = new Map<string, Query>()

  constructor(socket: ClientSocket, queryOf: (sql: string) => Query) {
    this.socket = socket
    this.queryOf = queryOf
  }

  /** With `delaysCommit`, the Sync that commits a write is a batch of its own. */
  async *next(delaysCommit: boolean): Steps<Batch> {
    const messages: Buffer[] = []
    const queries: Query[] = []
    for (;;) {
      const next = yield* this.socket.read()
      const type = typeOf(next)
      if (type === 'X') throw new Disconnected()
      this.isSkipping &&= type !== 'S'
      if (this.isSkipping || COPY_TYPES.includes(type)) continue
      messages.push(this.translated(next, queries))
      if (ENDINGS[type] !== undefined) return { messages, queries, ending: ENDINGS[type] }
      if (type !== 'E') continue
      const following = typeOf(this.socket.input.peek())
      const isBeforeCommit = following === 'S' && delaysCommit && queries.every(({ canDelayCommit }) => canDelayCommit)
      if (following === '' || isBeforeCommit) return { messages, queries, ending: 'execute' }
    }
  }

  /** The data for a COPY FROM STDIN that a batch has begun. */
  async *copyData({ ending }: Batch): Steps<readonly Buffer[]> {
    const messages: Buffer[] = []
    do messages.push(yield* this.socket.read())
    while ('dHS'.includes(typeOf(messages.at(-1))))
    if (ending !== 'query') messages.push(yield* this.socket.read())
    return messages
  }

  private translated(original: Buffer, executed: Query[]): Buffer {
    const type = typeOf(original)
    if (type === 'B') {
      const fields = bodyOf(original)
      // The portal comes before the statement.
      fields.string()
      executed.push(this.prepared.get(fields.string()) ?? this.queryOf(''))
    }
    if (type !== 'Q' && type !== 'P') return original
    const start = type === 'Q' ? HEAD_BYTES : original.indexOf(0, HEAD_BYTES) + 1
    const end = original.indexOf(0, start)
    const sql = original.toString('utf8', start, end)
    const query = this.queryOf(sql)
    if (query.refusal !== undefined) throw unsupported(query.refusal)
    if (type === 'Q') executed.push(query)
    else this.prepared.set(bodyOf(original).string(), query)
    return query.text === sql
      ? original
      : message(type, original.subarray(HEAD_BYTES, start), query.text, original.subarray(end))
  }
}
