import type { DatabaseAddress } from '../../definition.ts'
import type { RelayedServer } from '../../relay.ts'
import { PostgresRelay, type Server } from './connection.ts'
import { PostgresDatabase } from './database.ts'

export function relayPostgres({ host, port }: Pick<DatabaseAddress, 'host' | 'port'>): RelayedServer {
  const databases = new Map<string, PostgresDatabase>()
  const server: Server = {
    host,
    port,
    databaseNamed: (database) => {
      if (!databases.has(database))
        databases.set(database, new PostgresDatabase({ kind: 'postgres', host, port, database }))
      return databases.get(database)!
    },
    disconnect: async () => {
      for (const database of databases.values()) await database.disconnect()
    },
  }
  return {
    relay: (client) => new PostgresRelay(server, client),
    dropUnusedCopies: async (isBusy) => {
      for (const database of databases.values())
        if (database.clients.size === 0 && !isBusy(database)) await database.dropCopy()
    },
    close: async () => {
      await server.disconnect()
      for (const database of databases.values()) await database.dropCopy()
    },
  }
}
