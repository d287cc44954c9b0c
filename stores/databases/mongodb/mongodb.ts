import { spawnSync } from 'node:child_process'
import { remark } from '../../../checks/remarks.ts'
import { madeBy } from '../../contract/portable.ts'
import { fits, mustPass, record } from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { DATABASE_OPTIONS, databaseOf, DEFAULT_MAX_STATEMENT_CPU_MS, rejectReservedSettings } from '../database.ts'
import type { Driver } from '../engine/driver.ts'
import {
  compiled,
  digestOf,
  findInstallation,
  type Installation,
  type Product,
  warnOnce,
} from '../engine/installation.ts'
import { migrationInputs, migrationOf, SET_UP_OPTIONS } from '../engine/migration.ts'
import { conversationOf } from '../engine/step-conversation.ts'
import type { Database, DatabaseOptions, SetUpOptions } from '../types.ts'
import { canonicalText, mongodbCodec } from './codec.ts'
import { MONGODB } from './definition.ts'
import { mongodbFixtures } from './fixtures.ts'
import { FIXED_SETTINGS, PORT, startMongodb } from './server.ts'
import { MongodbSteps } from './steps.ts'
import { mongodbStore } from './store.ts'

/** The options of {@link mongodb}. */
export interface MongodbOptions extends DatabaseOptions, SetUpOptions {
  /** Database commands that create the initial state, such as `{ insert: 'users', documents: [{ name: 'Ada' }] }`. */
  readonly schema?: readonly Readonly<Record<string, unknown>>[] | undefined
  /** The names of the services that form the replica set `rs0`. Use this same definition for each of them. */
  readonly replicaSet?: readonly string[] | undefined
}

const PRODUCT: Product = {
  name: MONGODB.name,
  servers: ['mongod'],
  isThreaded: true,
  variable: 'PETREL_MONGODB_BIN',
  minVersion: 6,
  testedVersions: ['8.3'],
  installCommands: ['conda install -c conda-forge mongodb'],
  usualDirectories: () => [],
}

const OPTIONS = record({
  optional: {
    ...DATABASE_OPTIONS,
    ...SET_UP_OPTIONS,
    schema: fits(
      "a list of database commands, such as [{ create: 'users' }]",
      (value) =>
        Array.isArray(value) && value.every((item) => typeof item === 'object' && Object.keys(item ?? {}).length > 0),
    ),
    replicaSet: fits(
      'a list of 2 to 7 different service names in lower case',
      (value) =>
        Array.isArray(value) &&
        value.length >= 2 &&
        value.length <= 7 &&
        new Set(value).size === value.length &&
        value.every((name) => typeof name === 'string' && /^[a-z][a-z\d_.-]*$/.test(name)),
    ),
  },
})

function findMongodb(binaries: string | undefined): Installation {
  const installation = findInstallation(PRODUCT, binaries)
  if (spawnSync(compiled('supervisor'), ['--fix-addresses']).status !== 0)
    warnOnce(
      remark(
        'advice',
        'This host does not let Petrel turn off address randomization, so a run with MongoDB may not replay. In Docker, pass --security-opt seccomp=unconfined.',
      ),
    )
  return installation
}

/**
 * A real MongoDB server on virtual time, with transactions. A service named `db` answers at `mongodb://db/test`, and every
 * run starts from the same data. Needs Linux on x86-64, a C compiler and `mongod`.
 */
export function mongodb(options: MongodbOptions = {}): Database {
  mustPass(OPTIONS, options, 'bad-option', 'mongodb()')
  const { binaries, maxStatementCpuMs = DEFAULT_MAX_STATEMENT_CPU_MS, settings = {}, schema = [], replicaSet } = options
  const { database = 'test', user = '', password } = options
  if (Boolean(user) !== Boolean(password))
    throw new UsageError('bad-option', 'mongodb(): set both user and password, or neither.')
  rejectReservedSettings('mongodb()', Object.keys(settings), (name) => name in FIXED_SETTINGS)
  const account = { database, user, password }
  const migration = migrationOf(options.migrate, new Error('called'))
  const digest = digestOf([canonicalText(schema), settings, migrationInputs(migration), database, user, replicaSet])
  let found: Installation | undefined
  const installation = (): Installation => (found ??= findMongodb(binaries))
  const driver: Driver = {
    key: digestOf([PRODUCT.name, digest, password, binaries ?? process.env[PRODUCT.variable], migration]),
    port: PORT,
    isThreaded: true,
    peers: replicaSet,
    // mongod lowers Linux's default keep-alive times to these values.
    keepAlive: { idleMs: 300_000, intervalMs: 1000, count: 9 },
    maxStatementCpuMs,
    needsTimers: true,
    // The members of a replica set report the outcomes of their timers, such as elections, in these replies.
    heartbeat: replicaSet === undefined ? /^(?:hello|ismaster)$/i : undefined,
    describe: () => `MongoDB ${installation().version}, schema ${digest.slice(0, 7)}`,
    createServer: (supervisor, name) =>
      startMongodb(supervisor, driver, name, installation().server, { settings, account, schema, migration }),
    inspect: () => () => mongodbStore(database, replicaSet !== undefined),
    conversation: () => conversationOf(new MongodbSteps()),
    codec: () => mongodbCodec(database),
    probe: (query) => ({
      wallSeconds: Math.floor(Number((query('hello') as { localTime: Date }).localTime) / 1000),
      random: JSON.stringify(
        query('aggregate startup_log', [{ pipeline: [{ $project: { r: { $rand: {} } } }], $db: 'local' }]),
      ),
    }),
  }
  const service = databaseOf(driver, options, {
    steps: () => new MongodbSteps(),
    fixtures: { kind: MONGODB.kind, load: mongodbFixtures.load },
  })
  return madeBy('mongodb', [options], service)
}
