// A service that is built from the description in the variable SERVICE. See generated.slow.test.ts.
const SPELLINGS = {
  plain: {
    read: (table, column) => `SELECT ${column} AS n FROM ${table} WHERE id = 1`,
    write: (statement) => statement,
  },
  commented: {
    read: (table, column) => `select /* it's a read */ t.${column} as n from public.${table} t where t.id in (1)`,
    write: (statement) => `-- the user's change\n${statement}`,
  },
  nested: {
    read: (table, column) => `WITH one AS (SELECT * FROM ${table}) SELECT max(${column}) AS n FROM one`,
    write: (statement) => `WITH done AS (${statement} RETURNING 1) SELECT count(*) FROM done`,
  },
  hidden: { read: () => 'SELECT n FROM overview', write: (statement) => `SELECT run($sql$${statement}$sql$)` },
}

export default {
  schema: (_fixed, { table, column, start }) => `
    CREATE TABLE ${table} (id int PRIMARY KEY, ${column} bigint, touched timestamptz); INSERT INTO ${table} VALUES (1, ${start});
    CREATE TABLE moves (id serial PRIMARY KEY, code uuid DEFAULT gen_random_uuid(), size bigint); CREATE TABLE notes (id serial, body text);
    CREATE VIEW overview AS SELECT ${column} AS n FROM ${table};
    CREATE FUNCTION run(statement text) RETURNS void LANGUAGE plpgsql AS 'BEGIN EXECUTE statement; END'`,
  routes: ({ q, tx, env }) => {
    const { table, column, spelling, bug, size } = JSON.parse(env.SERVICE)
    const { read, write } = SPELLINGS[spelling]
    const move = async (query) => {
      const [{ n }] = await query(read(table, column))
      await query(
        write(`UPDATE ${table} SET ${column} = ${bug === 'race' ? n : column} + ${size}, touched = now() WHERE id = 1`),
      )
      await query(write(`INSERT INTO moves (size) VALUES (${size})`))
    }
    return {
      'POST /moves': () => (bug === 'half done' ? move(q) : tx(move)),
      'POST /notes': () => q("INSERT INTO notes (body) VALUES ('unrelated')"),
    }
  },
  test: ({ post }, { hasNeighbour }) => ({
    operations: { move: () => post('/moves'), ...(hasNeighbour && { note: () => post('/notes') }) },
  }),
}
