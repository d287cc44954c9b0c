import { madeBy } from '../../contract/portable.ts'
import { aFlag, fits, mustPass, record } from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { DATABASE_OPTIONS, databaseOf, DEFAULT_MAX_STATEMENT_CPU_MS, rejectReservedSettings } from '../database.ts'
import type { Driver } from '../engine/driver.ts'
import { digestOf, findInstallation, type Installation, packageCommands, type Product } from '../engine/installation.ts'
import { migrationInputs, migrationOf, SQL_OPTIONS, sqlTexts } from '../engine/migration.ts'
import type { DatabaseNode } from '../engine/node.ts'
import { EXTERNAL_OPTIONS, externalServerOf } from '../external/external-server.ts'
import type { Database, DatabaseOptions, ExternalServerOptions, SetUpOptions } from '../types.ts'
import { postgresCodec } from './codec.ts'
import { POSTGRES } from './definition.ts'
import { usualDirectories } from './directories.ts'
import { externalDriver } from './external/driver.ts'
import { postgresFixtures } from './fixtures.ts'
import { postgresGateway } from './gateway.ts'
import { replicaOf } from './replica.ts'
import { type StandbyDrivers, WalShipping } from './replication.ts'
import { LOCK_TYPES } from './reports.ts'
import { afterCrash, FIXED_SETTINGS, frozenFilesOf, PORT, startPostgres, startStandby } from './server.ts'
import { setUp, setUpStandby } from './set-up.ts'
import { describePostgresRequest, PostgresConversation } from './statements.ts'
import { postgresSteps } from './steps.ts'
import { inspectPostgres } from './store.ts'

/** The options of {@link postgres}. */
export interface PostgresOptions extends DatabaseOptions, ExternalServerOptions, SetUpOptions {
  /** SQL that creates the initial tables and rows, such as the output of `pg_dump`. Each string runs as one transaction. */
  readonly schema?: string | readonly string[] | undefined
  /** The rules for sorting and case, such as `en_US.UTF-8` or `C`. Default: `C.UTF-8`, which sorts by code point. */
  readonly locale?: string | undefined
}

/** A PostgreSQL server, for `services`. */
export interface PostgresDatabase extends Database<Record<string, unknown>[]> {
  /** A hot standby of this server, to list as another service. It is up to date, except during the fault `replica-lag`. */
  replica(options?: Pick<DatabaseOptions, 'faults'>): Database<Record<string, unknown>[]>
}

export const PRODUCT: Product = {
  name: POSTGRES.name,
  servers: ['postgres'],
  tools: ['initdb'],
  testedVersions: ['15', '18'],
  variable: 'PETREL_POSTGRES_BIN',
  external: { variable: POSTGRES.serverVariable!, example: 'postgres://postgres:PASSWORD@localhost:5432' },
  minVersion: 15,
  installCommands: packageCommands('postgresql', 'postgresql-server'),
  usualDirectories,
}

const OPTIONS = record({
  optional: {
    ...DATABASE_OPTIONS,
    ...EXTERNAL_OPTIONS,
    ...SQL_OPTIONS,
    locale: fits(
      "a UTF-8 locale such as 'en_US.UTF-8', or 'C'",
      (value) => typeof value === 'string' && /^(?:C|POSIX|[a-z]{2,3}(?:[_-][a-z\d]+)*)(?:\.utf-?8)?$/i.test(value),
    ),
  },
})

/**
 * A real PostgreSQL server on virtual time. A service named `db` answers at `postgres://postgres@db/postgres`, and every
 * run starts from the same data. Needs PostgreSQL 15 or later: a running `server`, or its programs, Linux and a C compiler.
 */
export function postgres(options: PostgresOptions = {}): PostgresDatabase {
  mustPass(OPTIONS, options, 'bad-option', 'postgres()')
  const { binaries, maxStatementCpuMs = DEFAULT_MAX_STATEMENT_CPU_MS, locale = 'C.UTF-8' } = options
  const { user = 'postgres', database = user, password } = options
  const account = { database, user, password }
  const settings = Object.fromEntries(
    Object.entries(options.settings ?? {}).map(([name, value]) => [name.toLowerCase().replaceAll('-', '_'), value]),
  )
  rejectReservedSettings(
    'postgres()',
    Object.keys(settings),
    (name) => name in FIXED_SETTINGS || /^io_method$|^(?:config|hba|external_pid)_file$/.test(name),
  )
  // pg_dump wraps its output in two commands for psql.
  const schema = sqlTexts(options.schema).map((text) => text.replaceAll(/^\\(?:un)?restrict \w+/gm, ''))
  const migration = migrationOf(options.migrate, new Error('called'))
  // Saved tokens contain this hash, so options that are not set must not change it.
  const named = [options.database, options.user, options.locale].filter((value) => value !== undefined)
  const digest = digestOf([schema, settings, migrationInputs(migration), ...named])
  let found: Installation | undefined
  const installation = (): Installation => (found ??= findInstallation(PRODUCT, binaries))
  const driver: Driver = {
    key: digestOf([PRODUCT.name, digest, account, binaries ?? process.env[PRODUCT.variable], migration]),
    port: PORT,
    socketName: `.s.PGSQL.${PORT}`,
    afterCrash: afterCrash(),
    maxStatementCpuMs,
    needsTimers: true,
    lockTypes: LOCK_TYPES,
    describe: () => `PostgreSQL ${installation().version}, schema ${digest.slice(0, 7)}`,
    createServer: (supervisor, name) =>
      startPostgres(supervisor, installation(), { settings, locale, account }, (server) =>
        setUp(driver, server, name, account, schema, migration),
      ),
    inspect: (server) => inspectPostgres(server, account),
    conversation: () => new PostgresConversation(),
    gateway: () => (/^(?:off|false|no|0)$/i.test(String(settings['ssl'])) ? undefined : postgresGateway()),
    codec: (isReadOnly) => postgresCodec(isReadOnly, account),
    probe: (query) =>
      (
        query(
          'SELECT extract(epoch FROM pg_catalog.now())::int AS "wallSeconds", concat(pg_catalog.random(), pg_catalog.gen_random_uuid()) AS random',
        ) as ReturnType<Driver['probe']>[]
      )[0]!,
  }
  const external = externalServerOf(POSTGRES, options)
  const chosen =
    external === undefined
      ? driver
      : externalDriver(driver, external, { account, locale, settings, digest }, (own, server, name) =>
          setUp(own, server, name, account, schema, migration),
        )
  const service = withStandbys(chosen, options, (primary, name) => {
    if (/^minimal$/i.test(String(settings['wal_level'])))
      throw new UsageError('bad-option', `${name} cannot have a standby with wal_level = minimal. Remove that setting.`)
    const standby: Driver = {
      ...driver,
      key: `${driver.key} standby of ${name}`,
      afterCrash: undefined,
      createServer: (supervisor) =>
        startStandby(supervisor, installation(), settings, frozenFilesOf(primary), (server) =>
          setUpStandby(standby, server),
        ),
    }
    return standby
  })
  return madeBy('postgres', [options], service)
}

function withStandbys(driver: Driver, options: DatabaseOptions, standbyDrivers: StandbyDrivers): PostgresDatabase {
  const protocol = { describeRequest: describePostgresRequest, steps: postgresSteps }
  const failover = (node: DatabaseNode, name: string): WalShipping => new WalShipping(node, name, standbyDrivers)
  const primary: PostgresDatabase = {
    ...databaseOf(driver, options, {
      ...protocol,
      failover,
      fixtures: { kind: POSTGRES.kind, load: postgresFixtures.load },
    }),
    replica: (own = {}) => {
      mustPass(record({ optional: { faults: aFlag } }), own, 'bad-option', 'replica()')
      return replicaOf(primary, driver, own, protocol)
    },
  }
  return primary
}
