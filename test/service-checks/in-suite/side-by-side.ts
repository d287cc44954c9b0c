/** Runs a set-up plainly and under `petrel test`, each on new data, and reads all that the two runs have left. */
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { withConnection } from '../../../stores/databases/relaying/own-connection.ts'
import { parseDatabaseUrl, STORES } from '../../../stores/databases/stores.ts'
import { spawn } from '../../support/child-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { project } from './support.ts'

interface Options {
  readonly variables?: Record<string, string>
  /** Returns the URL of an empty database that takes the place of the project's. */
  readonly newDatabase?: () => Promise<string>
}

const SERVER_OBJECTS: Record<string, (url: string) => Promise<unknown[]>> = {
  postgres: (url) => query(url, 'SELECT rolname FROM pg_roles UNION ALL SELECT datname FROM pg_database'),
  mysql: (url) => query(url, 'SELECT 1 FROM mysql.user UNION ALL SELECT 1 FROM information_schema.schemata'),
  mongodb: async (url) => {
    // The server creates `config` by itself, shortly after it has begun to listen.
    const options = { $db: 'admin', filter: { name: { $ne: 'config' } } }
    return (await query<{ databases: [] }>(url, 'listDatabases', options)).databases
  },
  redis: async (url) => (await query<string>(url, 'INFO keyspace')).match(/^db/gm) ?? [],
}

export async function query<Result>(url: string, text: string, ...parameters: unknown[]): Promise<Result> {
  const address = parseDatabaseUrl(url)!
  const client = await STORES[address.kind].client()
  return await withConnection(client.connect(address), (run) => run<Result>(text, parameters))
}

/** Includes the sequences and other id counters. */
async function readRows(url: string) {
  const address = parseDatabaseUrl(url)!
  const client = await STORES[address.kind].client()
  if (client.fixtures !== undefined) return await withConnection(client.connect(address), client.fixtures.dump)
  return await query(
    url,
    'EVAL',
    "local keys = redis.call('KEYS', '*') table.sort(keys) return {keys, redis.call('MGET', unpack(keys))}",
    0,
  )
}

async function prepareRun(serverUrl: string, { variables, newDatabase }: Options) {
  const shop = await project(serverUrl)
  const url = (await newDatabase?.()) ?? shop.url
  const data = join(shop.folder, 'data')
  const TMPDIR = temporaryFolder({})
  const countObjects = async () => (await SERVER_OBJECTS[parseDatabaseUrl(url)!.kind]!(url)).length
  const objectsBefore = await countObjects()
  return {
    shop,
    variables: { ...shop.variables, ...variables, TMPDIR, ENCODED_ADDRESS: Buffer.from(url).toString('hex') },
    readRemains: async () => ({
      rows: await readRows(url),
      newServerObjects: (await countObjects()) - objectsBefore,
      // An SQLite database is compared byte for byte.
      files: Object.fromEntries(readdirSync(data).map((name) => [name, readFileSync(join(data, name), 'latin1')])),
      temporaryFiles: readdirSync(TMPDIR).filter((name) => name.startsWith('petrel')),
      calls: shop.received,
    }),
  }
}

export async function runSideBySide(serverUrl: string, file: string, setUp: string, options: Options = {}) {
  const args = ['set-ups/main.cjs', file, setUp]
  const first = await prepareRun(serverUrl, options)
  const env = { PATH: process.env['PATH'], ...first.variables }
  const child = spawn(process.execPath, args, { cwd: first.shop.folder, env })
  const [[code], ...output] = await Promise.all([once(child, 'exit'), child.stdout.toArray(), child.stderr.toArray()])
  if (code !== 0) throw new Error(`The plain suite fails:\n${output.flat().join('')}`)
  const plain = await first.readRemains()

  const second = await prepareRun(serverUrl, options)
  const result = await second.shop.check('', [process.execPath, ...args], ['--no-rerun'], second.variables)
  return { result, plain, checked: await second.readRemains() }
}
