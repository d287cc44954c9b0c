/** The definition of `raft-kv`. It uses only what the package exports. */
import { z } from 'zod'
import { durationSchema } from '../system/duration.ts'
import { dictionary as dictionaryStateMachine, type Dictionary } from '../dictionary/dictionary.ts'
import { dictionaryAnswerSchema } from '../dictionary/schemas.ts'
import type { ClientCommand, ReplicatedRole, ShownAnswer } from '../replicated/definition.ts'
import { replicated } from '../replicated/replicated.ts'
import { defineSystem } from '../system/define-system.ts'
import { type HttpResponse, json } from '../system/http/messages.ts'
import { route } from '../system/http/route.ts'
import type { System } from '../system/system.ts'

export const VALUE_PATH = '/api/value'
const MAX_BODY_BYTES = 256 * 1024

const parameters = z
  .strictObject({
    TIME_TO_RETRY: durationSchema,
    SERVER_TIMEOUT: durationSchema,
    HEARTBEAT_TIMEOUT: durationSchema,
    ELECTION_INTERVAL: z.tuple([durationSchema, durationSchema]).readonly(),
  })
  .refine(({ ELECTION_INTERVAL: [min, max] }) => min <= max, {
    path: ['ELECTION_INTERVAL'],
    message: 'must be [minimum, maximum]',
  })
  .refine(({ HEARTBEAT_TIMEOUT, ELECTION_INTERVAL: [min] }) => 2 * HEARTBEAT_TIMEOUT <= min, {
    path: ['HEARTBEAT_TIMEOUT'],
    message: 'must be at most half the minimum of ELECTION_INTERVAL, or elections will never end',
  })
  .refine(({ SERVER_TIMEOUT, TIME_TO_RETRY }) => SERVER_TIMEOUT <= TIME_TO_RETRY, {
    path: ['SERVER_TIMEOUT'],
    message: 'must not exceed TIME_TO_RETRY, the timeout of the entire request',
  })

/** The parsed parameters file, in milliseconds. */
export type RaftParameters = z.output<typeof parameters>

/** The state machine limits the lengths, because its messages name the limit. */
const text = z.string()
const command = z.discriminatedUnion('action', [
  z.strictObject({ action: z.literal('get'), key: text }),
  z.strictObject({ action: z.literal('set'), key: text, value: text }),
  z.strictObject({ action: z.literal('delete'), key: text }),
  z.strictObject({ action: z.literal('cas'), key: text, expected: text.nullable(), value: text }),
])
type Command = z.output<typeof command>

/** Every command answers with the value that it has found. */
type Found = string | null

/** Copying two lists is many times faster than creating a pair for each key, which can wait until the pair is sent. */
function entriesOf(data: Dictionary): Iterable<[key: string, value: string]> {
  const values = [...data.values()]
  return [...data.keys()].values().map((key, place) => [key, values[place]!])
}

const dictionary = replicated({
  command,
  answer: dictionaryAnswerSchema,
  empty: dictionaryStateMachine.empty,
  readOnly: dictionaryStateMachine.readOnly,
  refusal: dictionaryStateMachine.refusal,
  apply: (data, given) => dictionaryStateMachine.apply(data, given) as Found,
  backup: { entriesOf, dataOf: (entries) => new Map(entries) },
})

function show(found: Found, asked: Command): ShownAnswer {
  if (asked.action === 'get')
    return { outcome: found === null ? 'no' : 'yes', text: found ?? 'there is nothing', document: { value: found } }
  const document = { previous: found }
  if (asked.action !== 'cas' || asked.expected === found) return { outcome: 'yes', text: 'ok', document }
  return { outcome: 'no', text: found === null ? 'no: there is nothing' : `no: the value is ${found}`, document }
}

function respond(found: Found, asked: Command): HttpResponse {
  const { outcome, text: error, document } = show(found, asked)
  const headers = { 'cache-control': 'no-store' }
  if (outcome === 'yes') return json(200, { outcome, ...document }, headers)
  return json(asked.action === 'get' ? 404 : 409, { outcome, ...document, error }, headers)
}

const commands: readonly ClientCommand<Command, Found>[] = [
  { usage: 'get KEY', about: 'the value of a key', show, command: (key) => ({ action: 'get', key }) },
  { usage: 'set KEY VALUE', about: 'write a value', show, command: (key, value) => ({ action: 'set', key, value }) },
  {
    usage: 'add KEY VALUE',
    about: 'write a value if the key does not exist',
    show,
    command: (key, value) => ({ action: 'cas', key, expected: null, value }),
  },
  {
    usage: 'cas KEY OLD NEW',
    about: 'write NEW if the current value is OLD',
    show,
    command: (key, expected, value) => ({ action: 'cas', key, expected, value }),
  },
  { usage: 'delete KEY', about: 'forget a key', show, command: (key) => ({ action: 'delete', key }) },
]

const ofKey = {
  query: z.object({ key: z.string(`Name the key: ${VALUE_PATH}?key=bird`) }),
  maxBodyBytes: MAX_BODY_BYTES,
}
/** With `expected`, it writes only if the key has that value. Null requires that the key does not exist. */
const write = z.strictObject({ value: text, expected: text.nullable().optional() })

const routes = [
  route(`GET ${VALUE_PATH}`, ofKey, ({ query }): Command => ({ action: 'get', key: query.key })),
  route(`PUT ${VALUE_PATH}`, { ...ofKey, body: write }, ({ query: { key }, body: { value, expected } }): Command => {
    return expected === undefined ? { action: 'set', key, value } : { action: 'cas', key, expected, value }
  }),
  route(`DELETE ${VALUE_PATH}`, ofKey, ({ query }): Command => ({ action: 'delete', key: query.key })),
]

type Pages = NonNullable<ReplicatedRole<RaftParameters, Dictionary, Command, Found, never>['pages']>

/** @param pages what the gateway serves besides the API, which simulation does without */
export function defineRaftKv(pages: Pages = {}): System<RaftParameters> {
  const server = dictionary.role<RaftParameters>({
    count: 5,
    options: (given) => ({
      timeToRetryMs: given.TIME_TO_RETRY,
      serverTimeoutMs: given.SERVER_TIMEOUT,
      heartbeatMs: given.HEARTBEAT_TIMEOUT,
      electionTimeoutMs: given.ELECTION_INTERVAL,
      // The logs and snapshots of the first releases have sessions that no entry has opened.
      unopenedSessions: true,
    }),
    commands,
    routes,
    respond,
    pages,
    statusPath: '/api',
    servedBy: 'gateway',
  })
  return defineSystem({
    name: 'raft-kv',
    about: 'a dictionary replicated by Raft',
    parameters,
    defaultParameters: {
      TIME_TO_RETRY: '10s',
      SERVER_TIMEOUT: '500ms',
      HEARTBEAT_TIMEOUT: '75ms',
      ELECTION_INTERVAL: ['400ms', '800ms'],
    },
    roles: { server },
  })
}
