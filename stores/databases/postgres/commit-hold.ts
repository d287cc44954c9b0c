/** Lets PostgreSQL execute an autocommit statement, but not commit it yet. The client sees only a slow reply. */
import type { CommitHold } from '../../contract/service-provider.ts'
import type { SqlRequest } from '../sql/requests.ts'
import type { Script } from '../sql/script.ts'
import { split, type Token, tokenize, wordOf, words } from '../sql/tokens.ts'
import { message } from './codec.ts'

/** The type and the length of a message. */
const HEAD_BYTES = 5
const NOTHING = Buffer.alloc(0)
/** Other statements may refuse to run in a transaction, commit by themselves, or need more from their client. */
const DATA_STATEMENTS = words('select insert update delete merge with')
/** Scripts are cached by their text, so this saves reading a statement again in every run. */
const dataScripts = new WeakMap<Script, boolean>()

const typeOf = (whole: Buffer): string => String.fromCodePoint(whole[0]!)
const query = (sql: string): Buffer => message('Q', sql, '\0')

/** Cuts one direction of a connection into whole messages. */
class Messages {
  private rest: Buffer = NOTHING

  push(bytes: Uint8Array): void {
    this.rest = Buffer.concat([this.rest, bytes])
  }

  next(): Buffer | undefined {
    const sizeBytes = this.rest.length < HEAD_BYTES ? Infinity : 1 + this.rest.readUInt32BE(1)
    return sizeBytes > this.rest.length ? undefined : this.take(sizeBytes)
  }

  take(sizeBytes = this.rest.length): Buffer {
    const taken = this.rest.subarray(0, sizeBytes)
    this.rest = this.rest.subarray(sizeBytes)
    return taken
  }
}

/** For a request outside a transaction. `isSimple`: it is a Query message. Undefined if its commit cannot be held. */
export function commitHoldFor({ sql, script }: SqlRequest, isSimple: boolean): (() => CommitHold) | undefined {
  const { boundaries, isOpaque } = script
  if (boundaries.length > 0) return undefined
  if (!isSimple) return () => new SyncHold()
  const isData = (tokens: readonly Token[]): boolean => tokens.length === 0 || DATA_STATEMENTS.has(wordOf(tokens[0]))
  if (!dataScripts.has(script))
    dataScripts.set(script, !isOpaque && split(tokenize(sql, 'postgres') ?? [], ';').every(isData))
  return dataScripts.get(script) === true ? () => new QueryHold() : undefined
}

/** In the extended protocol, the Sync after an Execute is what commits. */
class SyncHold implements CommitHold {
  private readonly fromClient = new Messages()
  private hasExecuted = false
  private sync: Buffer | undefined
  private isReleased = false

  toServer(bytes: Uint8Array): Uint8Array {
    if (this.isReleased) return bytes
    this.fromClient.push(bytes)
    const passed: Buffer[] = []
    while (this.sync === undefined) {
      const next = this.fromClient.next()
      if (next === undefined) break
      this.hasExecuted ||= typeOf(next) === 'E'
      if (this.hasExecuted && typeOf(next) === 'S') this.sync = next
      else passed.push(next)
    }
    return Buffer.concat(passed)
  }

  toClient(bytes: Uint8Array): Uint8Array {
    return bytes
  }

  release(): Uint8Array {
    this.isReleased = true
    return Buffer.concat([this.sync ?? NOTHING, this.fromClient.take()])
  }
}

/** A simple query commits at its end, so it is sent between a BEGIN and a COMMIT whose replies the client does not get. */
class QueryHold implements CommitHold {
  private readonly fromClient = new Messages()
  private readonly fromServer = new Messages()
  /** What the server has still to answer. Each answer ends with ReadyForQuery. */
  private awaited: ('begin' | 'query' | 'commit')[] = []
  private readonly reply: Buffer[] = []
  private state: 'waiting' | 'holding' | 'released' = 'waiting'

  toServer(bytes: Uint8Array): Uint8Array {
    if (this.state === 'released') return bytes
    this.fromClient.push(bytes)
    const original = this.state === 'waiting' ? this.fromClient.next() : undefined
    if (original === undefined) return NOTHING
    this.state = 'holding'
    this.awaited = ['begin', 'query', 'commit']
    return Buffer.concat([query('BEGIN'), original])
  }

  toClient(bytes: Uint8Array): Uint8Array {
    if (this.awaited.length === 0) return bytes
    this.fromServer.push(bytes)
    for (let next = this.fromServer.next(); next !== undefined; next = this.fromServer.next()) {
      if (typeOf(next) !== 'Z') this.addToReply(next)
      else if (this.awaited.shift() === 'commit') return Buffer.concat([...this.reply, next, this.fromServer.take()])
    }
    return NOTHING
  }

  release(): Uint8Array {
    const commit = this.state === 'holding' ? query('COMMIT') : NOTHING
    this.state = 'released'
    return Buffer.concat([commit, this.fromClient.take()])
  }

  private addToReply(next: Buffer): void {
    const isOwnQuery = this.awaited[0] !== 'query'
    // PostgreSQL does not report a statement as complete if its commit fails.
    if (isOwnQuery && typeOf(next) === 'E' && this.reply.length > 0 && typeOf(this.reply.at(-1)!) === 'C')
      this.reply.pop()
    if (!isOwnQuery || typeOf(next) !== 'C') this.reply.push(next)
  }
}
