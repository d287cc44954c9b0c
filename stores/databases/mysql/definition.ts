import type { LoginReader, SessionReader, StoreDefinition } from '../definition.ts'

const LOGIN = { connectWithDatabase: 0x8, protocol41: 0x200, userOffset: 36, fillerOffset: 13, fillerBytes: 19 }

function recognise(bytes: Buffer): LoginReader | undefined {
  const { connectWithDatabase, protocol41, userOffset, fillerOffset, fillerBytes } = LOGIN
  if (bytes.length <= userOffset || bytes.readUIntLE(0, 3) !== bytes.length - 4) return undefined
  const flags = connectWithDatabase | protocol41
  const hasFiller = bytes.subarray(fillerOffset, fillerOffset + fillerBytes).every((byte) => byte === 0)
  const userEnd = bytes.indexOf(0, userOffset)
  if ((bytes.readUInt32LE(4) & flags) !== flags || !hasFiller || userEnd < 0) return undefined
  const user = bytes.toString('utf8', userOffset, userEnd)
  // The answer to the challenge lies between the user and the database, after its length.
  const [database = ''] = bytes.toString('utf8', userEnd + 2 + (bytes[userEnd + 1] ?? 0)).split('\0')
  return database === '' ? undefined : () => ({ kind: 'mysql', user, database })
}

/** The sequence number, the version of the protocol, and that of the server. */
const GREETING = /^\0\n\d+\.\d/
const TLS = 0x800
/** With zlib or zstd. */
const COMPRESSION = 0x400_0020

const opening: StoreDefinition['opening'] = (side, bytes) => {
  const { protocol41, userOffset, fillerOffset, fillerBytes } = LOGIN
  if (bytes.length < userOffset) return undefined
  if (side === 'server') return GREETING.test(bytes.toString('latin1', 3, userOffset)) ? 'greeting' : undefined
  const capabilities = bytes.readUInt32LE(4)
  const hasFiller = bytes.subarray(fillerOffset, fillerOffset + fillerBytes).every((byte) => byte === 0)
  // Within TLS, the login is the client's second packet.
  if ((bytes[3] !== 1 && bytes[3] !== 2) || !hasFiller || (capabilities & protocol41) === 0) return undefined
  return capabilities & TLS ? 'encrypted' : capabilities & COMPRESSION ? undefined : 'plain'
}

/** The OK packet that answers BEGIN, COMMIT and ROLLBACK: the first of its reply, with no rows and no id. */
const PLAIN_OK = Buffer.from([0, 1, 0, 0, 0])
const STATUS_OFFSET = 7
const IN_TRANSACTION = 1

const session: SessionReader = {
  // The packets of a login continue the numbering of the greeting.
  isStatement: (bytes) => bytes[3] === 0,
  isInTransaction: (bytes) =>
    bytes.subarray(2, STATUS_OFFSET).equals(PLAIN_OK)
      ? ((bytes[STATUS_OFFSET] ?? 0) & IN_TRANSACTION) !== 0
      : undefined,
}

export const MYSQL: StoreDefinition = {
  kind: 'mysql',
  name: 'MySQL',
  port: 3306,
  schemes: ['mysql', 'mariadb'],
  passwordVariable: /^(?:TEST_)?(?:MYSQL|MARIADB|DB|DATABASE|TYPEORM)_?(?:TEST_)?(?:PASS(?:WORD)?|PWD)(?:_TEST)?$/,
  project: {
    host: 'mysql',
    name: /^(?:mysql|mariadb)/i,
    clients: ['mysql', 'mysql2', 'mariadb'],
    containerImage: 'mariadb:10.11',
    usualVariable: 'DATABASE_URL',
    usualUrl: 'mysql://root@localhost/test',
    sqlAccount: { user: 'root', database: 'test' },
  },
  recognise,
  session,
  opening,
  hashesPassword: true,
  relay: async (server) => (await import('./relay/server.ts')).relayMysql(server),
  client: async () => (await import('./client.ts')).mysqlClient,
}
