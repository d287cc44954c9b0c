/** Decides what the real server gets for a client's command. */
import { createHash } from 'node:crypto'
import { unsupported } from '../../external/host.ts'
import type { Words } from './link.ts'
import { asBytes, bulk, failure, integer, list, OK, type Value } from './resp.ts'
import type { Scratch } from './scratch.ts'
import { ONE_COMMAND, scriptCall, type ScriptContext, WRAPPED_COMMANDS } from './scripts.ts'

/** What the simulated server knows about a client, and the real one does not. */
export interface Identity {
  readonly id: number
  name: string
  database: string
  protocol: string
  isAuthenticated: boolean
}

export interface ServerState {
  readonly scratch: Scratch
  /** The sources of the loaded scripts, by their hashes. */
  readonly scripts: Map<string, string>
  identities(): readonly Identity[]
  scriptContext(): ScriptContext
}

export interface Translation {
  readonly words: Words
  readonly editReply?: (reply: Value) => Value
}

export const SUBSCRIPTION = /^[PS]?(?:UN)?SUBSCRIBE$/
const DATABASES = 16

/** The server still gets a command, so that the reply has its place in a transaction. */
function answered(reply: Value): Translation {
  return { words: ['PING'], editReply: () => reply }
}

function load({ scripts }: ServerState, source: string): string {
  const hash = createHash('sha1').update(source, 'latin1').digest('hex')
  scripts.set(hash, source)
  return hash
}

function authenticate(credentials: Words, client: Identity, { scratch }: ServerState): Value {
  const password = scratch.options.settings['requirepass']
  if (!password && credentials.length === 1)
    return failure(
      'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
    )
  const isRight =
    (credentials.at(-2) ?? 'default') === 'default' && (!password || credentials.at(-1) === asBytes(password))
  client.isAuthenticated ||= isRight
  return isRight ? OK : failure('WRONGPASS invalid username-password pair or user is disabled.')
}

function hello(words: Words, client: Identity, server: ServerState): Translation {
  const [auth, name] = ['AUTH', 'SETNAME'].map((option) =>
    words.findIndex((word) => word.toUpperCase() === option),
  ) as [number, number]
  const login = auth < 0 ? OK : authenticate(words.slice(auth + 1, auth + 3), client, server)
  if (login !== OK) return answered(login)
  if (!client.isAuthenticated)
    return answered(failure('NOAUTH HELLO must be called with the client already authenticated'))
  if (name > 0) client.name = words[name + 1] ?? ''
  if (words[1] === '2' || words[1] === '3') client.protocol = words[1]
  const editReply = (reply: Value): Value =>
    reply.items === undefined
      ? reply
      : {
          ...reply,
          items: reply.items.map((item, at, all) => (all[at - 1]?.text === 'id' ? integer(client.id) : item)),
        }
  return { words: words.slice(0, 2), editReply }
}

function info({ scratch: { version, options } }: ServerState): Value {
  const policy = options.settings['maxmemory-policy'] ?? 'noeviction'
  const lines = [
    '# Server',
    `redis_version:${version}`,
    'redis_mode:standalone',
    'maxmemory:0',
    `maxmemory_policy:${policy}`,
    'loading:0',
    'role:master',
    'connected_slaves:0',
    'cluster_enabled:0',
    '',
  ]
  return bulk(lines.join('\r\n'))
}

/** CLIENT and SCRIPT would show or change what belongs to other users of the server. */
function subcommand(command: string, rest: Words, client: Identity, server: ServerState): Value {
  const [first = ''] = rest
  switch (command) {
    case 'CLIENT SETNAME':
      client.name = first
      return OK
    case 'CLIENT GETNAME':
      return client.name === '' ? { type: '$', text: '-1' } : bulk(client.name)
    case 'CLIENT ID':
      return integer(client.id)
    case 'CLIENT LIST':
      return bulk(
        server
          .identities()
          .map(({ id, name, database }) => `id=${id} name=${name} db=${database}\n`)
          .join(''),
      )
    case 'CLIENT SETINFO':
      return OK
    // Clients try this, and only Redis Enterprise has it.
    case 'CLIENT MAINT_NOTIFICATIONS':
      return failure("ERR unknown subcommand 'MAINT_NOTIFICATIONS'. Try CLIENT HELP.")
    case 'SCRIPT LOAD':
      return bulk(load(server, first))
    case 'SCRIPT EXISTS':
      return list(rest.map((hash) => integer(Number(server.scripts.has(hash.toLowerCase())))))
    case 'SCRIPT FLUSH':
      server.scripts.clear()
      return OK
    default:
      throw unsupported(command)
  }
}

function evaluate(name: string, [, script = '', ...rest]: Words, server: ServerState): Translation {
  const source = server.scripts.get(name.includes('SHA') ? script.toLowerCase() : load(server, script))
  if (source === undefined) return answered(failure('NOSCRIPT No matching script. Please use EVAL.'))
  return { words: [name.replace('SHA', ''), ...scriptCall(source, rest, server.scriptContext())] }
}

/** Lua returns these as arrays, which RESP3 does not. */
const RESP3_TYPES: Readonly<Record<string, string>> = {
  HGETALL: '%',
  SMEMBERS: '~',
  SINTER: '~',
  SUNION: '~',
  SDIFF: '~',
  SPOP: '~',
}

export function translate(name: string, words: Words, client: Identity, server: ServerState): Translation {
  const [, first = '', ...rest] = words
  const withPrefix = (channel: string): string => server.scratch.channelPrefix + channel
  if (name === 'AUTH') return answered(authenticate(words.slice(1), client, server))
  if (name === 'HELLO') return hello(words, client, server)
  if (name === 'QUIT') return answered(OK)
  if (!client.isAuthenticated) return answered(failure('NOAUTH Authentication required.'))
  // Any user may run it, and it would return the connection to the default user and to database 0.
  if (name === 'RESET') throw unsupported(name)
  if (name === 'INFO') return answered(info(server))
  if (name === 'CLIENT' || name === 'SCRIPT')
    return answered(subcommand(`${name} ${first.toUpperCase()}`, rest, client, server))
  if (name === 'SELECT') {
    if (!/^\d+$/.test(first) || Number(first) >= DATABASES) return answered(failure('ERR DB index is out of range'))
    client.database = first
    return answered(OK)
  }
  if (/^EVAL(?:SHA)?(?:_RO)?$/.test(name)) return evaluate(name, words, server)
  if (SUBSCRIPTION.test(name)) return { words: [name, ...words.slice(1).map(withPrefix)] }
  if (name === 'PUBSUB') return { words: [name, first, ...rest.map(withPrefix)] }
  if (!WRAPPED_COMMANDS.has(name)) return { words }
  const type = (client.protocol === '3' && RESP3_TYPES[name]) || '*'
  return {
    words: ['EVAL', ...scriptCall(ONE_COMMAND, ['0', ...words], server.scriptContext())],
    editReply: (reply) => (reply.items === undefined ? reply : { ...reply, type }),
  }
}

/** How long a command may wait for data. Undefined if it never does. */
export function timeoutUsOf(name: string, words: Words): number | undefined {
  const inUs = (amount: string | undefined, unitUs: number): number => Math.ceil(Number(amount) * unitUs) || Infinity
  if (/^B[LZ]MPOP$/.test(name)) return inUs(words[1], 1e6)
  if (/^B(?:[LR]POP|ZPOPM(?:IN|AX)|LMOVE|RPOPLPUSH)$/.test(name)) return inUs(words.at(-1), 1e6)
  if (name !== 'XREAD' && name !== 'XREADGROUP') return undefined
  const option = words.findIndex((word, at) => at > (name === 'XREAD' ? 0 : 3) && /^(?:block|streams)$/i.test(word))
  return words[option]?.toUpperCase() === 'BLOCK' ? inUs(words[option + 1], 1e3) : undefined
}
