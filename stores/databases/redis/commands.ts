import { types } from 'node:util'
import { textOf } from '../../../sim/protocols/decoder.ts'
import { redisDecoder, type RedisValue } from '../../../sim/protocols/redis.ts'
import type { RequestLabel } from '../../contract/service-provider.ts'
import type { Conversation, QueryCodec, Statement } from '../engine/driver.ts'

// Saved tokens depend on these guesses, which name messages and aim faults. command-table.ts says what a command does.
export const HANDSHAKE = /^(?:HELLO|AUTH|CLIENT|INFO|SELECT|PING|QUIT|COMMAND|CONFIG|SCRIPT)$/
export const ATOMIC = /^(?:EXEC|EVAL|EVALSHA|FCALL)$/
export const WRITE =
  /SET|INCR|DECR|PUSH|POP|ADD|REM|DEL|MOVE|EXPIRE|APPEND|INSERT|TRIM|STORE|UNLINK|RENAME|PUBLISH|XACK|CLAIM|GROUP/
const TAKES_LOCK = /^(?:SET .* NX\b|(?:H?SETNX|WATCH|EVAL|EVALSHA|FCALL|B?LMOVE|B?RPOPLPUSH|B?[LR]POP|XREADGROUP) )/is
const MAX_ARGUMENTS = 8
const MAX_ARGUMENT_BYTES = 100

/** The fields of INFO that describe the data and its clients. The others describe the host. */
const REPEATABLE_INFO =
  /^(?:txt:|#|$|(?:redis_version|redis_mode|monotonic_clock|run_id|tcp_port|uptime_in_\w+|\w+_clients|maxclients|maxmemory|maxmemory_policy|loading|aof_enabled|rdb_changes_since_last_save|total_commands_processed|expired_keys|evicted_keys|keyspace_\w+|pubsub_\w+|role|connected_slaves|cluster_enabled|db\d+):)/

function commandText(value: RedisValue, count: number): string {
  return (value as readonly RedisValue[])
    .slice(0, count)
    .map((item) => (types.isUint8Array(item) ? textOf(item.subarray(0, MAX_ARGUMENT_BYTES)) : '?'))
    .join(' ')
}

/** Removes host-specific fields from INFO replies. It finds them by their first line, since EXEC may nest them. */
function withoutHostFacts(bytes: Buffer): Buffer {
  const text = bytes.toString('latin1')
  let result = ''
  let done = 0
  for (const { 0: head, 1: type, 2: length, index } of text.matchAll(/^([$=])(\d+)\r\n(?=(?:txt:)?# [A-Z]\w+\r\n)/gm)) {
    const start = index + head.length
    const kept = text
      .slice(start, start + Number(length))
      .split('\r\n')
      .filter((line) => REPEATABLE_INFO.test(line))
      .join('\r\n')
    result += `${text.slice(done, index)}${type}${kept.length}\r\n${kept}`
    done = start + Number(length)
  }
  return Buffer.from(result + text.slice(done), 'latin1')
}

export class RedisConversation implements Conversation {
  isHolding = false
  private readonly decoder = redisDecoder()
  private unanswered = 0
  private isInMulti = false
  private getsPushes = false
  private awaitsInfo = false

  get needsTimers(): boolean {
    return this.unanswered > 0 || this.getsPushes || this.decoder.isBroken
  }

  request(bytes: Uint8Array): readonly Statement[] {
    const statements = this.decoder.push('client', bytes).map(({ command = '', value }): Statement => {
      const text = HANDSHAKE.test(command) && command !== 'CLIENT' ? command : commandText(value, MAX_ARGUMENTS)
      this.unanswered++
      this.awaitsInfo ||= command === 'INFO'
      this.getsPushes ||= /^(?:[PS]?SUBSCRIBE|MONITOR|CLIENT TRACKING)/i.test(text)
      if (/^(?:MULTI|EXEC|DISCARD)$/.test(command)) this.isInMulti = command === 'MULTI'
      const commits = !this.isInMulti && (ATOMIC.test(command) || WRITE.test(command))
      const startsTimers =
        command === 'CONFIG' && /^config set .*\b(?:timeout|save)\b/i.test(commandText(value, MAX_ARGUMENTS))
      return { text, commits, startsTimers, stalls: HANDSHAKE.test(command) ? 'never' : 'before' }
    })
    // Inline commands are not decoded.
    if (this.decoder.isBroken) this.awaitsInfo = /^info\b/im.test(textOf(bytes))
    this.isHolding = this.isInMulti || statements.some(({ text }) => TAKES_LOCK.test(text))
    return statements
  }

  reply(original: Buffer): Buffer {
    const bytes = this.awaitsInfo ? withoutHostFacts(original) : original
    const replies = this.decoder.push('server', bytes)
    this.unanswered = Math.max(0, this.unanswered - replies.length)
    this.awaitsInfo &&= this.unanswered > 0 || this.isInMulti
    this.isHolding &&= replies.some(({ value }) => value !== null && value !== 0)
    return bytes
  }
}

/** Looks at one write of a client, without the history of its connection. */
export function describeRedisRequest(bytes: Uint8Array): RequestLabel | undefined {
  const labels = redisDecoder()
    .push('client', bytes)
    .map(({ command = '', value }) => {
      if (HANDSHAKE.test(command)) return { label: command, weight: 0.1 }
      if (ATOMIC.test(command)) return { label: command, weight: 3 }
      return { label: command + commandText(value, 2).slice(command.length), weight: WRITE.test(command) ? 2 : 1 }
    })
  return labels.sort((a, b) => b.weight - a.weight)[0]
}

function encoded(words: readonly unknown[]): Buffer {
  const parts = words.flatMap((word) => {
    if (!types.isUint8Array(word) && !/string|number|bigint/.test(typeof word))
      throw new TypeError(
        `The arguments of a Redis command must be strings, numbers or bytes, but one is ${word === null ? 'null' : typeof word}.`,
      )
    const bytes = types.isUint8Array(word) ? word : Buffer.from(String(word))
    return [Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n')]
  })
  return Buffer.concat([Buffer.from(`*${words.length}\r\n`), ...parts])
}

function plain(value: RedisValue, encoding: BufferEncoding): unknown {
  if (types.isUint8Array(value)) return Buffer.from(value).toString(encoding)
  if (typeof value !== 'object' || value === null) return value
  return 'error' in value ? new Error(value.error) : value.map((item) => plain(item, encoding))
}

/** A query is a command, split at spaces, followed by its parameters. */
export function redisCodec(password: string | undefined, encoding: BufferEncoding = 'utf8'): QueryCodec {
  const decoder = redisDecoder()
  const conversation = new RedisConversation()
  const greeting = password ? [encoded(['AUTH', password])] : []
  let skipped = greeting.length
  return {
    encode: (text, parameters) => {
      if (/(?:^|\s)["']/.test(text))
        throw new TypeError("Pass quoted arguments of a Redis command as parameters: query('SET', ['key', 'a value']).")
      const bytes = Buffer.concat([...greeting.splice(0), encoded([...text.trim().split(/\s+/), ...parameters])])
      conversation.request(bytes)
      return bytes
    },
    decode: (bytes) =>
      decoder
        .push('server', conversation.reply(bytes))
        .filter(() => skipped-- <= 0)
        .map(({ value }) => plain(value, encoding))
        .map((value) => (value instanceof Error ? { error: value } : { value })),
  }
}
