/** A prepared statement stays with the database in which it was prepared. So the client's one has a twin in each. */
import { MysqlFields } from '../../../../sim/protocols/mysql-values.ts'
import { NO_BYTES } from '../../relaying/wire.ts'
import { packetOf } from '../codec.ts'
import { COM } from './messages.ts'
import type { Answer, MysqlSession } from './session.ts'

export interface Prepared {
  readonly sql: string
  /** Of the client's command. */
  readonly body: Uint8Array
  /** The client's default database at that time. */
  readonly database: string
  /** The server's ids, by the name of the copy. The original has none. */
  readonly ids: Map<string | undefined, number>
  /** These commands wait for the execution, which decides the twin. */
  readonly longData: Uint8Array[]
}

/** MariaDB's id for the statement that was prepared last. */
const LAST_STATEMENT = 0xffffffff

function idIn(body: Uint8Array): number {
  return new MysqlFields(body.subarray(1)).integer(4)
}

function withId(body: Uint8Array, id: number): Buffer {
  const edited = Buffer.concat([body], Math.max(body.length, 5))
  edited.writeUInt32LE(id, 1)
  return edited
}

export class PreparedStatements {
  /** By the id that the client knows. */
  readonly byId = new Map<number, Prepared>()
  private readonly session: MysqlSession

  constructor(session: MysqlSession) {
    this.session = session
  }

  /** The statement that a command refers to. */
  of(body: Uint8Array): Prepared | undefined {
    return this.byId.get(idIn(body))
  }

  begin(sql: string, body: Uint8Array, database: string): Prepared {
    return this.byId.set(LAST_STATEMENT, { sql, body, database, ids: new Map(), longData: [] }).get(LAST_STATEMENT)!
  }

  async prepare(statement: Prepared, copy: string | undefined, body: Uint8Array): Promise<Answer> {
    const answer = await this.session.exchange(body)
    if (answer.response === undefined || answer.response.error !== undefined) return answer
    const id = idIn(answer.bytes.subarray(4))
    if (statement.ids.size === 0) this.byId.set(id, statement)
    statement.ids.set(copy, id)
    return answer
  }

  async execute(
    statement: Prepared,
    copy: string | undefined,
    preparation: Uint8Array,
    body: Uint8Array,
  ): Promise<Answer> {
    const failure = statement.ids.has(copy) ? undefined : await this.prepare(statement, copy, preparation)
    const id = statement.ids.get(copy)
    if (id === undefined) return failure!
    for (const data of statement.longData.splice(0)) this.session.wire.write(packetOf(0, withId(data, id)))
    return await this.session.exchange(withId(body, id))
  }

  /** For the two commands that the server does not answer. */
  note(body: Uint8Array): Answer {
    const statement = this.of(body)
    if (body[0] === COM.longData) statement?.longData.push(body)
    else {
      for (const id of statement?.ids.values() ?? []) this.session.wire.write(packetOf(0, withId(body, id)))
      this.byId.delete(idIn(body))
    }
    return { bytes: NO_BYTES }
  }
}
