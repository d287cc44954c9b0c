import { createHash } from 'node:crypto'
import { types } from 'node:util'
import { textOf } from '../../../sim/protocols/decoder.ts'
import { redisDecoder, type RedisValue } from '../../../sim/protocols/redis.ts'
import { type StepReader, type StepRequest, withoutIds } from '../../../sim/protocols/steps.ts'
import { ATOMIC, HANDSHAKE, WRITE } from './commands.ts'

const MAX_WORDS = 8
const MAX_WORD_BYTES = 200
const WITHOUT_SINGLE_KEY = /^(?:EXEC|FCALL|SCAN|KEYS|MGET|MSET|XREAD|XGROUP)|MOVE|POPLPUSH|STORE|RENAME/

function wordsOf(value: RedisValue): readonly string[] {
  const items: readonly RedisValue[] = Array.isArray(value) ? value.slice(0, MAX_WORDS) : []
  return items.map((item) => (types.isUint8Array(item) ? textOf(item.subarray(0, MAX_WORD_BYTES)) : ''))
}

function stepOf(command: string, value: RedisValue, isInMulti: boolean): StepRequest {
  if (HANDSHAKE.test(command)) return { label: command, key: command, effect: 'routine', tables: [] }
  const [, first = '', ...rest] = wordsOf(value)
  const effect = ATOMIC.test(command) || WRITE.test(command) ? (isInMulti ? 'write' : 'commit') : 'read'
  const script = (value as readonly RedisValue[])[1]
  if (command.startsWith('EVAL') && types.isUint8Array(script)) {
    // A client sends the text of a script once on each connection, and its hash afterwards.
    const hash = command.startsWith('EVALSHA') ? first : createHash('sha1').update(script).digest('hex')
    return { label: command, key: `EVAL[SHA] ${hash.slice(0, 7)}`, effect, form: 'script' }
  }
  const [, milli, lifetime] =
    /^(?:SET .*? (?:(P)X|EX)) (\d+)/is.exec(`${command} ${rest.join(' ')}`) ??
    /^(P)?(?:EXPIRE|SETEX) (\d+)/.exec(`${command} ${rest[0]}`) ??
    []
  return {
    label: `${command} ${first}`.trim(),
    key: `${command} ${withoutIds(first)}`.trim(),
    effect,
    form: /^B[LRZ]/.test(command) ? 'blocking' : undefined,
    tables: WITHOUT_SINGLE_KEY.test(command) ? undefined : [withoutIds(first).toLowerCase()],
    expiresMs: lifetime === undefined ? undefined : Number(lifetime) * (milli === undefined ? 1000 : 1),
  }
}

export function redisSteps(): StepReader {
  const decoder = redisDecoder()
  const pending: StepRequest[] = []
  let isInMulti = false
  let isSubscriber = false
  return {
    request: (bytes) =>
      decoder.push('client', bytes).map(({ command = '', value }) => {
        if (/^(?:MULTI|EXEC|DISCARD)$/.test(command)) isInMulti = command === 'MULTI'
        isSubscriber ||= command.endsWith('SUBSCRIBE')
        pending.push(stepOf(command, value, isInMulti))
        return pending.at(-1)!
      }),
    response: (bytes) =>
      decoder.push('server', bytes).flatMap(({ value, isPush }) => {
        const [type = '', channel = ''] = isSubscriber || isPush === true ? wordsOf(value) : []
        if (!/^(?:[ps]?message|invalidate)$/.test(type)) return pending.splice(0, 1).map((request) => ({ request }))
        const names = { label: `${type} ${channel}`, key: `${type} ${withoutIds(channel)}` }
        return { request: { ...names, effect: 'commit', tables: [] } }
      }),
  }
}
