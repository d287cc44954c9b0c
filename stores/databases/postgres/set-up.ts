import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import type { Driver, Outcome, Server } from '../engine/driver.ts'
import { type Account, forSetUp, migrate, urlOf } from '../engine/migration.ts'
import { DatabaseNode } from '../engine/node.ts'
import { RUN_START, SETUP_START } from '../engine/pool.ts'
import { Session, valueOf } from '../engine/session.ts'
import type { Time } from '../engine/supervisor.ts'
import { postgresCodec, type PostgresError } from './codec.ts'
import { PORT } from './server.ts'
import { withoutNewerSettings } from './schema-dump.ts'

/** Applies the schema and the migration, in the virtual hour before every run. */
export function setUp(
  runDriver: Driver,
  server: Server,
  name: string,
  account: Account,
  schema: readonly string[],
  migration: ProgramSpec | undefined,
): void {
  const driver = forSetUp(runDriver)
  const sessionAt = (time: Time, codec = driver.codec): Session =>
    new Session(
      { ...driver, codec },
      (step) => step(server),
      () => time,
    )
  const creation = driver.external === undefined ? accountStatements(account) : []
  if (creation.length > 0) applySchema(sessionAt(SETUP_START, postgresCodec), name, creation)
  applySchema(sessionAt(SETUP_START), name, schema)
  if (migration !== undefined)
    migrate(
      new DatabaseNode(driver, sessionAt(SETUP_START)),
      name,
      migration,
      {
        DATABASE_URL: urlOf('postgres', name, account),
        PGHOST: name,
        PGPORT: String(PORT),
        PGUSER: account.user,
        PGDATABASE: account.database,
        ...(account.password ? { PGPASSWORD: account.password } : {}),
      },
      extensionAdvice,
    )
  const last = sessionAt(RUN_START)
  last.restart('graceful')
  // This connection also rebuilds the catalog cache file, which each run would otherwise have to do.
  last.query('CHECKPOINT')
  last.closeQueries()
}

/** Rebuilds the catalog cache file, which a standby removes when it starts. */
export function setUpStandby(driver: Driver, server: Server): void {
  const session = new Session(
    forSetUp(driver),
    (step) => step(server),
    () => RUN_START,
  )
  valueOf(session.query('SELECT').outcome ?? { error: new Error('its standby accepts no connections') })
  session.closeQueries()
}

function accountStatements({ database, user, password }: Account): readonly string[] {
  return [
    user === 'postgres' ? [] : `CREATE ROLE "${user}" LOGIN SUPERUSER`,
    // Use MD5, because verifying a SCRAM secret would cost every connection several milliseconds.
    password
      ? `SET password_encryption = md5; ALTER ROLE "${user}" PASSWORD E'${password.replaceAll(/['\\]/g, '$&$&')}'`
      : [],
    database === 'postgres' ? [] : `CREATE DATABASE "${database}" OWNER "${user}" STRATEGY file_copy`,
  ].flat()
}

/** Loads pg_dump output, which names roles that it does not create and changes settings such as the search path. */
function loadDump(session: Session, text: string): Outcome | undefined {
  for (;;) {
    const { outcome } = session.query(`${withoutNewerSettings(text)}\n;RESET ALL`)
    const role = outcome && 'error' in outcome && /^role "([^"]+)" does not exist/.exec(outcome.error.message)?.[1]
    if (!role || 'error' in session.query(`CREATE ROLE "${role}" LOGIN`).outcome!) return outcome
  }
}

function adviceFor(code: string | undefined, message: string): string {
  if (code === '25001') return ' Pass the schema as an array, with this statement as an item of its own.'
  if (/^role .* does not exist/.test(message)) return ' Create it, set the "user" option, or dump with --no-owner.'
  return extensionAdvice(message)
}

function extensionAdvice(message: string): string {
  if (!/extension "[^"]+" is not available/.test(message)) return ''
  return ' Install the extension for this server, or set PETREL_POSTGRES_SERVER to the URL of a server that has it, such as your Docker container.'
}

function applySchema(session: Session, name: string, schema: readonly string[]): void {
  for (const text of schema) {
    const isDump = /^-- PostgreSQL database dump|^SELECT pg_catalog.set_config\('search_path'/m.test(text)
    const outcome = (isDump ? loadDump(session, text) : session.query(text).outcome) ?? {
      error: new Error('it waits for a lock, a timer or COPY data'),
    }
    if (!('error' in outcome)) continue
    const { message, position, code } = outcome.error as PostgresError
    const line =
      position === undefined
        ? ''
        : ` at line ${
            Array.from(text)
              .slice(0, position - 1)
              .join('')
              .split('\n').length
          }`
    throw new UsageError('bad-schema', `The schema of ${name} failed${line}: ${message}.${adviceFor(code, message)}`)
  }
  // This fails inside a transaction, which closing the connection would silently roll back.
  if ('error' in session.query('DISCARD ALL').outcome!)
    throw new UsageError('bad-schema', `The schema of ${name} leaves a transaction open. End it with COMMIT.`)
  session.closeQueries()
}
