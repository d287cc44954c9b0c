import { SCHEMA_VERSION } from '../catalog.ts'
import type { Backend, Settings } from './backend.ts'
import { InitialData, OWN_RELATIONS } from './initial-data.ts'

/** A new backend costs the server several milliseconds, but all test processes share its connections. */
const MAX_SPARE_BACKENDS = 8
/** Truncating more tables than this takes longer than copying the database. */
const MAX_REFILLED_TABLES = 60
const LOCK_NOT_AVAILABLE = '55P03'

const CONTROL_SETTINGS: Settings = {
  session_replication_role: 'replica',
  row_security: 'off',
  '_petrel.reports': 'off',
  search_path: 'public',
  extra_float_digits: 1,
  default_transaction_read_only: 'off',
}
/** A process that stays alive after its last run must not keep the server from vacuuming. */
const HORIZON_SETTINGS: Settings = { idle_in_transaction_session_timeout: '10min' }

const VERSION = `SELECT ${SCHEMA_VERSION}, (SELECT count(*) FROM pg_type WHERE oid >= 16384), (SELECT count(*) FROM pg_largeobject_metadata),
  (SELECT count(*) FROM pg_roles WHERE starts_with(rolname, current_user))`
const STORED_SETTINGS = `SELECT unnest(setconfig) FROM pg_db_role_setting WHERE setrole = current_user::regrole
  OR setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database()) ORDER BY setrole`

function forEachTable(condition: string, statements: string): string {
  return `DO $$ DECLARE t regclass; BEGIN FOR t IN SELECT c.oid FROM ${OWN_RELATIONS} AND relkind = 'r' AND ${condition} ORDER BY 1 LOOP
    EXECUTE format($sql$ LOCK ONLY %1$s IN SHARE ROW EXCLUSIVE MODE NOWAIT; ${statements} $sql$, t); END LOOP; END $$;`
}

/** Autovacuum would change plans and the order of rows at real times. */
const STOP_AUTOVACUUM = forEachTable(
  `'autovacuum_enabled=off' <> ALL(coalesce(reloptions, '{}'))`,
  'ALTER TABLE %1$s SET (autovacuum_enabled = off)',
)
const REPORT_WRITES = forEachTable(
  `NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = '_petrel' AND tgenabled = 'A')`,
  `CREATE OR REPLACE TRIGGER _petrel AFTER INSERT OR UPDATE OR DELETE ON %1$s FOR EACH ROW
    WHEN (current_setting('_petrel.reports') = 'on') EXECUTE FUNCTION _petrel.wrote(); ALTER TABLE %1$s ENABLE ALWAYS TRIGGER _petrel`,
)

/** One database of a simulated server: its connections, and what a run has changed in it. */
export class ScratchDatabase {
  /** Stands for its object id, which differs between copies. */
  readonly id: number
  /** For the engine's own queries. */
  control!: Backend
  /** From ALTER DATABASE and ALTER ROLE, which a copy does not inherit. */
  settings: Settings = {}
  readonly writtenIds = new Set<string>()
  readonly targetedNames = new Set<string>()
  needsNewCopy = false
  canReuseBackends = true
  /** Undefined if the database did not exist after the set-up. */
  initial: { readonly data: InitialData; readonly settings: Settings } | undefined
  private readonly open: (settings: Settings) => Promise<Backend>
  private horizon: Backend | undefined
  private readonly spares: { readonly backend: Backend; readonly key: string }[] = []
  private version: string | undefined

  constructor(id: number, open: (settings: Settings) => Promise<Backend>) {
    this.id = id
    this.open = open
  }

  async connect(): Promise<void> {
    this.control = await this.open(CONTROL_SETTINGS)
    await this.control.query(`PREPARE version AS ${VERSION}`)
    await this.beginRun()
  }

  async disconnect(): Promise<void> {
    const backends = [this.control, this.horizon, ...this.spares.splice(0).map(({ backend }) => backend)]
    await Promise.all(backends.map((backend) => backend?.end()))
  }

  async acquire(settings: Settings): Promise<Backend> {
    const at = this.spares.findIndex(({ key }) => key === JSON.stringify(settings))
    return at < 0 ? await this.open(settings) : this.spares.splice(at, 1)[0]!.backend
  }

  async release(backend: Backend, settings: Settings): Promise<void> {
    if (!this.canReuseBackends) return await backend.end()
    if (backend.status !== 'idle') await backend.query('ROLLBACK')
    await backend.query('DISCARD ALL')
    this.spares.unshift({ backend, key: JSON.stringify(settings) })
    if (this.spares.length > MAX_SPARE_BACKENDS) await this.spares.pop()!.backend.end()
  }

  async readSettings(): Promise<void> {
    const pairs = (await this.control.query(STORED_SETTINGS)).flat().map((text) => text.split(/[=](.*)/s))
    this.settings = {
      ...this.settings,
      ...Object.fromEntries(pairs.map(([name, value]) => [name!.toLowerCase(), value!])),
    }
  }

  /** Prepares new tables. Returns true if the schema has changed, or if writes may have gone unreported. */
  async followSchema(isInRun: boolean): Promise<boolean> {
    if (isInRun && (await this.readVersion()) === this.version) return false
    this.needsNewCopy = true
    this.version = undefined
    try {
      await this.control.query(`SET LOCAL lock_timeout = '5s'; ${STOP_AUTOVACUUM} ${isInRun ? REPORT_WRITES : ''}`)
      if (isInRun) this.version = await this.readVersion()
    } catch (error) {
      // A service is using a new table. The next call tries again.
      if ((error as { code?: string }).code !== LOCK_NOT_AVAILABLE) throw error
    }
    return true
  }

  async freeze(): Promise<void> {
    const data = new InitialData()
    await this.control.query(STOP_AUTOVACUUM + REPORT_WRITES)
    await data.save(this.control)
    // The first run must find the same files and statistics as later ones.
    await data.restore(this.control, [...data.tables.values()])
    this.initial = { data, settings: this.settings }
  }

  /** Brings back the initial data. Returns false if that takes a new copy of the database. */
  async refill(): Promise<boolean> {
    const { data } = this.initial!
    const tables = data.affectedBy(this.writtenIds, this.targetedNames)
    if (this.needsNewCopy || tables.length > MAX_REFILLED_TABLES || (await this.readVersion()) !== this.version)
      return false
    await data.restore(this.control, tables)
    await this.beginRun()
    return true
  }

  private async beginRun(): Promise<void> {
    this.version = await this.readVersion()
    this.settings = this.initial?.settings ?? {}
    this.needsNewCopy = false
    this.writtenIds.clear()
    this.targetedNames.clear()
    // Other transactions of the server decide when dead rows are pruned, and so where new rows go. An older one stops pruning.
    if (this.horizon?.isClosed === false) await this.horizon.query('ROLLBACK')
    else this.horizon = await this.open(HORIZON_SETTINGS)
    await this.horizon.query('BEGIN; SELECT pg_current_xact_id()')
  }

  private async readVersion(): Promise<string> {
    return JSON.stringify(await this.control.query('EXECUTE version'))
  }
}
