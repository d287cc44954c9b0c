import { type PostgresScope, STATUS_STATEMENT } from '../state.ts'
import { literal } from './names.ts'

/** What the real server cannot tell a `PostgresState`, because it has other databases and another clock. */
export interface EngineStatus {
  /** The number of changes to the schema in this run. */
  readonly version: number
  readonly databases: Readonly<Record<string, string>>
  readonly isWriting: boolean
  /** Of the sessions that have been idle for a second: how many are in a transaction, and the real process ids of the others. */
  readonly idleInTransaction: number
  readonly idlePids: readonly number[]
}

const SETTING = '_petrel.status'
const STATUS = `current_setting('${SETTING}')::json`

export const SCRATCH_DATABASES: PostgresScope = {
  version: `(${STATUS} ->> 'version')`,
  status: `SELECT version, databases, "isWriting",
      "idleInTransaction" + (SELECT count(DISTINCT pid) FROM pg_locks WHERE locktype = 'advisory' AND pid = ANY("idlePids"))::int AS held
    FROM json_to_record(${STATUS}) status(version text, databases json, "isWriting" bool, "idleInTransaction" int, "idlePids" int[])`,
  // They differ between runs anyway. This takes as much virtual time as on the native engine.
  skipTransactionIds: () => 'SELECT pg_sleep(0.05)',
}

export function needsStatus(sql: string): boolean {
  return sql.includes(STATUS_STATEMENT) || sql.includes(SETTING)
}

export function settingStatus(status: EngineStatus): string {
  return `SET ${SETTING} = ${literal(JSON.stringify(status))}`
}
