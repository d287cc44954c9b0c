import type { Login, StoreDefinition } from '../definition.ts'

const OP_QUERY = 2004
const OP_MSG = 2013
const WITHOUT_USER_DATA = new Set(['admin', 'config', 'local', '$external'])
/** The type and name of a BSON string called `$db`. Its length follows. */
const DATABASE_FIELD = Buffer.from('\x02$db\0')

const DOCKERFILE = `
# Debian has no MongoDB, and Petrel can run it only on x86-64.
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
RUN [ "$(uname -m)" != x86_64 ] || micromamba create --yes --prefix /opt/mongodb --channel conda-forge mongodb=8.3
ENV PETREL_MONGODB_BIN=/opt/mongodb/bin
`

/** MongoDB names the database in each command instead of once. */
function loginOf(bytes: Buffer): Login | undefined {
  const field = bytes.lastIndexOf(DATABASE_FIELD)
  const [database = ''] = field < 0 ? [] : bytes.toString('utf8', field + DATABASE_FIELD.length + 4).split('\0')
  return database === '' || WITHOUT_USER_DATA.has(database) ? undefined : { kind: 'mongodb', database }
}

export const MONGODB: StoreDefinition = {
  kind: 'mongodb',
  name: 'MongoDB',
  port: 27_017,
  schemes: ['mongodb'],
  passwordVariable: /^(?:TEST_)?(?:MONGO(?:DB)?|DB|DATABASE)_?(?:TEST_)?PASS(?:WORD)?(?:_TEST)?$/,
  project: {
    host: 'mongo',
    name: /^mongo(?!-express)/i,
    clients: ['mongodb', 'mongoose'],
    containerImage: 'mongo:8.3',
    usualVariable: 'MONGODB_URI',
    usualUrl: 'mongodb://localhost/test',
    // Docker's default profile does not let a process turn off address randomization, which replays need.
    container: { dockerfile: DOCKERFILE, runArgs: ['--security-opt=seccomp=unconfined'] },
  },
  recognise: (bytes) => {
    const isRequest = bytes.length >= 16 && bytes.readUInt32LE(0) >= bytes.length && bytes.readUInt32LE(8) === 0
    return isRequest && [OP_QUERY, OP_MSG].includes(bytes.readUInt32LE(12)) ? loginOf : undefined
  },
  opening: (side, bytes) => (side === 'client' && MONGODB.recognise(bytes) ? 'plain' : undefined),
  relay: async (server) => (await import('./relay/server.ts')).relayMongodb(server),
  client: async () => (await import('./client.ts')).mongodbClient,
}
