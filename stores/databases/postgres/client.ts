import { dirname } from 'node:path'
import pg from 'pg'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { StoreQuery } from '../../contract/service-provider.ts'
import {
  type Connection,
  type ConnectOptions,
  type DatabaseAddress,
  type LiveDatabase,
  prepared,
  type StoreClient,
  TIMEOUT_MS,
} from '../definition.ts'
import { catalogQuery, type CatalogRow, quoted, schemaOf } from './catalog.ts'
import { parserOf } from './codec.ts'
import { postgresFixtures } from './fixtures.ts'
import { Knowledge } from './knowledge.ts'
import { dumpSchema, copiesOfSchema } from './schema-dump.ts'
import { saveSequences } from './sequences.ts'
import { ONE_DATABASE, PostgresState } from './state.ts'
import { postgresSteps } from './steps.ts'

const INSUFFICIENT_PRIVILEGE = '42501'

export function clientOptions({ host, port, database, user, password, usesTls }: DatabaseAddress): pg.ClientConfig {
  const socketPort = /\.s\.PGSQL\.(\d+)$/.exec(host)?.[1]
  return {
    ...(socketPort === undefined ? { host, port } : { host: dirname(host), port: Number(socketPort) }),
    database,
    user,
    password,
    ssl: usesTls === true,
    connectionTimeoutMillis: TIMEOUT_MS,
    // The application may share this copy of pg, and change its parsers.
    types: { getTypeParser: parserOf } as pg.CustomTypesConfig,
  }
}

async function connect(address: DatabaseAddress, options: ConnectOptions = {}): Promise<Connection> {
  const { isReadOnly = false, lockTimeoutMs = TIMEOUT_MS } = options
  // The next query reports a lost connection.
  const client = new pg.Client(clientOptions(address)).on('error', () => {})
  await client.connect()
  let previous: Promise<unknown> = Promise.resolve()
  const query = async <Result>(sql: string, parameters: readonly unknown[] = []): Promise<Result> => {
    // pg has deprecated its own queue.
    const running = Promise.allSettled([previous]).then(() => client.query(sql, [...parameters]))
    previous = running
    const withRows = [await running].flat().filter(({ fields }) => fields.length > 0)
    return (withRows.at(-1)?.rows ?? []) as Result
  }
  const connection = { query, close: () => client.end() }
  await prepared(connection, () =>
    query(`SET default_transaction_read_only = ${isReadOnly}; SET default_transaction_isolation = 'read committed';
      SET lock_timeout = ${lockTimeoutMs}; SET statement_timeout = 0; SET jit = off; SET synchronous_commit = off;
      SET TimeZone = 'UTC'; SET DateStyle = 'ISO'; SET bytea_output = 'hex'; SET extra_float_digits = 1`),
  )
  return connection
}

export async function requireRightToRestore(query: StoreQuery): Promise<void> {
  try {
    await query("SELECT set_config('session_replication_role', 'replica', true)")
  } catch (error) {
    if ((error as { code?: string }).code !== INSUFFICIENT_PRIVILEGE) throw error
    const [role] = await query<{ name: string }[]>('SELECT current_user AS name')
    throw new UsageError(
      'unavailable',
      `Petrel cannot restore rows as ${role!.name}. As a superuser, run: GRANT SET ON PARAMETER session_replication_role TO ${quoted(role!.name)}`,
    )
  }
}

async function open(address: DatabaseAddress): Promise<LiveDatabase> {
  const { database } = address
  const connection = await connect(address)
  const { query } = connection
  const [catalog] = await prepared(connection, async () => {
    await requireRightToRestore(query)
    // With this setting, a policy that hides rows causes an error instead of an incomplete comparison.
    return await query<CatalogRow[]>(`SET row_security = off; ${catalogQuery(ONE_DATABASE.version)}`)
  })
  const knowledge = new Knowledge(false, [[database, schemaOf(catalog!, '', false)]])
  const state = (): PostgresState => new PostgresState(knowledge, database, () => connection, ONE_DATABASE)
  return {
    ...connection,
    steps: () => postgresSteps(knowledge, 0, database),
    state,
    save: async () => {
      const restoreRows = await state().save()
      const restoreSequences = await saveSequences(query)
      return async () => {
        await restoreRows()
        await query(restoreSequences)
      }
    },
  }
}

export const postgresClient: StoreClient = { connect, open, fixtures: postgresFixtures, dumpSchema, copiesOfSchema }
