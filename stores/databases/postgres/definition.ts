import type { SessionReader, StoreDefinition } from '../definition.ts'
import { SSL_REQUEST, startupParameters } from './startup.ts'

const PROTOCOL_VERSION = 3

/** The first bytes of a startup message, a password and Terminate. */
const NOT_STATEMENTS = Buffer.from('\0pX')
/** ReadyForQuery, without its last byte, which is `I` outside a transaction. */
const READY = Buffer.from('Z\0\0\0\x05')
/** As a parameter of the startup message, among its options, or in a statement. Takes the first schema. */
const SEARCH_PATH =
  /(?:\0search_path\0|-c ?search_path=|--search_path=|\bset (?:session )?(?:search_path ?(?:=|to )|schema ))\s*(?:['"]([^'",]+)|([\w$]+))/i

const session: SessionReader = {
  isStatement: (bytes) => !NOT_STATEMENTS.includes(bytes[0] ?? 0),
  isInTransaction: (bytes) =>
    bytes.subarray(-READY.length - 1, -1).equals(READY)
      ? bytes.toString('latin1', bytes.length - 1) !== 'I'
      : undefined,
  schemaChosenBy: (bytes) => {
    const [, quoted, plain] = SEARCH_PATH.exec(bytes.toString()) ?? []
    return quoted ?? plain?.toLowerCase()
  },
}

export const POSTGRES: StoreDefinition = {
  kind: 'postgres',
  name: 'PostgreSQL',
  port: 5432,
  schemes: ['postgres', 'postgresql'],
  serverVariable: 'PETREL_POSTGRES_SERVER',
  passwordVariable: /^(?:TEST_)?(?:PG|POSTGRES|DB|DATABASE|TYPEORM)_?(?:TEST_)?PASS(?:WORD)?(?:_TEST)?$/,
  project: {
    host: 'db',
    name: /^(?:postg|pg(?!admin|bouncer|web)|timescale)/i,
    clients: ['pg', 'postgres', 'pg-promise'],
    containerImage: 'postgres:15',
    usualVariable: 'DATABASE_URL',
    usualUrl: 'postgres://postgres@localhost/postgres',
    sqlAccount: { user: 'postgres', database: 'postgres' },
  },
  recognise: (bytes) => {
    if (bytes.length < 9 || bytes.readUInt32BE(0) !== bytes.length || bytes.readUInt16BE(4) !== PROTOCOL_VERSION)
      return undefined
    const parameters = startupParameters(bytes.subarray(4))
    const user = parameters.get('user')
    if (user === undefined) return undefined
    return () => ({ kind: 'postgres', user, database: parameters.get('database') || user })
  },
  session,
  opening: (side, bytes) => {
    if (side === 'server') return undefined
    if (bytes.equals(SSL_REQUEST)) return 'encrypted'
    // Replication has a protocol of its own.
    return POSTGRES.recognise(bytes) && !startupParameters(bytes.subarray(4)).has('replication') ? 'plain' : undefined
  },
  relay: async (server) => (await import('./relay/server.ts')).relayPostgres(server),
  client: async () => (await import('./client.ts')).postgresClient,
}
