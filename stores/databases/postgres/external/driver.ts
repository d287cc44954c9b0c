import type { Driver, Server } from '../../engine/driver.ts'
import { digestOf } from '../../engine/installation.ts'
import { RUN_START } from '../../engine/pool.ts'
import type { ExternalServer } from '../../external/external-server.ts'
import { afterCrash } from '../server.ts'
import { inspectPostgres } from '../store.ts'
import type { ScratchOptions } from './scratch-server.ts'
import { SCRATCH_DATABASES } from './status.ts'

const LIMITS =
  'an external PostgreSQL server cannot pause between the rows of a statement, so deadlocks between two multi-row statements were not checked, nor other orders of the waiters for a lock'
/** The number of values that a sequence logs in advance. How many of them are left depends on the server's real checkpoints. */
const LOGGED_VALUES = 'CASE WHEN is_called THEN 32 ELSE 0 END'

/** The same database as `native`, on a server that is already running. */
export function externalDriver(
  native: Driver,
  external: ExternalServer,
  { digest, ...options }: Omit<ScratchOptions, 'startUs'> & { readonly digest: string },
  setUp: (driver: Driver, server: Server, name: string) => void,
): Driver {
  // The gateway answers requests for TLS.
  const { ssl: _ssl, ...settings } = options.settings
  const driver: Driver = {
    ...native,
    key: digestOf([native.key, external.address]),
    afterCrash: afterCrash(LOGGED_VALUES),
    describe: () => `PostgreSQL ${external.version()} on an external server, schema ${digest.slice(0, 7)}`,
    inspect: (server) => inspectPostgres(server, options.account, SCRATCH_DATABASES, () => true),
    external: {
      limits: LIMITS,
      slotOf: (name) => digestOf([external.address, name]),
      createServer: () =>
        external.createServer({ ...options, settings, startUs: RUN_START.wallUs } satisfies ScratchOptions),
      setUp: (server, name) => {
        setUp(driver, server, name)
        server.send({ kind: 'freeze' })
      },
    },
  }
  return driver
}
