import type { ServerAddress } from '../../definition.ts'
import type { RelayedServer } from '../../relay.ts'
import { RedisRelay } from './connection.ts'
import { RedisDatabases } from './databases.ts'

export async function relayRedis(address: ServerAddress): Promise<RelayedServer> {
  const databases = new RedisDatabases(address)
  // The server may need no password.
  await databases.noteLogin()
  return {
    relay: (client) => new RedisRelay(databases, client),
    // A copy is cheap, numbers are few, and the suite may have run FLUSHALL since the last check.
    dropUnusedCopies: async (isBusy) => {
      if (![...databases.byNumber.values()].some(isBusy)) await databases.dropCopies()
    },
    close: async () => {
      for (const { connection } of databases.byNumber.values()) await connection.close()
      await databases.dropCopies()
    },
  }
}
