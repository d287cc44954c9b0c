import { redisDecoder } from '../../../sim/protocols/redis.ts'
import type { LoginReader, StoreDefinition } from '../definition.ts'

/** A command is an array of bulk strings. */
const COMMAND_START = /^\*\d+\r\n\$\d+\r\n/
const MAX_START_BYTES = 32

/** A client can log in or change its database at any time. */
function loginReader(): LoginReader {
  const decoder = redisDecoder()
  let database = '0'
  let credentials: readonly string[] = []
  return (bytes) => {
    for (const { command, value } of decoder.push('client', bytes)) {
      if (command !== 'SELECT' && command !== 'AUTH' && command !== 'HELLO') continue
      const words = (value as unknown[]).map((word) =>
        ArrayBuffer.isView(word) ? Buffer.from(word as Uint8Array).toString() : '',
      )
      const auth = words.findIndex((word) => word.toUpperCase() === 'AUTH')
      if (command === 'SELECT') database = words[1] ?? database
      else if (auth >= 0) credentials = words.slice(auth + 1, auth + 3)
    }
    return { kind: 'redis', database, user: credentials.at(-2), password: credentials.at(-1) }
  }
}

export const REDIS: StoreDefinition = {
  kind: 'redis',
  name: 'Redis',
  port: 6379,
  schemes: ['redis', 'rediss'],
  tlsSchemes: ['rediss'],
  defaultDatabase: '0',
  serverVariable: 'PETREL_REDIS_SERVER',
  passwordVariable: /^(?:TEST_)?REDIS_?(?:TEST_)?PASS(?:WORD)?(?:_TEST)?$/,
  project: {
    host: 'redis',
    name: /^(?:redis(?!insight|-commander)|valkey)/i,
    clients: ['ioredis', 'redis', 'bullmq', 'bull'],
    containerImage: 'redis:7',
    usualVariable: 'REDIS_URL',
    usualUrl: 'redis://localhost',
  },
  recognise: (bytes) => (COMMAND_START.test(bytes.toString('latin1', 0, MAX_START_BYTES)) ? loginReader() : undefined),
  opening: (side, bytes) => (side === 'client' && REDIS.recognise(bytes) ? 'plain' : undefined),
  relay: async (server) => await (await import('./relay/server.ts')).relayRedis(server),
  client: async () => (await import('./client.ts')).redisClient,
}
