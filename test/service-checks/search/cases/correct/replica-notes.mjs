// Each replica notes that it has loaded a new version: by its host name, and by an id that it draws when it starts.
import { hostname } from 'node:os'
export default {
  schema: `CREATE TABLE versions (id serial PRIMARY KEY); CREATE TABLE by_host (version int, host text, UNIQUE (version, host));
    CREATE TABLE by_process (version int, process uuid)`,
  routes: ({ q, every }) => {
    const process = crypto.randomUUID()
    void every(20_000, async () => {
      const unseen = 'SELECT id FROM versions WHERE id NOT IN (SELECT version FROM by_host WHERE host = $1)'
      for (const { id } of await q(unseen, hostname()))
        await q(
          'WITH noted AS (INSERT INTO by_host VALUES ($1, $2)) INSERT INTO by_process VALUES ($1, $3)',
          id,
          hostname(),
          process,
        )
    })
    return { 'POST /versions': () => q('INSERT INTO versions DEFAULT VALUES') }
  },
  test: ({ post }) => ({ operations: { publish: () => post('/versions') } }),
}
