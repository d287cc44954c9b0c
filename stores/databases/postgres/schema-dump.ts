/** Runs pg_dump, because nothing else reproduces every kind of object. */
import { execFile } from 'node:child_process'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import type { StoreQuery } from '../../contract/service-provider.ts'
import { listsMigrations } from '../data/migration-tables.ts'
import { type DatabaseAddress, TIMEOUT_MS } from '../definition.ts'
import { quoted } from './catalog.ts'
import { usualDirectories } from './directories.ts'

const TABLES = `SELECT schemaname AS schema, tablename AS name FROM pg_tables
  WHERE schemaname NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, 2`
/** Another worker may not have created all its tables yet. */
const COPIES = `SELECT schemaname AS name FROM pg_tables WHERE schemaname NOT IN ($1, 'public') GROUP BY 1
  HAVING array_agg(tablename) <@ ARRAY(SELECT tablename FROM pg_tables WHERE schemaname = $1)`
/** A subscription holds the password of another server. */
const FLAGS = ['--no-password', '--no-subscriptions', '--no-tablespaces']
const WITHOUT_ROLES = ['--no-owner', '--no-privileges']
/** These lines differ between two dumps of one schema, or hold the password of another server. */
const LEFT_OUT = /^(?:\\(?:un)?restrict |-- Dumped (?:from|by) ).*\n|^CREATE USER MAPPING [^]*?;\n/gm
const MAX_OUTPUT_BYTES = 2 ** 26

export async function copiesOfSchema({ schema }: DatabaseAddress, query: StoreQuery): Promise<readonly string[]> {
  if (schema === undefined || schema === 'public') return []
  return (await query<{ name: string }[]>(COPIES, [schema])).map(({ name }) => name)
}

export async function dumpSchema(address: DatabaseAddress, query: StoreQuery): Promise<string> {
  const tables = await query<{ schema: string; name: string }[]>(TABLES)
  const copies = await copiesOfSchema(address, query)
  const exclusions = copies.map((schema) => `--exclude-schema=${quoted(schema)}`)
  const migrationTables = tables
    .filter(({ schema, name }) => listsMigrations(name) && !copies.includes(schema))
    .map(({ schema, name }) => `--table=${quoted(schema)}.${quoted(name)}`)
  const parts = [await pgDump(address, [...WITHOUT_ROLES, '--schema-only', ...exclusions])]
  if (migrationTables.length > 0)
    parts.push(await pgDump(address, [...WITHOUT_ROLES, '--data-only', '--inserts', ...migrationTables]))
  return parts.join('').replaceAll(LEFT_OUT, '')
}

/** A newer pg_dump writes this setting even for a server before version 17, which lacks it. */
export function withoutNewerSettings(dump: string): string {
  return dump.replace(/^SET transaction_timeout = 0;$/m, '')
}

/** The SQL that rebuilds a database on its own server, with its rows, owners and privileges. */
export async function dumpDatabase(address: DatabaseAddress): Promise<string> {
  const dump = withoutNewerSettings(await pgDump(address, ['--rows-per-insert=1000']))
  // Two commands for psql enclose the output. Their random key tells them from a line of data.
  const key = /^\\restrict (\w+)/m.exec(dump)?.[1]
  return key === undefined ? dump : dump.replace(`\\restrict ${key}`, '').replace(`\\unrestrict ${key}`, '')
}

/** pg_dump refuses a server that is newer than itself, so each installation is tried. */
async function pgDump(address: DatabaseAddress, flags: readonly string[]): Promise<string> {
  const { host, port, database, user, password, usesTls } = address
  const socketPort = /\.s\.PGSQL\.(\d+)$/.exec(host)?.[1]
  // No other variable is passed on, since PGHOSTADDR or PGSERVICE could name another server.
  const env = {
    PATH: process.env['PATH'],
    PGHOST: socketPort === undefined ? host : dirname(host),
    PGPORT: socketPort ?? String(port),
    PGDATABASE: database,
    PGUSER: user,
    PGPASSWORD: password,
    PGSSLMODE: usesTls === true ? 'require' : 'disable',
    PGCLIENTENCODING: 'UTF8',
  }
  const allFlags = [...FLAGS, `--lock-wait-timeout=${TIMEOUT_MS}`, ...flags]
  let reason = 'pg_dump is not installed'
  for (const directory of [process.env['PETREL_POSTGRES_BIN'] ?? [], '', usualDirectories()].flat()) {
    try {
      const options = { env, maxBuffer: MAX_OUTPUT_BYTES }
      return (await promisify(execFile)(join(directory, 'pg_dump'), allFlags, options)).stdout
    } catch (error) {
      const { code, stderr, message } = error as NodeJS.ErrnoException & { readonly stderr?: string }
      if (code !== 'ENOENT') reason = (stderr || message).split('\n')[0]!
    }
  }
  throw new Error(reason)
}
