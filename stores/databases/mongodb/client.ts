import { MongoClient } from 'mongodb'
import {
  type Connection,
  type DatabaseAddress,
  type LiveDatabase,
  prepared,
  type StoreClient,
  TIMEOUT_MS,
} from '../definition.ts'
import { commandFor, EXACT, outcomeOf } from './codec.ts'
import { mongodbFixtures } from './fixtures.ts'
import { Knowledge } from './knowledge.ts'
import { dumpSchema } from './schema-dump.ts'
import { MongodbState } from './state.ts'
import { MongodbSteps } from './steps.ts'

const RETURNS_CURSOR = /^(?:find|aggregate|listCollections|listIndexes)\b/

async function connect(address: DatabaseAddress): Promise<Connection> {
  const { host, port, database, user, password = '', authSource = database, usesTls = false } = address
  const server = host.startsWith('/') ? encodeURIComponent(host) : `${host.includes(':') ? `[${host}]` : host}:${port}`
  const client = await MongoClient.connect(`mongodb://${server}`, {
    // Other members of a replica set may be on other hosts.
    directConnection: true,
    serverSelectionTimeoutMS: TIMEOUT_MS,
    tls: usesTls,
    ...(user !== undefined && { auth: { username: user, password }, authSource }),
  })
  const query = async <Result>(text: string, [fields, mode]: readonly unknown[] = []): Promise<Result> => {
    const { $db, ...command } = commandFor(text, fields, { $db: database })
    const options = { promoteValues: mode !== EXACT, bsonRegExp: mode === EXACT }
    if (RETURNS_CURSOR.test(text)) return (await client.db($db).runCursorCommand(command, options).toArray()) as Result
    const outcome = outcomeOf(await client.db($db).command(command, options))
    if ('error' in outcome) throw outcome.error
    return outcome.value as Result
  }
  return { query, close: () => client.close() }
}

async function open(address: DatabaseAddress): Promise<LiveDatabase> {
  const connection = await connect(address)
  const knowledge = new Knowledge(address.database, 'database')
  // The oplog has the writes of other databases too, and a standalone server has none.
  const state = (): MongodbState => new MongodbState(knowledge, connection.query, undefined)
  // This reads the catalog, which the steps need.
  await prepared(connection, () => state().snapshot())
  return { ...connection, steps: () => new MongodbSteps(knowledge), state, save: () => state().save() }
}

export const mongodbClient: StoreClient = { connect, open, fixtures: mongodbFixtures, dumpSchema }
