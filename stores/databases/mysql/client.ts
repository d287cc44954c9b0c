import { createConnection } from 'mysql2/promise'
import type { StoreQuery } from '../../contract/service-provider.ts'
import { isLoopback } from '../addresses.ts'
import {
  type Connection,
  type ConnectOptions,
  type DatabaseAddress,
  type LiveDatabase,
  prepared,
  type StoreClient,
  TIMEOUT_MS,
} from '../definition.ts'
import { readSchema, readTables } from './catalog.ts'
import { withParameters } from './codec.ts'
import { mysqlFixtures } from './fixtures.ts'
import { Knowledge } from './knowledge.ts'
import { dumpSchema } from './schema-dump.ts'
import { MysqlState } from './state.ts'
import { MysqlSteps } from './steps.ts'

async function connect(address: DatabaseAddress, options: ConnectOptions = {}): Promise<Connection> {
  const { isReadOnly = false, lockTimeoutMs = TIMEOUT_MS } = options
  const { host, port, database, user = 'root', password = '', usesTls } = address
  const client = await createConnection({
    ...(host.startsWith('/') ? { socketPath: host } : { host, port }),
    ...(usesTls === true && { ssl: {} }),
    database,
    user,
    password,
    // MySQL 8 and later need this for a user's first login without TLS. Across a network, the key could be forged.
    allowPublicKeyRetrieval: isLoopback(host),
    connectTimeout: TIMEOUT_MS,
    multipleStatements: true,
    supportBigNumbers: true,
    timezone: 'Z',
  })
  // The next query reports a lost connection.
  client.on('error', () => {})
  const query = async <Result>(sql: string, parameters: readonly unknown[] = []): Promise<Result> => {
    const [result, fields] = await client.query(withParameters(sql, parameters))
    // After several statements, each has a list of columns or undefined.
    const isOneResult = fields?.[0] !== undefined && !Array.isArray(fields[0])
    return (isOneResult ? result : ([result].flat().reverse().find(Array.isArray) ?? [])) as Result
  }
  const connection = { query, close: () => client.end() }
  await prepared(connection, async () => {
    await query(`SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ${isReadOnly ? 'ONLY' : 'WRITE'};
      SET NAMES utf8mb4, autocommit = 1, time_zone = '+00:00', sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', ''),
        lock_wait_timeout = ${lockTimeoutMs / 1000}, innodb_lock_wait_timeout = ${lockTimeoutMs / 1000}`)
    // MySQL, unlike MariaDB, caches the counters of tables for a day.
    const cacheSettings = await query<unknown[]>("SHOW VARIABLES LIKE 'information_schema_stats_expiry'")
    if (cacheSettings.length > 0) await query('SET information_schema_stats_expiry = 0')
  })
  return connection
}

async function saveCounters(query: StoreQuery): Promise<() => Promise<void>> {
  const saved = new Map((await readTables(query)).map(({ path, lastId }) => [path, lastId]))
  return async () => {
    for (const { path, lastId } of await readTables(query)) {
      const savedId = saved.get(path) ?? lastId
      if (savedId !== lastId) await query(`ALTER TABLE ${path} AUTO_INCREMENT = ${savedId + 1}`)
    }
  }
}

async function open(address: DatabaseAddress): Promise<LiveDatabase> {
  const connection = await connect(address)
  const { query } = connection
  const knowledge = new Knowledge(await prepared(connection, () => readSchema(query, address.database, 'database')))
  const state = (): MysqlState => new MysqlState(knowledge, query, address.database, 'database')
  return {
    ...connection,
    steps: () => new MysqlSteps(knowledge),
    state,
    save: async () => {
      const restoreRows = await state().save()
      const restoreCounters = await saveCounters(query)
      return () => restoreRows().then(restoreCounters)
    },
  }
}

export const mysqlClient: StoreClient = { connect, open, fixtures: mysqlFixtures, dumpSchema }
