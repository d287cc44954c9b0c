import { randomBytes } from 'node:crypto'
import type { DatabaseAddress } from '../../definition.ts'
import { type Host, OWNER_PATTERN } from '../../external/host.ts'
import { RedisEngine } from './engine.ts'
import { Link } from './link.ts'
import { textsOf, type Value } from './resp.ts'
import type { Scratch, ScratchOptions } from './scratch.ts'
import { CLAIM, MARKER, RELEASE } from './scripts.ts'

const MIN_VERSION = 7
const OWNER = new RegExp(`^${OWNER_PATTERN}$`)
/** These have a key, but reach another database, or use the real clock or real randomness. */
const DENIED =
  /^(?:move|copy|migrate|fcall.*|hp?expire.*|hp?ttl|h[gs]etex|msetex|[hz]randmember|restore-asking|pfdebug)$/
/** The commands without a key that concern only one database or connection. */
const ALLOWED = [
  'ping',
  'echo',
  'hello',
  'command',
  'multi',
  'exec',
  'discard',
  'unwatch',
  'keys',
  'scan',
  'dbsize',
  'xgroup',
  'xinfo',
  'object|encoding',
  'publish',
  'subscribe',
  'unsubscribe',
  'psubscribe',
  'punsubscribe',
  'pubsub|numsub',
  'pubsub|shardnumsub',
]
/** Positions in the reply to COMMAND. */
const [NAME, FLAGS, KEY_SPECIFICATIONS] = [0, 2, 8]

function namesOf(commands: Value, isWanted: (fields: readonly Value[]) => boolean): string[] {
  return commands.items!.filter(({ items }) => isWanted(items!)).map(({ items }) => items![NAME]!.text.toLowerCase())
}

async function checkedVersion(admin: Link): Promise<string> {
  const { text: info } = await admin.must(['INFO', 'server'])
  const version = /redis_version:(\S+)/.exec(info)?.[1] ?? 'unknown'
  if (!(Number.parseInt(version) >= MIN_VERSION))
    throw new Error(`it has version ${version}, but Petrel needs ${MIN_VERSION} or later.`)
  if (/_mode:(?:cluster|sentinel)/.test(info)) throw new Error('only a standalone server has numbered databases.')
  return version
}

/** Each owner has a user of its own, which is removed last. */
async function remove(admin: Link, owner: string): Promise<void> {
  await admin.must(['ACL', 'SETUSER', owner, 'off'], ['CLIENT', 'KILL', 'USER', owner])
  for (const [, number] of (await admin.must(['INFO', 'keyspace'])).text.matchAll(/^db([1-9]\d*):/gm))
    await admin.must(['SELECT', number!], ['EVAL', RELEASE, '0', owner])
  await admin.must(['ACL', 'DELUSER', owner])
}

async function removeAbandoned(admin: Link): Promise<void> {
  const owners = new Set(textsOf(await admin.must(['ACL', 'USERS'])))
  // A restart of the server forgets the users, but may keep the data.
  for (const [, number] of (await admin.must(['INFO', 'keyspace'])).text.matchAll(/^db([1-9]\d*):/gm))
    owners.add((await admin.ask(['SELECT', number!], ['HGET', MARKER, 'owner']))[1]!.text)
  const { text: clients } = await admin.must(['CLIENT', 'LIST'])
  for (const owner of owners) if (OWNER.test(owner) && !clients.includes(` name=${owner} `)) await remove(admin, owner)
}

/** Applications use the lowest numbers, and may be about to. So it takes the highest, and never 0. */
async function claim(admin: Link, wanted: string, owner: string): Promise<string> {
  const numbers = wanted === '0' ? [] : [wanted]
  if (wanted === '0')
    for (let next = 1; (await admin.ask(['SELECT', String(next)]))[0]!.type !== '-'; next++)
      numbers.unshift(String(next))
  for (const number of numbers) {
    // In a pipeline, the script would run even if the number is out of range.
    await admin.must(['SELECT', number])
    if ((await admin.must(['EVAL', CLAIM, '0', owner])).text === '1') return number
  }
  throw new Error(
    wanted === '0'
      ? 'Redis has no empty database besides 0. Run fewer test workers, or raise its setting "databases".'
      : `database ${wanted} of Redis is not empty, or another test worker has it. Without a number in the URL, each worker finds an empty one.`,
  )
}

async function hostOn(admin: Link, address: DatabaseAddress, owner: string): Promise<Host<ScratchOptions>> {
  const version = await checkedVersion(admin)
  await removeAbandoned(admin)
  const commands = await admin.must(['COMMAND'])
  const withKeys = namesOf(commands, (fields) => fields[KEY_SPECIFICATIONS]!.items!.length > 0).filter(
    (name) => !DENIED.test(name),
  )
  const writes = new Set(namesOf(commands, (fields) => textsOf(fields[FLAGS]!).includes('write')))
  const password = randomBytes(16).toString('hex')
  await admin.must([
    'ACL',
    'SETUSER',
    owner,
    'on',
    `>${password}`,
    '~*',
    '&*',
    ...[...withKeys, ...ALLOWED].map((name) => `+${name}`),
  ])
  return {
    version,
    createEngine: async (options) => {
      const number = await claim(admin, address.database, owner)
      const scratch: Scratch = {
        options,
        version,
        owner,
        channelPrefix: `${owner}:${number}:`,
        isWrite: (name) => writes.has(name.toLowerCase()),
        // The scratch user may not select a database, so it stays in this one.
        connect: (protocol) => Link.open(address, ['SELECT', number], ['HELLO', protocol, 'AUTH', owner, password]),
        evaluate: (script, words = []) => admin.must(['SELECT', number], ['EVAL', script, '0', ...words]),
        killScript: () => admin.must(['SCRIPT', 'KILL']),
      }
      return new RedisEngine(scratch)
    },
    close: () => remove(admin, owner).finally(() => admin.close()),
  }
}

export async function openHost(address: DatabaseAddress, owner: string): Promise<Host<ScratchOptions>> {
  if (!/^(?:0|[1-9]\d*)$/.test(address.database))
    throw new Error('the path of its URL must be the number of a database.')
  let admin: Link | undefined
  try {
    // The name of the connection tells other processes that the owner is alive.
    admin = await Link.open(address, ['CLIENT', 'SETNAME', owner])
    return await hostOn(admin, address, owner)
  } catch (error) {
    admin?.close()
    if (!(error as Error).message.startsWith('NOPERM')) throw error
    const user = address.user ?? 'default'
    throw new Error(
      `${user} cannot create the scratch user that keeps services from your other databases. As an administrator, run:\nACL SETUSER ${user} +@all ~*`,
      { cause: error },
    )
  }
}
