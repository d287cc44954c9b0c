/** Reads and writes the commands and replies of a relayed connection. */
import type { ReplySummary } from '../../../contract/statements.ts'
import { redisDecoder, type RedisMessage, type RedisValue } from '../../../../sim/protocols/redis.ts'
import { countOf, INJECTED_MESSAGE } from '../../relaying/requests.ts'
import { type Frame, Framer } from '../../relaying/wire.ts'
import type { Words } from '../external/link.ts'
import { bulk, encode, list } from '../external/resp.ts'
import { rawWordsOf } from '../steps.ts'

export type Reply = Frame<RedisMessage>
export type Command = Frame<{ readonly name: string; readonly words: Words }>

export const INJECTED_ERROR: Buffer = Buffer.from(`-ERR ${INJECTED_MESSAGE}\r\n`)

export function commandOf(words: Words): Command {
  return { name: words[0]!.toUpperCase(), words, bytes: Buffer.from(encode(list(words.map(bulk))), 'latin1') }
}

export function wordsIn({ value }: RedisMessage): Words {
  return Array.isArray(value) ? rawWordsOf(value) : []
}

export function errorIn(value: RedisValue | undefined): string | undefined {
  return (value as { error?: string } | null | undefined)?.error
}

/** A client still learns that its transaction has begun, and that a script is unknown. */
export function withError(commands: readonly Command[], reply: Buffer): Buffer {
  const isKept = ({ value }: Reply, at: number): boolean =>
    commands[at]?.name === 'MULTI' || value === 'QUEUED' || errorIn(value) !== undefined
  const replies = new Framer(redisDecoder(), 'server').push(reply)
  return Buffer.concat(replies.map((one, at) => (isKept(one, at) ? one.bytes : INJECTED_ERROR)))
}

export function summarize(reply: Buffer): ReplySummary | undefined {
  const value = redisDecoder().push('server', reply).at(-1)?.value
  if (value === undefined) return undefined
  if (value === null) return { text: 'nil', rows: 0 }
  if (Array.isArray(value)) return { text: countOf(value.length, 'item') }
  if (!ArrayBuffer.isView(value)) return { text: errorIn(value) ?? String(value) }
  // A value has no name by which a credential could be masked.
  const text = Buffer.from(value).toString()
  return { text: /^-?[\d.]+$/.test(text) ? text : countOf(value.length, 'byte') }
}
