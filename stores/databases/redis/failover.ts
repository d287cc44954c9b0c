import type { Failover } from '../engine/driver.ts'
import { type Session, valueOf } from '../engine/session.ts'
import type { RedisPersistence } from '../types.ts'
import { redisCodec } from './commands.ts'

/** For each key: its database, its name, when it expires or 0, and its value. They are sorted, so that runs repeat. */
const DUMP = `
  local found = {}
  for db in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):') do
    redis.call('SELECT', db)
    local keys = redis.call('KEYS', '*')
    table.sort(keys)
    for _, key in ipairs(keys) do
      found[#found + 1] = { db, key, math.max(0, redis.call('PEXPIRETIME', key)), redis.call('DUMP', key) }
    end
  end
  return found`
const RESTORE = `
  for at = 1, #ARGV, 4 do
    redis.call('SELECT', ARGV[at])
    redis.call('RESTORE', ARGV[at + 1], ARGV[at + 2], ARGV[at + 3], 'ABSTTL')
  end`

/** Four words for each key. All keys in one call could exceed the limit on a function's arguments. */
const WORDS_PER_CALL = 4000

/** A model of a replica: a copy of the keys and functions, which replaces those of the restarted server. */
export function redisFailover(session: Session, password: string | undefined, persistence: RedisPersistence): Failover {
  const channel = session.addChannel(() => redisCodec(password, 'latin1'))
  const ask = (command: string, ...words: readonly unknown[]): unknown => {
    const bytes = words.map((word) => Buffer.from(String(word), 'latin1'))
    const { outcome } = session.query(command, bytes, channel)
    if (outcome === undefined) throw new Error(`Redis cannot fail over, because it does not answer ${command}.`)
    return valueOf(outcome)
  }
  let keys: readonly unknown[] = []
  let functions: unknown
  return {
    stall: () => {
      keys = (ask('EVAL', DUMP, 0) as unknown[][]).flat()
      functions = ask('FUNCTION DUMP')
      session.close(channel)
    },
    promote: () => {
      ask('FLUSHALL')
      ask('FUNCTION RESTORE', functions, 'FLUSH')
      for (let at = 0; at < keys.length; at += WORDS_PER_CALL)
        ask('EVAL', RESTORE, 0, ...keys.slice(at, at + WORDS_PER_CALL))
      if (persistence === 'rdb') ask('SAVE')
      session.close(channel)
    },
  }
}
