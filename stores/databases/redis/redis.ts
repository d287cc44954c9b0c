import { madeBy } from '../../contract/portable.ts'
import { mustPass, oneOf, record } from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { DATABASE_OPTIONS, databaseOf, DEFAULT_MAX_STATEMENT_CPU_MS, rejectReservedSettings } from '../database.ts'
import type { Driver } from '../engine/driver.ts'
import { digestOf, findInstallation, type Installation, packageCommands, type Product } from '../engine/installation.ts'
import { EXTERNAL_OPTIONS, externalServerOf } from '../external/external-server.ts'
import type { Database, DatabaseOptions, ExternalServerOptions, RedisPersistence } from '../types.ts'
import { describeRedisRequest, redisCodec, RedisConversation } from './commands.ts'
import { REDIS } from './definition.ts'
import { externalDriver } from './external/driver.ts'
import { redisFailover } from './failover.ts'
import { FIXED_SETTINGS, RedisServer, SOCKET_NAME } from './server.ts'
import { redisSteps } from './steps.ts'
import { inspectRedis } from './store.ts'

/** The options of {@link redis}. */
export interface RedisOptions extends DatabaseOptions, ExternalServerOptions {
  /** What survives a restart. Default: `rdb`, as in Redis, so a crash loses recent writes. Set it to what you run in production. */
  readonly persistence?: RedisPersistence | undefined
}

const PRODUCT: Product = {
  name: REDIS.name,
  servers: ['redis-server'],
  testedVersions: ['7'],
  variable: 'PETREL_REDIS_BIN',
  external: { variable: REDIS.serverVariable!, example: 'redis://localhost:6379' },
  minVersion: 7,
  installCommands: packageCommands('redis-server', 'redis'),
  usualDirectories: () => [],
}

const DEFAULT_KEEP_ALIVE_SECONDS = 300
const OPTIONS = record({
  optional: { ...DATABASE_OPTIONS, ...EXTERNAL_OPTIONS, persistence: oneOf(['always', 'everysec', 'rdb', 'none']) },
})

/**
 * A real Redis server on virtual time. A service named `cache` answers at `redis://cache`, and every run starts empty.
 * Needs Redis 7 or later: a running `server`, or its program, Linux and a C compiler.
 */
export function redis(options: RedisOptions = {}): Database {
  mustPass(OPTIONS, options, 'bad-option', 'redis()')
  const { binaries, maxStatementCpuMs = DEFAULT_MAX_STATEMENT_CPU_MS } = options
  const { appendonly, appendfsync, ...settings } = Object.fromEntries(
    Object.entries(options.settings ?? {}).map(([name, value]) => [
      name.toLowerCase(),
      value === true ? 'yes' : value === false ? 'no' : String(value),
    ]),
  )
  const persistence = persistenceOf(options.persistence, appendonly, appendfsync, settings['save'])
  rejectReservedSettings(
    'redis()',
    Object.keys(settings),
    (name) => name in FIXED_SETTINGS || /^(?:tls-port|replicaof|slaveof|include|pidfile|sentinel)$/.test(name),
  )
  const digest = digestOf([persistence, settings])
  let found: Installation | undefined
  const installation = (): Installation => (found ??= findInstallation(PRODUCT, binaries))
  const idleSeconds = Number(settings['tcp-keepalive'] ?? DEFAULT_KEEP_ALIVE_SECONDS)
  const driver: Driver = {
    key: digestOf([PRODUCT.name, digest, binaries ?? process.env[PRODUCT.variable]]),
    port: REDIS.port,
    socketName: SOCKET_NAME,
    // As in Redis's anetKeepAlive().
    keepAlive: { idleMs: 1000 * idleSeconds, intervalMs: 1000 * (Math.floor(idleSeconds / 3) || 1), count: 3 },
    maxStatementCpuMs,
    needsTimers: Boolean(settings['save']) || 'timeout' in settings,
    describe: () => `Redis ${installation().version}, settings ${digest.slice(0, 7)}`,
    createServer: (supervisor) => new RedisServer(supervisor, installation().server, persistence, settings),
    inspect: (server) => inspectRedis(server, settings['requirepass'], 'server'),
    conversation: () => new RedisConversation(),
    codec: () => redisCodec(settings['requirepass']),
    probe: (query) => ({
      // Some builds take their timers from the processor's clock, which cannot be replaced.
      wallSeconds: /monotonic_clock:(?!POSIX)/.test(query('INFO server') as string)
        ? Number.NaN
        : Number((query('TIME') as string[])[0]),
      random: query('ACL GENPASS') as string,
    }),
  }
  const external = externalServerOf(REDIS, options)
  const chosen = external === undefined ? driver : externalDriver(driver, external, { persistence, settings }, digest)
  const service = databaseOf(chosen, options, {
    describeRequest: describeRedisRequest,
    steps: redisSteps,
    failover: ({ session }) => redisFailover(session, settings['requirepass'], persistence),
  })
  return madeBy('redis', [options], service)
}

/** The option is a shorthand for Redis's own settings. */
function persistenceOf(
  option: RedisPersistence | undefined,
  appendonly: string | undefined,
  appendfsync: string | undefined,
  save: string | undefined,
): RedisPersistence {
  const log = (appendonly ?? (option === 'always' || option === 'everysec' ? 'yes' : 'no')).toLowerCase()
  const sync = (appendfsync ?? (option === 'always' ? option : 'everysec')).toLowerCase()
  if ((log !== 'yes' && log !== 'no') || (sync !== 'always' && sync !== 'everysec'))
    throw new UsageError(
      'bad-option',
      'redis(): appendonly must be yes or no, and appendfsync must be always or everysec.',
    )
  const hasSnapshots = save === undefined ? option !== 'none' : save !== ''
  const persistence = log === 'yes' ? sync : hasSnapshots ? 'rdb' : 'none'
  if (option === undefined || option === persistence) return persistence
  throw new UsageError(
    'bad-option',
    `redis(): persistence is '${option}', but the settings amount to '${persistence}'. Remove one of them.`,
  )
}
