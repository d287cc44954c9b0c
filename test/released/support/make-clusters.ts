import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Build, Going } from './petrel.ts'

/** The acknowledged value of each key: null if it is absent, or several values after concurrent writes. */
export type Acknowledged = Readonly<Record<string, readonly string[] | string | null>>

/** DHT nodes store their ports on disk, so these must never change. Tests map them to free ports. */
const RAFT_PORT = 25_101
const RING_PORT = 25_301
const RECORDED_PORT = 25_201

/**
 * Creates three servers with a snapshot, trailing and newer entries, deleted keys and several client sessions. One
 * server stops early, so it needs a snapshot from the others when it restarts.
 */
export async function makeRaftKv(build: Build, folder: string): Promise<Acknowledged> {
  build.run(folder, [
    'setup',
    'raft-kv',
    '--servers',
    '3',
    '--clients',
    '2',
    '--base-port',
    `${RAFT_PORT}`,
    '--directory',
    'raft-kv',
  ])
  const cluster = build.start(folder, ['up', 'raft-kv', '--directory', 'raft-kv', '--no-restart'])
  const acknowledged = new Map<string, string | null>()
  await cluster.says(/leads in term/)
  ask(build, folder, acknowledged, requests(0, 40))
  await killServer(cluster, 'n3')
  ask(build, folder, acknowledged, requests(40, 1_120))
  for (const words of [
    'set bird petrel',
    'cas bird petrel gull',
    'delete fish',
    'set "two words" "a \\"quoted\\" one"',
  ])
    ask(build, folder, acknowledged, [words])
  await cluster.interrupt()
  return Object.fromEntries(acknowledged)
}

function requests(from: number, to: number): readonly string[] {
  return Array.from({ length: to - from }, (_, place) => {
    const number = from + place
    if (number % 50 === 49) return `delete key-${number % 40}`
    return number % 400 === 0 ? 'set fish cod' : `set key-${number % 40} value-${number}`
  })
}

/** Sends the commands in one client session and records the acknowledged values. */
function ask(build: Build, folder: string, acknowledged: Map<string, string | null>, lines: readonly string[]): void {
  const { stdout, stderr } = build.run(folder, ['client', 'raft-kv', '--directory', 'raft-kv'], `${lines.join('\n')}\n`)
  const answers = stdout.trimEnd().split('\n')
  if (answers.length !== lines.length || answers.some((answer) => answer !== 'ok'))
    throw new Error(`not all of it was done: ${stdout}${stderr}`)
  for (const line of lines) {
    const [action, key = '', ...values] = [...line.matchAll(/"((?:\\.|[^"])*)"|(\S+)/g)].map(
      ([, quoted, plain]) => quoted?.replaceAll('\\"', '"') ?? plain!,
    )
    acknowledged.set(key, action === 'delete' ? null : values.at(-1)!)
  }
}

async function killServer(cluster: Going, server: string): Promise<void> {
  const text = await cluster.says(new RegExp(`^${server} +is up at \\S+, process (\\d+)$`, 'm'))
  process.kill(Number(new RegExp(`^${server} +is up at \\S+, process (\\d+)$`, 'm').exec(text)![1]), 'SIGKILL')
  await cluster.says(new RegExp(`^${server} +was killed`, 'm'))
}

/** Creates a four-node ring with three replicas per key, including tombstones, siblings and hinted writes. */
export async function makeDhtKv(build: Build, folder: string): Promise<Acknowledged> {
  build.run(folder, [
    'setup',
    'dht-kv',
    '--servers',
    '4',
    '--tokens',
    '4',
    '--base-port',
    `${RING_PORT}`,
    '--directory',
    'dht-kv',
  ])
  const file = join(folder, 'dht-kv', 'configuration', 'params.json')
  const parameters = JSON.parse(readFileSync(file, 'utf8')) as object
  const quicker = { ...parameters, OWN_WRITES: 1, GOSSIP_INTERVAL: '200ms', SUSPECT_AFTER: '1s' }
  writeFileSync(file, `${JSON.stringify(quicker, null, 2)}\n`)
  const cluster = build.start(folder, ['up', 'dht-kv', '--directory', 'dht-kv', '--no-restart'])
  await cluster.says(/(?:[^]*is a member of the ring){4}/)
  await new Promise((resolve) => setTimeout(resolve, 5_000))
  const acknowledged = new Map<string, readonly string[] | null>()
  const put = async (key: string, value: string, context?: unknown): Promise<void> => {
    await ringAnswer({ type: 'PUT', key, value, ...(context === undefined ? {} : { context }) })
    acknowledged.set(key, [value])
  }
  const remove = async (key: string): Promise<void> => {
    await ringAnswer({ type: 'DELETE', key })
    acknowledged.set(key, null)
  }
  for (let number = 0; number < 24; number++) await put(`key-${number}`, `value-${number}`)
  for (const number of [3, 7, 11]) await remove(`key-${number}`)
  const { context } = await ringAnswer({ type: 'GET', key: 'key-1' })
  await put('key-1', 'one', context)
  await put('key-1', 'another', context)
  acknowledged.set('key-1', ['another', 'one'])
  await killServer(cluster, 'n4')
  await new Promise((resolve) => setTimeout(resolve, 3_000))
  for (let number = 16; number < 32; number++) await put(`key-${number}`, `later-${number}`)
  await remove('key-5')
  await cluster.interrupt()
  return Object.fromEntries(acknowledged)
}

async function ringAnswer(request: object): Promise<Readonly<Record<string, unknown>>> {
  const response = await fetch(`http://127.0.0.1:${RING_PORT}`, { method: 'POST', body: JSON.stringify(request) })
  const answer = (await response.json()) as Readonly<Record<string, unknown>>
  if (response.status !== 200) throw new Error(`${JSON.stringify(request)}: ${JSON.stringify(answer)}`)
  return answer
}

/** Records three servers handling a few requests while one is killed and restarted. */
export async function makeRecording(build: Build, folder: string): Promise<void> {
  const directory = ['--directory', 'recorded-kv']
  const up = ['up', 'raft-kv', '--nodes', '3', '--base-port', `${RECORDED_PORT}`, ...directory, '--record', 'recording']
  const cluster = build.start(folder, up)
  await cluster.says(/leads in term/)
  const client = (input: string): unknown => build.run(folder, ['client', 'raft-kv', ...directory], input)
  client('set bird petrel\nset fish cod\ndelete fish\n')
  await killServer(cluster, 'n2')
  client('cas bird petrel gull\nget bird\n')
  await cluster.says(/n2 +is up[^]*n2 +is up/)
  client('set tree oak\n')
  await cluster.interrupt()
  rmSync(join(folder, 'recorded-kv'), { recursive: true })
}
