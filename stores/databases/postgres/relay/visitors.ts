/** Notices sessions that do not pass the relay, such as those of psql or a native driver. They may write anything. */
import type { StoreQuery } from '../../../contract/service-provider.ts'

/** Reads the sessions of the database. Before version 15, the server counts a session only some time after its end. */
const SESSIONS = `SELECT CASE WHEN current_setting('server_version_num')::int >= 150000 AND current_setting('track_counts')::bool
    THEN pg_stat_get_db_sessions(d.oid)::text END AS total,
  to_json(ARRAY(SELECT pid FROM pg_stat_get_activity(NULL) WHERE datid = d.oid AND usesysid IS NOT NULL AND pid <> pg_backend_pid())) AS present
  FROM pg_database d WHERE datname = current_database()`

export class Visitors {
  /** How many sessions the database had ever had at the last look. Undefined if a visitor was present. */
  private totalWhenAlone: string | undefined

  /** Returns true unless the relay's sessions have been the only ones since the previous call. */
  async mayHaveCome(query: StoreQuery, ownProcessIds: ReadonlySet<number>): Promise<boolean> {
    const [{ total, present }] = await query<[{ total: string | null; present: number[] }]>(SESSIONS)
    const previous = this.totalWhenAlone
    const isAlone = total !== null && present.every((id) => ownProcessIds.has(id))
    this.totalWhenAlone = isAlone ? total : undefined
    return !isAlone || total !== previous
  }
}
