import type { DatabaseAddress } from '../../definition.ts'
import type { Host } from '../../external/host.ts'
import { Administrator } from './administrator.ts'
import { PostgresEngine } from './engine.ts'
import { type ScratchOptions, ScratchServer } from './scratch-server.ts'

/** Names of one length take the same space in every run, and none is the start of another. */
const NUMBER_DIGITS = 4

export async function openHost(address: DatabaseAddress, owner: string): Promise<Host<ScratchOptions>> {
  const administrator = await Administrator.connect(address, owner)
  let created = 0
  return {
    version: administrator.version,
    createEngine: async (options) => {
      const role = owner + String(++created).padStart(NUMBER_DIGITS, '0')
      const server = new ScratchServer(administrator, await administrator.createRole(role), options)
      await server.createDatabase(options.account.database)
      return new PostgresEngine(server)
    },
    close: () => administrator.removeStartingWith(owner).finally(() => administrator.end()),
  }
}
