import fs from 'node:fs'
import { join } from 'node:path'
import { fits, mustPass, record } from '../../../sim/validation/checked.ts'
import type { ProgramSpec } from '../../host/program-spec.ts'
import { type FileUrl, type NodeProgramOptions, specOf } from '../../program-options.ts'
import { DATABASE_OPTIONS, databaseOf, DEFAULT_MAX_STATEMENT_CPU_MS, rejectReservedSettings } from '../database.ts'
import type { Driver } from '../engine/driver.ts'
import { digestOf, findInstallation, type Installation, type Product } from '../engine/installation.ts'
import type { Database, DatabaseOptions } from '../types.ts'
import { postgresCodec } from './codec.ts'
import { FIXED_SETTINGS, PORT, startPostgres } from './server.ts'
import { migrationSources, setUp } from './set-up.ts'
import { describePostgresRequest, PostgresConversation } from './statements.ts'
import { PostgresState } from './state.ts'
import { postgresSteps } from './steps.ts'

/** The options of {@link postgres}. */
export interface PostgresOptions extends DatabaseOptions {
  /** SQL that creates the initial tables and rows. Each string runs as one transaction. */
  readonly schema?: string | readonly string[] | undefined
  /**
   * Your migration program, relative to the calling file. It runs once in simulation, after `schema`, with `DATABASE_URL`
   * and the `PG*` variables set, and must exit with code 0.
   */
  readonly migrate?: string | FileUrl | (NodeProgramOptions & { readonly run: string | FileUrl }) | undefined
}

const PRODUCT: Product = {
  name: 'PostgreSQL',
  programs: ['postgres', 'initdb'],
  variable: 'PETREL_POSTGRES_BIN',
  minVersion: 15,
  packages: { apt: 'postgresql', dnf: 'postgresql-server' },
  usualDirectories: () => [
    ...versionsIn('/usr/lib/postgresql', ''),
    ...versionsIn('/usr', 'pgsql-'),
    '/usr/local/pgsql/bin',
  ],
}

/** In the order of PostgreSQL's LockTagType, with the names of pg_locks. */
const LOCK_TYPES =
  'relation extend frozenid page tuple transactionid virtualxid spectoken object userlock advisory'.split(' ')
const LINUX_KEEP_ALIVE_SECONDS = 7200

const OPTIONS = record({
  optional: {
    ...DATABASE_OPTIONS,
    schema: fits('SQL text without NUL characters (read files as UTF-8), or a list of such texts', (value) =>
      [value].flat().every((text) => typeof text === 'string' && !text.includes('\0')),
    ),
    migrate: fits(
      'the path of a program, or { run, env, arguments }',
      (value) => isPath(value) || isPath((value as { run?: unknown } | null)?.run),
    ),
  },
})

/**
 * A real PostgreSQL server on virtual time. A service named `db` answers at `postgres://postgres@db/postgres`, and every
 * run starts from the same data. Needs Linux, a C compiler and PostgreSQL 15 or later.
 */
export function postgres(options: PostgresOptions = {}): Database<Record<string, unknown>[]> {
  mustPass(OPTIONS, options, 'bad-option', 'postgres()')
  const { binaries, maxStatementCpuMs = DEFAULT_MAX_STATEMENT_CPU_MS } = options
  const settings = Object.fromEntries(
    Object.entries(options.settings ?? {}).map(([name, value]) => [name.toLowerCase().replaceAll('-', '_'), value]),
  )
  rejectReservedSettings(
    'postgres()',
    Object.keys(settings),
    (name) => name in FIXED_SETTINGS || /^io_method$|^(?:config|hba|external_pid)_file$/.test(name),
  )
  // pg_dump wraps its output in two commands for psql.
  const schema = [options.schema ?? []]
    .flat()
    .map((text) => text.replaceAll(/^\uFEFF|^\\(?:un)?restrict \w+/gm, '').replaceAll('\r\n', '\n'))
  const migration = migrationOf(options.migrate, new Error('called'))
  const program = migration && [
    migrationSources(migration.file),
    migration.arguments,
    migration.environment,
    [...migration.files],
  ]
  const digest = digestOf([schema, settings, program])
  let found: Installation | undefined
  const installation = (): Installation => (found ??= findInstallation(PRODUCT, binaries))
  const driver: Driver = {
    key: digestOf([PRODUCT.name, digest, binaries ?? process.env[PRODUCT.variable], migration]),
    port: PORT,
    socketName: `.s.PGSQL.${PORT}`,
    keepAliveMs: 1000 * (secondsOf(settings['tcp_keepalives_idle']) || LINUX_KEEP_ALIVE_SECONDS),
    maxStatementCpuMs,
    needsTimers: true,
    lockTypes: LOCK_TYPES,
    describe: () => `PostgreSQL ${installation().version}, schema ${digest.slice(0, 7)}`,
    createServer: (supervisor, name) =>
      startPostgres(supervisor, installation(), settings, (server) => setUp(driver, server, name, schema, migration)),
    conversation: () => new PostgresConversation(),
    codec: postgresCodec,
    probe: (query) =>
      (
        query(
          'SELECT extract(epoch FROM pg_catalog.now())::int AS "wallSeconds", concat(pg_catalog.random(), pg_catalog.gen_random_uuid()) AS random',
        ) as ReturnType<Driver['probe']>[]
      )[0]!,
  }
  return databaseOf(driver, options, {
    describeRequest: describePostgresRequest,
    steps: postgresSteps,
    state: (query) => new PostgresState(query),
  })
}

function isPath(value: unknown): value is string | FileUrl {
  return typeof value === 'string' || typeof (value as FileUrl | undefined)?.href === 'string'
}

function migrationOf(migrate: PostgresOptions['migrate'], call: Error): ProgramSpec | undefined {
  if (migrate === undefined) return undefined
  const { run, ...options } = isPath(migrate) ? { run: migrate } : migrate
  // Tools such as knex find their configuration by listing the project.
  return specOf(run, { projectFiles: true, ...options }, call)
}

function secondsOf(setting: unknown): number {
  const units: Readonly<Record<string, number>> = { ms: 0.001, min: 60, h: 3600, d: 86_400 }
  return Number.parseFloat(String(setting)) * (units[String(setting).replaceAll(/[^a-z]/g, '')] ?? 1)
}

/** The newest first. */
function versionsIn(parent: string, prefix: string): readonly string[] {
  return (fs.existsSync(parent) ? fs.readdirSync(parent) : [])
    .filter((name) => name.startsWith(prefix))
    .sort((a, b) => Number(b.slice(prefix.length)) - Number(a.slice(prefix.length)))
    .map((name) => join(parent, name, 'bin'))
}
