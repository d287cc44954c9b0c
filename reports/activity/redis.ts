import { sha1 } from '@noble/hashes/legacy.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import type { Decoded } from '../../sim/protocols/decoder.ts'
import type { RedisMessage, RedisValue } from '../../sim/protocols/redis.ts'
import { type Exchange, type Part, payloadText, spanOf } from './exchange.ts'
import { isSecretName } from '../../sim/secrets/policy.ts'
import type { Secrets } from './secrets.ts'

const ROUTINE = new Set(['AUTH', 'CLIENT', 'COMMAND', 'HELLO', 'INFO', 'PING', 'QUIT', 'SCRIPT', 'SELECT'])
const MAX_ITEMS = 200
const MAX_INLINE_SCRIPT = 60

export function redisExchanges(messages: readonly Decoded<RedisMessage>[], secrets: Secrets): readonly Exchange[] {
  const exchanges: Exchange[] = []
  const pending: Exchange[] = []
  const scripts = new Map<string, string>()
  let inTransaction = false
  let isSubscribed = false
  for (const message of messages) {
    const { command, value, isPush } = message
    if (command !== undefined) {
      inTransaction = command === 'MULTI' || (inTransaction && !['EXEC', 'DISCARD', 'RESET'].includes(command))
      exchanges.push({
        kind: 'statement',
        request: commandOf(message, scripts, secrets),
        isRoutine: ROUTINE.has(command),
        inTransaction,
      })
      pending.push(exchanges.at(-1)!)
      continue
    }
    const title = valueText(value, secrets)
    const awaited = pending[0]?.request.title
    // Clients probe for features of newer servers and ignore the errors.
    const isError = awaited !== 'CLIENT' && typeof value === 'object' && value !== null && 'error' in value
    const part: Part = { ...spanOf(message), title, isError, details: [['Reply', title]] }
    const type = /^\["([ps]?(?:message|subscribe|unsubscribe))"/.exec(title)?.[1]?.toUpperCase()
    // A subscriber receives messages, and one confirmation for each channel of a command.
    const isPubSub: boolean = type !== undefined && (isSubscribed || isPush === true || type === awaited)
    if (isPubSub && isPush !== true && type!.endsWith('SUBSCRIBE')) isSubscribed = !title.endsWith(' 0]')
    if (awaited !== undefined && (isPubSub ? type === awaited : isPush !== true)) pending.shift()!.response = part
    else exchanges.push({ kind: 'message', request: part, isRoutine: type?.endsWith('SUBSCRIBE') === true })
  }
  return exchanges.map((exchange) => (isIdlePoll(exchange) ? { ...exchange, isRoutine: true } : exchange))
}

/** Whether a blocking read returned nothing, or only the marker with which BullMQ wakes its workers. */
function isIdlePoll({ request, response }: Exchange): boolean {
  return (
    /^(?:B[LRZ]M?(?:POP|MOVE)|XREAD)/.test(request.title) &&
    (response?.title === 'null' || /:marker [\d.]+$/.test(request.preview ?? ''))
  )
}

/** A long script is named by the first words of its leading comment. */
function scriptName(script: string): string {
  if (/^[\da-f]{40}$/.test(script)) return `<script ${script.slice(0, 7)}>`
  if (script.length <= MAX_INLINE_SCRIPT) return `'${script}'`
  return `<${/^\s*--(?:\[\[)?\s*(\S.{0,40})(?=\s)/.exec(script)?.[1] ?? 'script'}>`
}

function commandOf(message: Decoded<RedisMessage>, scripts: Map<string, string>, secrets: Secrets): Part {
  const title = message.command!
  const items = (message.value as readonly RedisValue[]).slice(1, MAX_ITEMS)
  const texts = items.map((item) => (ArrayBuffer.isView(item) ? payloadText(item) : valueText(item, secrets)))
  const all = texts.map((text, index) => {
    const isPassword =
      title === 'AUTH'
        ? index === texts.length - 1
        : title === 'HELLO'
          ? texts[index - 2]?.toUpperCase() === 'AUTH'
          : /^(?:H?M?SET|XADD|CONFIG)/.test(title) &&
            (isSecretName(texts[index - 1] ?? '') || texts[index - 1] === 'requirepass')
    return isPassword ? secrets.mask(text) : text
  })
  const shown = all.map((text) => (/^$|^[^<{[].*\s/.test(text) ? `'${text}'` : text))
  if (title.startsWith('EVAL') && !title.startsWith('EVALSHA') && ArrayBuffer.isView(items[0]))
    scripts.set(bytesToHex(sha1(Uint8Array.from(items[0]))), all[0]!)
  const script = title.startsWith('EVAL') ? (scripts.get(all[0]!) ?? all[0] ?? '') : ''
  if (script !== '') {
    // Job queues pass a dozen keys, which would leave no room for the arguments.
    const keys = Number(all[1])
    if (keys > 2) shown.splice(1, keys + 1, `<${keys} keys>`)
    shown[0] = scriptName(script)
    all.shift()
  }
  return {
    ...spanOf(message),
    title,
    preview: shown.join(' '),
    details: [
      ['Arguments', all.join('\n')],
      ['Script', script],
    ],
  }
}

function valueText(value: RedisValue, secrets: Secrets): string {
  if (typeof value !== 'object' || value === null) return String(value)
  if (ArrayBuffer.isView(value)) return JSON.stringify(payloadText(value))
  if ('error' in value) return value.error
  const items = value.slice(0, MAX_ITEMS).map((item) => valueText(item, secrets))
  // The fields and values of a hash alternate.
  const masked = items.map((text, index) =>
    index % 2 === 1 && text.startsWith('"') && isSecretName(items[index - 1]!.slice(1, -1))
      ? secrets.mask(text.slice(1, -1))
      : text,
  )
  return `[${masked.join(', ')}${value.length > MAX_ITEMS ? ', ..' : ''}]`
}
