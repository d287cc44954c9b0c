import { madeBy } from '../../contract/portable.ts'
import { mustPass, record } from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { DATABASE_OPTIONS, databaseOf, DEFAULT_MAX_STATEMENT_CPU_MS, rejectReservedSettings } from '../database.ts'
import type { Driver } from '../engine/driver.ts'
import { digestOf, findInstallation, type Installation, packageCommands, type Product } from '../engine/installation.ts'
import { migrationInputs, migrationOf, SQL_OPTIONS, sqlTexts } from '../engine/migration.ts'
import { conversationOf } from '../engine/step-conversation.ts'
import type { Database, DatabaseOptions, SetUpOptions } from '../types.ts'
import { mysqlCodec } from './codec.ts'
import { MYSQL } from './definition.ts'
import { mysqlFixtures } from './fixtures.ts'
import { MysqlGateway } from './gateway.ts'
import { FIXED_SETTINGS, isMariadb, PORT, startMysql } from './server.ts'
import { MysqlSteps } from './steps.ts'
import { inspectMysql } from './store.ts'

/** The options of {@link mysql}. */
export interface MysqlOptions extends DatabaseOptions, SetUpOptions {
  /** SQL that creates the initial tables and rows, such as the output of `mysqldump`. */
  readonly schema?: string | readonly string[] | undefined
}

const PRODUCT: Product = {
  name: MYSQL.name,
  servers: ['mariadbd', 'mysqld'],
  isThreaded: true,
  variable: 'PETREL_MYSQL_BIN',
  minVersion: 8,
  testedVersions: ['9.6', '10.11'],
  installCommands: [
    ...packageCommands('mariadb-server', 'mariadb-server'),
    'conda install -c conda-forge mysql-server',
  ],
  usualDirectories: () => ['/usr/sbin', '/usr/libexec', '/usr/local/mysql/bin'],
}

const OPTIONS = record({ optional: { ...DATABASE_OPTIONS, ...SQL_OPTIONS } })
const RESERVED =
  /^(?:ssl|tls|defaults_|skip_(?:networking|grant|name))|^(?:user|daemonize|log_error|require_secure_transport)$|(?:_dir|_directory|_path)$/

/**
 * A real MySQL or MariaDB server on virtual time. A service named `db` answers at `mysql://root@db/test`, and every run
 * starts from the same data. Needs Linux on x86-64, a C compiler and one of the two servers.
 */
export function mysql<Server extends Database<Record<string, unknown>[]> = Database<Record<string, unknown>[]>>(
  options: MysqlOptions = {},
): Server {
  mustPass(OPTIONS, options, 'bad-option', 'mysql()')
  const {
    binaries,
    maxStatementCpuMs = DEFAULT_MAX_STATEMENT_CPU_MS,
    database = 'test',
    user = 'root',
    password,
  } = options
  const account = { database, user, password }
  const settings = Object.fromEntries(
    Object.entries(options.settings ?? {}).map(([name, value]) => [name.toLowerCase().replaceAll('-', '_'), value]),
  )
  rejectReservedSettings('mysql()', Object.keys(settings), (name) => name in FIXED_SETTINGS || RESERVED.test(name))
  const schema = sqlTexts(options.schema)
  const migration = migrationOf(options.migrate, new Error('called'))
  const digest = digestOf([schema, settings, migrationInputs(migration), database, user])
  let found: Installation | undefined
  const installation = (): Installation => (found ??= findInstallation(PRODUCT, binaries))
  const driver: Driver = {
    key: digestOf([PRODUCT.name, digest, binaries ?? process.env[PRODUCT.variable], migration]),
    port: PORT,
    isThreaded: true,
    // Only MariaDB has these settings. The defaults are those of Linux.
    keepAlive: {
      idleMs: 1000 * (Number(settings['tcp_keepalive_time']) || 7200),
      intervalMs: 1000 * (Number(settings['tcp_keepalive_interval']) || 75),
      count: Number(settings['tcp_keepalive_probes']) || 9,
    },
    maxStatementCpuMs,
    needsTimers: true,
    describe: () => `MySQL ${installation().version}, schema ${digest.slice(0, 7)}`,
    createServer: (supervisor, name) =>
      startMysql(supervisor, driver, name, installation(), { settings, account, schema, migration }),
    inspect: (server) => inspectMysql(server, database, () => driver.codec(false)),
    conversation: () => conversationOf(new MysqlSteps()),
    gateway: () => new MysqlGateway(account),
    codec: (isReadOnly) => mysqlCodec(isReadOnly, isMariadb(installation()), database),
    probe: (query) =>
      (
        query('SELECT UNIX_TIMESTAMP() AS wallSeconds, CONCAT(RAND(), UUID()) AS random') as ReturnType<
          Driver['probe']
        >[]
      )[0]!,
  }
  // The type parameter lets a variable that began as `postgres()` take this server, so `replica` can be called on it.
  const replica = (): never => {
    throw new UsageError('bad-option', 'mysql() has no read replicas. Only postgres() has.')
  }
  const protocol = { steps: () => new MysqlSteps(), fixtures: { kind: MYSQL.kind, load: mysqlFixtures.load } }
  const server: Database = Object.assign(databaseOf(driver, options, protocol), { replica })
  return madeBy('mysql', [options], server as Server)
}
