// A correct route whose session has loaded a module. With STRANGER, another program stays connected.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import pg from 'pg'
import { serve } from './kit.mjs'

const { STORE_URL, STRANGER } = process.env
const pool = new pg.Pool({ connectionString: STORE_URL })
await pool.query("CREATE EXTENSION pg_trgm; CREATE TABLE tags AS SELECT 'postgres' AS name, 0 AS uses")
const stranger = STRANGER === undefined ? undefined : spawn(STRANGER, [STORE_URL])
if (stranger !== undefined) {
  stranger.stdin.write('SELECT 1;\n')
  await once(stranger.stdout, 'data')
}
await serve({ use: { handle: () => pool.query("UPDATE tags SET uses = uses + 1 WHERE name % 'postgre'") } }, () => {
  stranger?.stdin.end()
  return pool.end()
})
