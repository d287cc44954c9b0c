import type { ServerAddress } from '../../definition.ts'
import type { RelayedServer } from '../../relay.ts'
import { MongodbRelay } from './connection.ts'
import { MongodbDatabases } from './databases.ts'

export function relayMongodb(address: ServerAddress): RelayedServer {
  const databases = new MongodbDatabases()
  return {
    relay: (client) => new MongodbRelay(address, databases, client),
    dropUnusedCopies: async (isBusy) => {
      for (const database of databases.byName.values())
        if (database.sessions.size === 0 && !isBusy(database)) await database.dropCopy()
    },
    close: async () => {
      try {
        for (const database of databases.byName.values()) await database.dropCopy()
      } finally {
        databases.spare?.wire.close()
      }
    },
  }
}
