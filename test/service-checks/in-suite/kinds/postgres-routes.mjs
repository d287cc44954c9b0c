// Routes on a database with features that get in the way of a copy. Only `purchase` has a race.
import { randomInt, randomUUID } from 'node:crypto'
import pg from 'pg'
import { serve } from './kit.mjs'

const pool = new pg.Pool({ connectionString: process.env.STORE_URL })
const run = async (sql, ...values) => (await pool.query(sql, values)).rows
await run(`CREATE TABLE notes (id int GENERATED ALWAYS AS IDENTITY (CACHE 20) PRIMARY KEY);
  CREATE TABLE ledger (id serial PRIMARY KEY);
  CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'append-only'; END $$;
  CREATE TRIGGER refuse BEFORE DELETE ON ledger FOR EACH ROW EXECUTE FUNCTION refuse();
  ALTER TABLE ledger ENABLE ALWAYS TRIGGER refuse;
  CREATE TABLE events (name text); CREATE PUBLICATION outgoing FOR TABLE events;
  CREATE TABLE products (price int); CREATE TABLE wallets AS SELECT 100 AS balance, 0 AS purchases;
  CREATE MATERIALIZED VIEW prices AS SELECT coalesce(sum(price), 0)::int AS price FROM products;
  CREATE MATERIALIZED VIEW unpopulated AS TABLE products WITH NO DATA;
  CREATE TABLE bookings (position int); CREATE MATERIALIZED VIEW taken AS SELECT count(*) AS n FROM bookings;
  CREATE TABLE fees (amount int);
  CREATE TABLE visits (id serial, token text, colour int, at timestamptz(0) DEFAULT now())`)

const fees = [30]
const routes = {
  cached_sequence: { handle: () => run('INSERT INTO notes DEFAULT VALUES') },
  always_trigger: { handle: () => run('INSERT INTO ledger DEFAULT VALUES') },
  publication: { handle: () => run("INSERT INTO events VALUES ('seen')") },
  purchase: {
    // The view is refreshed after the copy was made, and is then stale.
    prepare: () => run('INSERT INTO products VALUES (30); REFRESH MATERIALIZED VIEW prices; DELETE FROM products'),
    async handle() {
      const [{ rest }] = await run('SELECT balance - price AS rest FROM wallets, prices')
      await run('UPDATE wallets SET balance = $1, purchases = purchases + 1', rest)
    },
  },
  refresh: {
    handle: () =>
      run('SELECT pg_advisory_xact_lock(1); INSERT INTO bookings SELECT n FROM taken; REFRESH MATERIALIZED VIEW taken'),
  },
  other_value: { handle: () => run('INSERT INTO fees VALUES ($1)', fees.pop() ?? 0) },
  generated_values: {
    handle: () => run('INSERT INTO visits (token, colour) VALUES ($1, $2)', randomUUID(), randomInt(2 ** 30)),
  },
}
await serve(routes, () => pool.end())
