import type { Document } from 'bson'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import type { Driver, Server } from '../engine/driver.ts'
import type { Tree } from '../engine/files.ts'
import { type Account, urlOf } from '../engine/migration.ts'
import { RUN_START } from '../engine/pool.ts'
import type { Supervisor } from '../engine/supervisor.ts'
import { ThreadedServer } from '../engine/threaded-server.ts'
import { MONGODB } from './definition.ts'

type Settings = Readonly<Record<string, string | number | boolean>>

export interface MongodbSetUp {
  readonly settings: Settings
  readonly account: Account
  readonly schema: readonly Document[]
  readonly migration: ProgramSpec | undefined
}

export const PORT = MONGODB.port
const SET_NAME = 'rs0'
const MAX_JOURNAL_INTERVAL_MS = 500
const SETUP_US = 1_000_000
/** Members start before the run, so that their first election, after 10 to 11.5 seconds, comes early in it. */
const MEMBER_START_US = RUN_START.monotonicUs - 8_000_000

// Even a single server is a replica set, because transactions and change streams need one.
const OPTIONS = [
  '--dbpath=.',
  `--replSet=${SET_NAME}`,
  '--bind_ip=127.0.0.1',
  '--nounixsocket',
  '--quiet',
  '--networkMessageCompressors=disabled',
  '--oplogSize=50',
  '--wiredTigerCacheSizeGB=0.25',
  '--wiredTigerEngineConfigString=log=(file_max=1MB,prealloc=false),session_max=1000',
]
export const FIXED_SETTINGS: Settings = { diagnosticDataCollectionEnabled: false }
const DEFAULT_SETTINGS: Settings = { scramIterationCount: 5000, scramSHA256IterationCount: 5000 }

/** All members start from a copy of the first one's files, so that no run has to form the set. */
const memberFiles = new Map<string, Tree>()

function administer(server: ThreadedServer, command: Document): Document {
  return server.query(Object.keys(command)[0]!, [{ $db: 'admin', ...command }])
}

/** Makes all writes durable. It waits for the periodic journal flush, because recovery keeps only what that covered. */
function flush(server: ThreadedServer): void {
  server.sleep(MAX_JOURNAL_INTERVAL_MS)
  administer(server, { fsync: 1 })
}

function awaitRole(server: ThreadedServer, role: 'isWritablePrimary' | 'secondary'): void {
  server.poll(() => server.query<Document>('hello')[role] === true)
}

function membersOf(names: readonly string[]): readonly Document[] {
  return names.map((name, _id) => ({ _id, host: `${name}:${PORT}` }))
}

function initialize(server: ThreadedServer, name: string, { account, schema, migration }: MongodbSetUp): void {
  const { database, user, password } = account
  server.start(name, new Map(), SETUP_US)
  administer(server, { replSetInitiate: { _id: SET_NAME, members: membersOf([name]) } })
  awaitRole(server, 'isWritablePrimary')
  // Either database may be the client's authSource.
  for (const $db of user === '' ? [] : new Set(['admin', database]))
    administer(server, { createUser: user, pwd: password, roles: [{ role: 'root', db: 'admin' }], $db })
  for (const [index, command] of schema.entries())
    try {
      administer(server, { ...command, $db: command['$db'] ?? database })
    } catch (error) {
      if (error instanceof UsageError) throw error
      throw new UsageError(
        'bad-schema',
        `Command ${index + 1} in the schema of ${name} failed: ${(error as Error).message}`,
      )
    }
  server.migrate(migration, urlOf('mongodb', name, account))
  flush(server)
}

export function startMongodb(
  supervisor: Supervisor,
  driver: Driver,
  name: string,
  program: string,
  setUp: MongodbSetUp,
): Server {
  const { peers, key } = driver
  const parameters = Object.entries({ ...DEFAULT_SETTINGS, ...setUp.settings, ...FIXED_SETTINGS })
  const server = new ThreadedServer(supervisor, driver, {
    command: [program, ...OPTIONS, ...parameters.map((pair) => `--setParameter=${pair.join('=')}`)],
    awaitReady: (restarted) =>
      peers === undefined ? awaitRole(restarted, 'isWritablePrimary') : restarted.query('hello'),
    flush,
  })
  if (peers === undefined) initialize(server, name, setUp)
  else {
    if (!memberFiles.has(key)) {
      initialize(server, peers[0]!, setUp)
      const { config } = administer(server, { replSetGetConfig: 1 })
      administer(server, { replSetReconfig: { ...config, members: membersOf(peers) }, force: true })
      flush(server)
      memberFiles.set(key, server.takeFiles())
    }
    server.start(name, memberFiles.get(key)!, MEMBER_START_US)
    awaitRole(server, 'secondary')
  }
  return server.freeze()
}
