/** Opens read-only connections. They give up quickly on locks, which the blocked test may be holding. */
import { dirname } from 'node:path'
import type { StoreQuery } from '../../../services/script/service-provider.ts'
import type { DatabaseAddress } from './protocol.ts'

export interface Reader {
  readonly query: StoreQuery
  close(): Promise<void>
}

const TIMEOUT_MS = 3000

async function postgresReader({ host, port, database, user, password, usesTls }: DatabaseAddress): Promise<Reader> {
  const { Client } = await import('pg')
  const socketPort = /\.s\.PGSQL\.(\d+)$/.exec(host)?.[1]
  const client = new Client({
    ...(socketPort === undefined ? { host, port } : { host: dirname(host), port: Number(socketPort) }),
    database,
    user,
    password,
    ssl: usesTls === true,
    connectionTimeoutMillis: TIMEOUT_MS,
  })
  // The next query reports a lost connection.
  client.on('error', () => {})
  await client.connect()
  await client.query(`SET default_transaction_read_only = on; SET lock_timeout = ${TIMEOUT_MS};
    SET TimeZone = 'UTC'; SET DateStyle = 'ISO'; SET bytea_output = 'hex'`)
  return { query: async <Result>(sql: string) => (await client.query(sql)).rows as Result, close: () => client.end() }
}

async function mysqlReader({
  host,
  port,
  database,
  user = 'root',
  password = '',
  usesTls,
}: DatabaseAddress): Promise<Reader> {
  const { createConnection } = await import('mysql2/promise')
  const connection = await createConnection({
    ...(host.startsWith('/') ? { socketPath: host } : { host, port }),
    ...(usesTls === true && { ssl: {} }),
    database,
    user,
    password,
    connectTimeout: TIMEOUT_MS,
  })
  connection.on('error', () => {})
  await connection.query('SET SESSION TRANSACTION READ ONLY')
  await connection.query(`SET time_zone = '+00:00', lock_wait_timeout = ${TIMEOUT_MS / 1000}`)
  return {
    query: async <Result>(sql: string) => (await connection.query(sql))[0] as Result,
    close: () => connection.end(),
  }
}

async function mongodbReader(address: DatabaseAddress): Promise<Reader> {
  const { MongoClient } = await import('mongodb')
  const { host, port, database, user, password = '', authSource = database, usesTls = false } = address
  const server = host.startsWith('/') ? encodeURIComponent(host) : `${host.includes(':') ? `[${host}]` : host}:${port}`
  const client = await MongoClient.connect(`mongodb://${server}`, {
    // Other members of a replica set may be on other hosts.
    directConnection: true,
    serverSelectionTimeoutMS: TIMEOUT_MS,
    tls: usesTls,
    ...(user !== undefined && { auth: { username: user, password }, authSource }),
  })
  const query = async <Result>(statement: string, [fields]: readonly unknown[] = []): Promise<Result> => {
    const [name, collection = 1] = statement.split(/ (.*)/s)
    const command = { [name!]: collection, ...(fields as object) }
    return (await client
      .db(database)
      .runCursorCommand(command, { promoteValues: name !== 'find' })
      .toArray()) as Result
  }
  return { query, close: () => client.close() }
}

export function openReader(address: DatabaseAddress): Promise<Reader> {
  return { postgres: postgresReader, mysql: mysqlReader, mongodb: mongodbReader }[address.kind](address)
}
