import { createHash } from 'node:crypto'
import { types } from 'node:util'
import type { Statement } from '../../contract/statements.ts'
import { textOf } from '../../../sim/protocols/decoder.ts'
import { redisDecoder, type RedisValue } from '../../../sim/protocols/redis.ts'
import { type StepReader, type StepRequest, withoutIds } from '../../../sim/protocols/steps.ts'
import { type DataAccess, type StoreRequest, unionOf } from '../../contract/data-access.ts'
import { NO_ACCESS, uncommitted } from '../data/access.ts'
import { CommandTable } from './command-table.ts'
import { ATOMIC, HANDSHAKE, WRITE } from './commands.ts'
import { Knowledge } from './knowledge.ts'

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
    /^(?:(?:SET .*? |HSETEX (?:F[NX]X )?)(?:(P)X|EX)) (\d+)/is.exec(`${command} ${rest.join(' ')}`) ??
    /^H?(P)?(?:EXPIRE|SETEX) (\d+)/.exec(`${command} ${rest[0]}`) ??
    []
  return {
    label: `${command} ${first}`.trim(),
    key: `${command} ${withoutIds(first)}`.trim(),
    effect,
    tables: WITHOUT_SINGLE_KEY.test(command) ? undefined : [withoutIds(first).toLowerCase()],
    expiresMs: lifetime === undefined ? undefined : Number(lifetime) * (milli === undefined ? 1000 : 1),
  }
}

function describeCommand(command: string, value: RedisValue): Statement {
  if (command === 'EXEC' || command === 'DISCARD')
    return { store: 'redis', verb: command === 'EXEC' ? 'commit' : 'rollback' }
  if (command === 'SET' || command === 'SETEX') return { store: 'redis', verb: 'update', overwrites: ['value'] }
  if (command !== 'HSET') return { store: 'redis', verb: 'other' }
  const fields = wordsOf(value).filter((_, at) => at >= 2 && at % 2 === 0)
  return { store: 'redis', verb: 'update', overwrites: fields.map((field) => `value.${field}`) }
}

/** One character for each byte, since keys can be binary. */
export function rawWordsOf(value: RedisValue): readonly string[] {
  const items = value as readonly RedisValue[]
  return items.map((item) => (types.isUint8Array(item) ? Buffer.from(item).toString('latin1') : ''))
}

export function redisSteps(knowledge = new Knowledge(new CommandTable([]))): StepReader {
  const decoder = redisDecoder()
  const pending: StepRequest[] = []
  /** The commands since MULTI. */
  let queued: (() => DataAccess)[] | undefined
  let isSubscriber = false
  const requestOf = (command: string, value: RedisValue): StepRequest | StoreRequest => {
    const executed = command === 'EXEC' ? queued : undefined
    if (/^(?:MULTI|EXEC|DISCARD)$/.test(command)) queued = command === 'MULTI' ? [] : undefined
    const step = { ...stepOf(command, value, queued !== undefined), describe: () => describeCommand(command, value) }
    if (step.effect === 'routine') return step
    if (executed !== undefined) return { ...step, access: () => unionOf([NO_ACCESS, ...executed.map((one) => one())]) }
    const words = rawWordsOf(value)
    const use = knowledge.sent(words)
    const access = (): DataAccess => knowledge.accessOf(words, use)
    queued?.push(access)
    if (queued !== undefined) return { ...step, access: () => uncommitted(access()) }
    // The commands that read streams wait only if they have this option.
    const waits = !command.startsWith('XREAD') || words.some((word) => word.toUpperCase() === 'BLOCK')
    const isBlocking = use.flags.includes('blocking') && use.keys?.length !== 0 && waits
    return { ...step, access, ...(isBlocking && { form: 'blocking' }) }
  }
  return {
    request: (bytes) =>
      decoder.push('client', bytes).map(({ command = '', value }) => {
        isSubscriber ||= command.endsWith('SUBSCRIBE')
        pending.push(requestOf(command, value))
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
