import { randomBytes } from 'node:crypto'
import type { DatabaseAddress } from '../../definition.ts'
import { OWNER_PATTERN } from '../../external/host.ts'
import { quoted } from '../catalog.ts'
import { Backend } from './backend.ts'
import { literal } from './names.ts'
import { LOCK_CLASS } from './substitutes.ts'
import { withoutRealTimeouts } from './timeouts.ts'

/** GRANT SET exists since this version. */
const MIN_VERSION = 15
const COMMENT = 'A scratch role of Petrel. Its next start removes this role and its databases.'
/** The first turns off triggers while rows are restored. The second keeps the server from resolving deadlocks in real time. */
const PARAMETERS = ['session_replication_role', 'deadlock_timeout']
const RIGHT_TO_SET = `SET ON PARAMETER ${PARAMETERS.join(', ')}`
const INVALID_LOCALE = new Set(['42809', '22023'])

/** The options of CREATE DATABASE, in order of preference. Systems differ in the locales that they have. */
function localeChoices(locale: string): readonly string[] {
  const language = locale.replace(/\..*/, '').replaceAll('_', '-')
  const provider = /^(?:C|POSIX)$/i.test(language) ? 'libc' : `icu ICU_LOCALE '${language}'`
  const characterTypes = /^(?:C|POSIX)$/i.test(locale) ? ['C'] : ['C.UTF-8', 'en_US.UTF-8', 'en-US']
  return characterTypes.map((name) => `ENCODING 'UTF8' LC_COLLATE 'C' LC_CTYPE '${name}' LOCALE_PROVIDER ${provider}`)
}

/** The connection with the user's own login. It only creates and drops scratch objects, and never runs a service's SQL. */
export class Administrator {
  readonly version: string
  isSuperuser = false
  private readonly address: DatabaseAddress
  private readonly backend: Backend

  private constructor(address: DatabaseAddress, backend: Backend) {
    this.address = address
    this.backend = backend
    this.version = backend.reported.get('server_version')?.split(' ')[0] ?? 'unknown'
  }

  /** The name of the connection tells other processes that the owner is alive. */
  static async connect(given: DatabaseAddress, owner: string): Promise<Administrator> {
    const address = { ...given, user: given.user ?? 'postgres', database: given.database || 'postgres' }
    const backend = await Backend.open(address, {
      application_name: owner,
      search_path: 'pg_catalog',
      synchronous_commit: 'off',
    })
    const administrator = new Administrator(address, backend)
    try {
      await administrator.checkServer()
      await administrator.remove(
        `substring(rolname FROM '${OWNER_PATTERN}') NOT IN (SELECT coalesce(application_name, '') FROM pg_stat_activity)`,
      )
      return administrator
    } catch (error) {
      await backend.end()
      throw error
    }
  }

  /** Returns the login of a role that owns nothing, and belongs to no other role. */
  async createRole(name: string): Promise<DatabaseAddress> {
    const password = randomBytes(16).toString('hex')
    await this.exclusively(() =>
      this.backend
        .query(`CREATE ROLE ${name} LOGIN PASSWORD '${password}' ${this.isSuperuser ? 'BYPASSRLS' : 'ROLE CURRENT_USER'};
        COMMENT ON ROLE ${name} IS '${COMMENT}'; GRANT ${RIGHT_TO_SET} TO ${name}`),
    )
    return { ...this.address, user: name, password }
  }

  /** `sql` is Petrel's own, and runs while the database is still empty. */
  async createDatabase(name: string, owner: string, locale: string, sql: string): Promise<void> {
    const choices = localeChoices(locale)
    for (const options of choices) {
      try {
        await this.copyDatabase(name, owner, 'template0', options)
        break
      } catch (error) {
        if (options === choices.at(-1) || !INVALID_LOCALE.has((error as { code: string }).code)) throw error
      }
    }
    const backend = await Backend.open(
      { ...this.address, database: name },
      { statement_timeout: 0, synchronous_commit: 'off' },
    )
    await backend.query(sql).finally(() => backend.end())
  }

  async copyDatabase(name: string, owner: string, template: string, options = ''): Promise<void> {
    await this.backend.query(`CREATE DATABASE ${quoted(name)} OWNER ${owner} TEMPLATE ${quoted(template)} ${options}`)
    await this.backend.query(`REVOKE CONNECT ON DATABASE ${quoted(name)} FROM PUBLIC`)
  }

  async dropDatabase(name: string): Promise<void> {
    // FORCE would fail for want of the right to end an autovacuum worker, which DROP ends anyway.
    await this.backend.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
      WHERE datname = ${literal(name)}::name AND ${this.isSuperuser ? 'true' : "pg_has_role(usesysid, 'USAGE')"}`)
    await this.backend.query(`DROP DATABASE IF EXISTS ${quoted(name)}`)
  }

  /** The roles that the schema and the services have created. */
  async rolesOf(owner: string): Promise<readonly string[]> {
    return (await this.backend.query(`SELECT rolname FROM pg_roles WHERE starts_with(rolname, '${owner}_')`)).flat()
  }

  async resetRoles(owner: string, kept: readonly string[]): Promise<void> {
    const others = (await this.rolesOf(owner)).filter((name) => !kept.includes(name))
    if (others.length > 0) await this.backend.query(`DROP ROLE ${others.map(quoted).join()}`)
    await this.backend.query(`ALTER ROLE ${owner} RESET ALL`)
  }

  removeStartingWith(prefix: string): Promise<void> {
    return this.remove(`starts_with(rolname, '${prefix}')`)
  }

  end(): Promise<void> {
    return this.backend.end()
  }

  private async checkServer(): Promise<void> {
    const major = Number.parseInt(this.version)
    if (!(major >= MIN_VERSION))
      throw new Error(`it has version ${this.version}, but Petrel needs ${MIN_VERSION} or later.`)
    const settings = Object.keys(withoutRealTimeouts(major)).map((name) => `SET ${name} = 0;`)
    const canGrant = PARAMETERS.map((name) => `has_parameter_privilege('${name}', 'SET WITH GRANT OPTION')`)
    const [row] = await this.backend.query(`${settings.join('')}
      SELECT rolsuper, rolcreatedb AND rolcreaterole AND ${canGrant.join(' AND ')}, pg_backend_pid() FROM pg_roles WHERE rolname = current_user`)
    const [isSuperuser, hasRights, pid] = row!
    if (Number(pid) !== this.backend.pid)
      throw new Error('it is behind a connection pooler. Use the port of the server itself.')
    this.isSuperuser = isSuperuser === 't'
    const user = quoted(this.address.user!)
    if (!this.isSuperuser && hasRights !== 't')
      throw new Error(
        `${user} cannot create the scratch role that keeps services from your other databases. As a superuser, run:\n` +
          `ALTER ROLE ${user} CREATEDB CREATEROLE; GRANT ${RIGHT_TO_SET} TO ${user} WITH GRANT OPTION;`,
      )
  }

  /** Drops only roles with both Petrel's name and its comment, and only databases that these own and that are named after them. */
  private remove(condition: string): Promise<void> {
    const { backend } = this
    return this.exclusively(async () => {
      // A privilege can only be revoked by the role that has granted it.
      const owners = await backend.query(`SELECT rolname,
          (SELECT min(grantor::regrole::text) FROM pg_parameter_acl, aclexplode(paracl) WHERE grantee = r.oid)
        FROM pg_roles r WHERE rolname ~ '^${OWNER_PATTERN}[0-9]+$' AND shobj_description(oid, 'pg_authid') = '${COMMENT}'
          AND pg_has_role(oid, 'USAGE') AND ${condition}`)
      for (const [owner, grantor] of owners) {
        const databases = await backend.query(
          `SELECT datname FROM pg_database WHERE datdba = '${owner}'::regrole AND starts_with(datname, '${owner}_')`,
        )
        for (const name of databases.flat()) await this.dropDatabase(name)
        await this.resetRoles(owner!, [])
        await backend.query(
          `SET LOCAL ROLE ${grantor || 'NONE'}; REVOKE ${RIGHT_TO_SET} FROM ${owner}; RESET ROLE; DROP ROLE ${owner}`,
        )
      }
    })
  }

  /** Concurrent grants on one parameter fail instead of waiting. */
  private async exclusively(work: () => Promise<unknown>): Promise<void> {
    await this.backend.query(`SELECT pg_advisory_lock(${LOCK_CLASS}, 0)`)
    await work().finally(() => this.backend.query('SELECT pg_advisory_unlock_all()'))
  }
}
