/** Sessions on a primary and its standby, which must go alike in simulation and with real streaming replication. */
import type { Client } from 'pg'

export const SCHEMA = `CREATE TABLE items (id serial PRIMARY KEY, n int); INSERT INTO items (n) VALUES (1), (2);
  CREATE UNLOGGED TABLE scratch (n int);
  CREATE FUNCTION add_item() RETURNS int LANGUAGE sql AS 'INSERT INTO items (n) VALUES (0) RETURNING n'`

/** A statement for the standby, unless it begins with `primary:`. `lag` and `catch up` pause and resume the replay. */
export const CASES: Readonly<Record<string, readonly string[]>> = {
  reads: ['SELECT * FROM items ORDER BY id', 'SELECT 1 / 0', 'SELECT * FROM nothing', 'SELECT * FROM scratch'],
  identity: [
    'SELECT pg_is_in_recovery()',
    'SHOW transaction_read_only',
    'SHOW default_transaction_read_only',
    'SHOW in_hot_standby',
    'SELECT pg_current_wal_lsn()',
    'SELECT pg_last_wal_replay_lsn() IS NOT NULL AS replays',
    'primary: SELECT pg_is_in_recovery(), pg_last_wal_replay_lsn()',
  ],
  writes: [
    'INSERT INTO items (n) VALUES (3)',
    'UPDATE items SET n = 0 WHERE false',
    'DELETE FROM items',
    'TRUNCATE items',
    'WITH gone AS (DELETE FROM items RETURNING 1) SELECT * FROM gone',
    'SELECT add_item()',
    "SELECT nextval('items_id_seq')",
    'SELECT txid_current()',
    'CREATE TEMPORARY TABLE own (n int)',
    'EXPLAIN ANALYZE DELETE FROM items',
    'VACUUM items',
    'ANALYZE items',
  ],
  locks: [
    'SELECT * FROM items FOR UPDATE',
    'SELECT * FROM items FOR SHARE',
    'BEGIN; LOCK items IN ACCESS SHARE MODE; LOCK items',
    'ROLLBACK',
    'primary: SELECT pg_try_advisory_lock(1)',
    'SELECT pg_try_advisory_lock(1)',
  ],
  notifications: ['LISTEN news', 'NOTIFY news', "SELECT pg_notify('news', '')", 'UNLISTEN *'],
  'transaction modes': [
    'BEGIN READ WRITE',
    'ROLLBACK',
    'BEGIN ISOLATION LEVEL SERIALIZABLE',
    'ROLLBACK',
    'SET transaction_read_only = off',
    'SET default_transaction_read_only = off',
    'DELETE FROM items',
    'BEGIN; SAVEPOINT a; DELETE FROM items',
    'SELECT 1',
    'ROLLBACK TO a; SELECT count(*) FROM items',
    'COMMIT',
  ],
  'read committed': [
    'BEGIN; SELECT count(*) FROM items',
    'primary: INSERT INTO items (n) VALUES (3)',
    'SELECT count(*) FROM items',
    'COMMIT',
  ],
  'repeatable read': [
    'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM items',
    'primary: INSERT INTO items (n) VALUES (4)',
    'SELECT count(*) FROM items',
    'COMMIT; SELECT count(*) FROM items',
  ],
  'uncommitted rows': [
    'primary: BEGIN; INSERT INTO items (n) SELECT generate_series(1, 20000)',
    'SELECT count(*) FROM items',
    'primary: COMMIT',
    'SELECT count(*) FROM items',
    'primary: DELETE FROM items WHERE id > 4',
  ],
  'an asynchronous commit': [
    'primary: SET synchronous_commit = off',
    'primary: UPDATE items SET n = 10 WHERE id = 1',
    'SELECT n FROM items WHERE id = 1',
    'primary: RESET synchronous_commit',
  ],
  'lagging rows and schema': [
    'lag',
    'primary: UPDATE items SET n = n + 100; ALTER TABLE items ADD note text; CREATE TABLE later (n int)',
    'SELECT * FROM items ORDER BY id',
    'SELECT * FROM later',
    'BEGIN; SELECT 1',
    'catch up',
    'SELECT * FROM items ORDER BY id',
    'COMMIT; SELECT * FROM later',
  ],
  'a dropped table': ['primary: DROP TABLE later', 'SELECT * FROM later'],
}

export interface Servers {
  readonly primary: Client
  readonly standby: Client
  lag(): Promise<void>
  catchUp(): Promise<void>
  /** Waits until the standby has replayed the primary's commits, unless it lags. */
  replayed(): Promise<void>
}

/** The rows or the error of each statement, by case. */
export async function playCases(servers: Servers): Promise<Record<string, string[]>> {
  const outcomes: Record<string, string[]> = {}
  for (const [name, lines] of Object.entries(CASES)) {
    outcomes[name] = []
    for (const line of lines) {
      if (line === 'lag') await servers.lag()
      else if (line === 'catch up') await servers.catchUp()
      else {
        const sql = line.replace(/^primary: /, '')
        if (sql === line) await servers.replayed()
        const outcome = await (sql === line ? servers.standby : servers.primary).query(sql).then(
          (result) => JSON.stringify([result].flat().map(({ command, rows }) => [command, rows])),
          ({ code, message, hint = '' }) => `${code} ${message} ${hint}`,
        )
        outcomes[name].push(`${line} => ${outcome}`)
      }
    }
  }
  return outcomes
}
