import type { ServerAddress } from '../../definition.ts'
import type { RelayedServer } from '../../relay.ts'
import { MysqlRelay, type Server } from './connection.ts'
import { MysqlDatabase } from './database.ts'

export function relayMysql(address: ServerAddress): RelayedServer {
  const databases = new Map<string, MysqlDatabase>()
  const server: Server = {
    ...address,
    threadIds: new Map(),
    lastCopied: () => [...databases.values()].reverse().find(({ currentCopy }) => currentCopy !== undefined),
    databaseNamed: (name) => databases.get(name) ?? databases.set(name, new MysqlDatabase(address, name)).get(name)!,
  }
  return {
    relay: (client) => new MysqlRelay(server, client),
    dropUnusedCopies: async (isBusy) => {
      for (const database of databases.values())
        if (database.clients.size === 0 && !isBusy(database)) await database.dropCopy()
    },
    close: async () => {
      for (const { connection } of databases.values()) await connection.close()
      await Promise.all(Array.from(databases.values(), (database) => database.dropCopy()))
    },
  }
}
