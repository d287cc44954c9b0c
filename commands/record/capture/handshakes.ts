/** Recognises a database client by the bytes that it sends, so that it does not matter which library it is. */
import type { DatabaseAddress } from './protocol.ts'

export type Login = Pick<DatabaseAddress, 'kind' | 'database' | 'user'>

const POSTGRES_PROTOCOL = 3
const MONGODB_OP_QUERY = 2004
const MONGODB_OP_MSG = 2013
const MONGODB_SYSTEM_DATABASES = new Set(['admin', 'config', 'local', '$external'])
/** The type, name and length of a BSON string called `$db`. */
const MONGODB_DATABASE_FIELD = Buffer.from('\x02$db\0')
const MYSQL = { connectWithDatabase: 0x8, protocol41: 0x200, userOffset: 36, fillerOffset: 13, fillerBytes: 19 }

function textsFrom(bytes: Buffer, start: number): string[] {
  return bytes.toString('utf8', start).split('\0')
}

export function postgresLogin(bytes: Buffer): Login | undefined {
  if (bytes.length < 9 || bytes.readUInt32BE(0) !== bytes.length || bytes.readUInt16BE(4) !== POSTGRES_PROTOCOL)
    return undefined
  const texts = textsFrom(bytes, 8)
  const parameter = (name: string): string | undefined => texts.find((_, at) => at % 2 === 1 && texts[at - 1] === name)
  const user = parameter('user')
  return user === undefined ? undefined : { kind: 'postgres', user, database: parameter('database') ?? user }
}

export function mysqlLogin(bytes: Buffer): Login | undefined {
  const { connectWithDatabase, protocol41, userOffset, fillerOffset, fillerBytes } = MYSQL
  if (bytes.length <= userOffset || bytes.readUIntLE(0, 3) !== bytes.length - 4) return undefined
  const flags = connectWithDatabase | protocol41
  const hasFiller = bytes.subarray(fillerOffset, fillerOffset + fillerBytes).every((byte) => byte === 0)
  const userEnd = bytes.indexOf(0, userOffset)
  if ((bytes.readUInt32LE(4) & flags) !== flags || !hasFiller || userEnd < 0) return undefined
  // The answer to the challenge lies between the user and the database, after its length.
  const [database = ''] = textsFrom(bytes, userEnd + 2 + (bytes[userEnd + 1] ?? 0))
  return database === '' ? undefined : { kind: 'mysql', user: bytes.toString('utf8', userOffset, userEnd), database }
}

export function isMongodbMessage(bytes: Buffer): boolean {
  const isRequest = bytes.length >= 16 && bytes.readUInt32LE(0) >= bytes.length && bytes.readUInt32LE(8) === 0
  return isRequest && [MONGODB_OP_QUERY, MONGODB_OP_MSG].includes(bytes.readUInt32LE(12))
}

/** MongoDB names the database in each command instead of once. */
export function mongodbLogin(bytes: Buffer): Login | undefined {
  const field = bytes.lastIndexOf(MONGODB_DATABASE_FIELD)
  const [database = ''] = field < 0 ? [] : textsFrom(bytes, field + MONGODB_DATABASE_FIELD.length + 4)
  return database === '' || MONGODB_SYSTEM_DATABASES.has(database) ? undefined : { kind: 'mongodb', database }
}
