import type { Driver } from '../../engine/driver.ts'
import { digestOf } from '../../engine/installation.ts'
import type { ExternalServer } from '../../external/external-server.ts'
import { unsupported } from '../../external/host.ts'
import { inspectRedis } from '../store.ts'
import type { ScratchOptions } from './scratch.ts'

const LIMITS =
  'an external Redis server is never really restarted, so its persistence was modelled, and eviction and keyspace notifications were not checked'
const MODELLED_SETTINGS = new Set(['requirepass', 'save', 'tcp-keepalive', 'maxmemory-policy'])

/** The same database as `native`, on a server that is already running. */
export function externalDriver(
  native: Driver,
  external: ExternalServer,
  options: ScratchOptions,
  digest: string,
): Driver {
  const isExclusive = external.address.database !== '0'
  return {
    ...native,
    key: digestOf([native.key, external.address]),
    describe: () => `Redis ${external.version()} on an external server, settings ${digest.slice(0, 7)}`,
    inspect: (server) => inspectRedis(server, options.settings['requirepass'], 'database'),
    external: {
      limits: LIMITS,
      isExclusive,
      slotOf: (name) => digestOf([external.address, isExclusive || name]),
      createServer: () => {
        const other = Object.keys(options.settings).find((name) => !MODELLED_SETTINGS.has(name))
        if (other !== undefined) throw unsupported(`The setting ${other}`)
        return external.createServer(options)
      },
    },
  }
}
