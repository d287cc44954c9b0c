import fs from 'node:fs'
import { basename, join } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import type { Driver, Server } from '../engine/driver.ts'
import { cachedTree } from '../engine/files.ts'
import { compiled, type Installation, unavailable } from '../engine/installation.ts'
import { type Account, urlOf } from '../engine/migration.ts'
import type { Supervisor } from '../engine/supervisor.ts'
import { DATA_DIRECTORY, ThreadedServer } from '../engine/threaded-server.ts'
import { MYSQL } from './definition.ts'

type Settings = Readonly<Record<string, string | number | boolean>>

export interface MysqlSetUp {
  readonly settings: Settings
  readonly account: Account
  readonly schema: readonly string[]
  readonly migration: ProgramSpec | undefined
}

export const PORT = MYSQL.port
const AFTER_INSTALLATION_US = 600_000_000
const FIXED_AT_INSTALLATION = new Set(['lower_case_table_names', 'innodb_page_size'])

/** These keep all of the server's state in its process and its data directory. */
export const FIXED_SETTINGS: Settings = {
  datadir: DATA_DIRECTORY,
  tmpdir: DATA_DIRECTORY,
  pid_file: 'pid',
  socket: '',
  port: PORT,
  bind_address: '127.0.0.1',
  innodb_use_native_aio: 0,
  innodb_flush_method: 'fsync',
}

/** Small buffers and files make a reset fast. */
const DEFAULT_SETTINGS: Settings = {
  character_set_server: 'utf8mb4',
  innodb_buffer_pool_size: '24M',
  innodb_buffer_pool_load_at_startup: 0,
  innodb_log_buffer_size: '2M',
  innodb_doublewrite: 0,
  innodb_spin_wait_delay: 0,
  innodb_sync_spin_loops: 0,
  key_buffer_size: '64K',
  performance_schema: 0,
  table_open_cache: 1000,
}
const MARIADB_SETTINGS: Settings = {
  ssl: 0,
  // MariaDB decrements this before it tests it, so with 0 a thread would spin forever on a contended lock.
  innodb_sync_spin_loops: 1,
  secure_file_priv: DATA_DIRECTORY,
  innodb_log_file_size: '4M',
  aria_pagecache_buffer_size: '1M',
}
const MYSQL_SETTINGS: Settings = {
  mysqlx: 0,
  tls_version: '',
  secure_file_priv: 'NULL',
  auto_generate_certs: 0,
  sha256_password_auto_generate_rsa_keys: 0,
  caching_sha2_password_auto_generate_rsa_keys: 0,
  innodb_redo_log_capacity: '8M',
  innodb_log_writer_threads: 0,
  // Only one thread runs at a time anyway.
  innodb_read_io_threads: 1,
  innodb_write_io_threads: 1,
  innodb_purge_threads: 1,
  innodb_parallel_read_threads: 1,
  innodb_ddl_threads: 1,
}

export function isMariadb({ version }: Installation): boolean {
  return version.endsWith('MariaDB')
}

function commandOf(installation: Installation, settings: Settings): readonly string[] {
  const all = {
    ...DEFAULT_SETTINGS,
    ...(isMariadb(installation) ? MARIADB_SETTINGS : MYSQL_SETTINGS),
    ...settings,
    ...FIXED_SETTINGS,
  }
  const options = Object.entries(all).map(
    ([name, value]) => `--${name}=${typeof value === 'boolean' ? Number(value) : value}`,
  )
  return [fs.realpathSync(installation.server), '--no-defaults', '--skip-log-bin', ...options]
}

/** What mariadb-install-db would run, without the help texts and the sys schema. */
export function systemTables({ server }: Pick<Installation, 'server'>): string {
  const share = join(fs.realpathSync(server), '../../share')
  const prefix = ['mariadb', 'mysql', '.']
    .flatMap((folder) => ['mariadb', 'mysql'].map((name) => join(share, folder, `${name}_system_tables`)))
    .find((path) => fs.existsSync(`${path}.sql`))
  if (prefix === undefined)
    throw unavailable(
      `MariaDB's mysql_system_tables.sql was not found under ${share}. Install the whole server package.`,
    )
  const scripts = ['.sql', '_data.sql'].map((suffix) => fs.readFileSync(prefix + suffix, 'utf8'))
  return ['CREATE DATABASE mysql;', 'USE mysql;', ...scripts].join('\n')
}

/** Splits a script at the commands that only the mysql client knows. The server can split the rest. */
function batchesOf(script: string): readonly string[] {
  // A dump names users that it does not create.
  const text = /^-- (?:MySQL|MariaDB) dump/m.test(script)
    ? script
        .replaceAll(/^((?:CREATE|\/\*!\d+(?: CREATE\*\/ \/\*!\d+)?) )DEFINER=`[^`]*`@`[^`]*`/gm, '$1')
        .replace(/^SET @@GLOBAL.GTID_PURGED[^;]*;/m, '')
    : script
  const parts = [';', ...text.split(/^[ \t]*DELIMITER[ \t]+(\S+)[ \t]*$/im)]
  return parts
    .flatMap((part, at) => (at % 2 === 0 ? [] : parts[at - 1] === ';' ? part : part.split(parts[at - 1]!)))
    .filter((batch) => batch.trim() !== '')
}

function applySchema(server: ThreadedServer, name: string, schema: readonly string[]): void {
  const IN_TRANSACTION = 1568
  try {
    for (const batch of schema.flatMap(batchesOf)) server.query(batch)
    // This fails inside a transaction, which closing the connection would silently roll back.
    server.query('SET TRANSACTION READ WRITE')
  } catch (error) {
    const { errno, message } = error as Error & { errno?: number }
    if (errno === undefined) throw error
    const problem = errno === IN_TRANSACTION ? 'leaves a transaction open. End it with COMMIT' : `failed: ${message}`
    throw new UsageError('bad-schema', `The schema of ${name} ${problem}.`)
  }
}

export function startMysql(
  supervisor: Supervisor,
  driver: Driver,
  name: string,
  installation: Installation,
  { settings, account, schema, migration }: MysqlSetUp,
): Server {
  const server = new ThreadedServer(supervisor, driver, {
    command: commandOf(installation, settings),
    awaitReady: (restarted) => restarted.query('DO 1'),
    flush: (running) => running.query('FLUSH ENGINE LOGS'),
  })
  const installer = commandOf(
    installation,
    Object.fromEntries(Object.entries(settings).filter(([key]) => FIXED_AT_INSTALLATION.has(key))),
  )
  const files = cachedTree(installation, [installer, basename(compiled('threaded'))], () =>
    isMariadb(installation)
      ? server.install([...installer, '--bootstrap'], systemTables(installation))
      : server.install([...installer, '--initialize-insecure'], ''),
  )
  server.start(name, files, AFTER_INSTALLATION_US)
  const { database, user } = account
  server.query(`CREATE DATABASE IF NOT EXISTS \`${database}\`; USE \`${database}\``)
  if (user !== 'root') server.query(`CREATE USER '${user}'; GRANT ALL ON *.* TO '${user}' WITH GRANT OPTION`)
  applySchema(server, name, schema)
  server.migrate(migration, urlOf('mysql', name, account))
  return server.freeze()
}
