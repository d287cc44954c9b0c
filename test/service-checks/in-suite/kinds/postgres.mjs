import pg from 'pg'
import { expandValues, mapValues, serveKinds } from './kit.mjs'

const url = new URL(process.env.STORE_URL)
const pool = new pg.Pool({ connectionString: url.href })
const run = (sql) => pool.query(sql)
const readValue = async (sql) => Object.values((await run(sql)).rows[0])[0]

/** A type, its values, and what it needs. */
const TYPES = {
  smallint: ['smallint', '#'],
  bigint: ['bigint', '900719925474099300#'],
  numeric: ['numeric', '1.0000000000000000000#'],
  real: ['real', ['NaN', 'Infinity', '-Infinity']],
  double: ['float8', '#e-300'],
  money: ['money', '#'],
  text: ['text', ['a', 'a ', 'a  ']],
  char: ['char(3)', '#'],
  varchar: ['varchar(3)', '#'],
  bytea: ['bytea', '\\x8#'],
  timestamp: ['timestamptz', '2001-01-01 00:00:00.00000#+00'],
  date: ['date', '2001-01-0#'],
  time: ['timetz', '00:00:0#+01'],
  local_timestamp: ['timestamp', '2001-01-01 00:00:00.00000#'],
  local_time: ['time', '00:00:00.00000#'],
  interval: ['interval', '# days'],
  boolean: ['boolean[]', ['{t}', '{f}', '{NULL}']],
  enum: ['mood', '#', "CREATE TYPE mood AS ENUM ('1', '2', '3')"],
  point: ['point', '(#,1)'],
  line: ['line', '{#,1,1}'],
  segment: ['lseg', '(#,1),(5,5)'],
  box: ['box', '(#,1),(5,5)'],
  path: ['path', '(#,1),(5,5)'],
  polygon: ['polygon', '(#,1),(5,5),(0,9)'],
  circle: ['circle', '<(1,1),#>'],
  inet: ['inet', '192.0.2.#'],
  cidr: ['cidr', '192.0.2.#/32'],
  mac: ['macaddr', '08:00:2b:01:02:0#'],
  long_mac: ['macaddr8', '08:00:2b:01:02:03:04:0#'],
  fixed_bits: ['bit(2)', ['01', '10', '11']],
  bits: ['varbit', ['1', '10', '100']],
  tsvector: ['tsvector', 'word:#'],
  tsquery: ['tsquery', 'a <#> b'],
  uuid: ['uuid', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a1#'],
  xml: ['xml', '<a>#</a>'],
  json: ['json', '{"a":#}'],
  jsonb: ['jsonb', ['[1,2,3]', '[2,3,1]', '[3,1,2]']],
  jsonpath: ['jsonpath', '$[#]'],
  array: ['int[]', '{{1,#}}'],
  composite: ['pair', '(#,1)', 'CREATE TYPE pair AS (a int, b int)'],
  range: ['int4range', '[#,9)'],
  time_range: ['tstzrange', '[2001-01-0#,)'],
  multirange: ['int4multirange', '{[#,9)}'],
  domain: ['amount', '#', 'CREATE DOMAIN amount AS int'],
  oid: ['oid', '#'],
  lsn: ['pg_lsn', '0/#'],
  snapshot: ['pg_snapshot', '1#:20:'],
  hstore: ['hstore', 'a=>#', 'CREATE EXTENSION hstore'],
  citext: ['citext', ['ab', 'Ab', 'AB'], 'CREATE EXTENSION citext'],
  ltree: ['ltree', 'a.#', 'CREATE EXTENSION ltree'],
  vector: ['vector', '[#,1]', 'CREATE EXTENSION vector'],
  curve: ['geometry', 'CIRCULARSTRING(0 0, 1 #, 2 0)', 'CREATE EXTENSION postgis'],
  json_cast: [
    'shape[]',
    '{#}',
    `CREATE TYPE shape AS ENUM ('1', '2', '3');
    CREATE FUNCTION refuse(shape) RETURNS json LANGUAGE plpgsql AS $$ BEGIN RAISE 'no JSON'; END $$;
    CREATE CAST (shape AS json) WITH FUNCTION refuse`,
  ],
}

const READ = 'SELECT n FROM @'
const WRITE = 'UPDATE @ SET n = #'
const BASE = 'CREATE TABLE @_base AS SELECT 0 AS n'
const INSERT = 'INSERT INTO @ VALUES (0)'
const LINK = `'host=${url.hostname} port=${url.port} dbname=${url.pathname.slice(1)} user=${url.username} password=${url.password}'`

/** The statements that create, read and write an object. `@` stands for its name, and `#` for the number. */
const OBJECTS = {
  unlogged: ['CREATE UNLOGGED TABLE @ AS SELECT 0 AS n'],
  partitioned: [`CREATE TABLE @ (n int) PARTITION BY LIST (n); CREATE TABLE @_all PARTITION OF @ DEFAULT; ${INSERT}`],
  inherited: [`${BASE}; CREATE TABLE @ (n int); ALTER TABLE @_base INHERIT @`],
  generated: [`CREATE TABLE @ (n int, twice int GENERATED ALWAYS AS (2 * n) STORED); ${INSERT}`],
  virtual: [`CREATE TABLE @ (n int, twice int GENERATED ALWAYS AS (2 * n) VIRTUAL); ${INSERT}`],
  identity: [
    'CREATE TABLE @ (id int GENERATED ALWAYS AS IDENTITY, n int)',
    'SELECT max(n) FROM @',
    'INSERT INTO @ (n) VALUES (#)',
  ],
  schema: ['CREATE SCHEMA @; CREATE TABLE @.t AS SELECT 0 AS n', 'SELECT n FROM @.t', 'UPDATE @.t SET n = #'],
  view: [`${BASE}; CREATE VIEW @ AS TABLE @_base`],
  rule: [
    `${BASE}; CREATE VIEW @ AS TABLE @_base; CREATE RULE @ AS ON INSERT TO @ DO INSTEAD UPDATE @_base SET n = NEW.n`,
    READ,
    'INSERT INTO @ VALUES (#)',
  ],
  trigger: [
    `${BASE}; CREATE VIEW @ AS TABLE @_base;
    CREATE FUNCTION @_set() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE @_base SET n = NEW.n; RETURN NEW; END';
    CREATE TRIGGER @ INSTEAD OF UPDATE ON @ FOR EACH ROW EXECUTE FUNCTION @_set()`,
  ],
  procedure: [
    "CREATE TABLE @ AS SELECT 0 AS n; CREATE PROCEDURE @_set(int) LANGUAGE sql AS 'UPDATE @ SET n = $1'",
    READ,
    'CALL @_set(#)',
  ],
  materialized_view: [
    `${BASE}; CREATE MATERIALIZED VIEW @ AS TABLE @_base`,
    READ,
    'UPDATE @_base SET n = #; REFRESH MATERIALIZED VIEW @; UPDATE @_base SET n = 0',
  ],
  sequence: ['CREATE SEQUENCE @ MINVALUE 0 MAXVALUE 9', 'SELECT last_value FROM @', "SELECT setval('@', #)"],
  restarted_sequence: [
    'CREATE SEQUENCE @ MINVALUE 0 MAXVALUE 9',
    'SELECT last_value FROM @',
    'ALTER SEQUENCE @ RESTART #',
  ],
  large_object: ['SELECT lo_create(7)', "SELECT encode(lo_get(7), 'escape')", "SELECT lo_put(7, 0, '#')"],
  dynamic_large_object: [
    `SELECT lo_create(8);
    CREATE FUNCTION @(code text, OUT result text) LANGUAGE plpgsql AS $$ BEGIN EXECUTE code INTO result; END $$`,
    "SELECT @($$SELECT encode(lo_get(8), 'escape')$$)",
    "SELECT @($$SELECT lo_put(8, 0, '#')$$)",
  ],
  comment: ['CREATE TABLE @ ()', "SELECT obj_description('@'::regclass)", "COMMENT ON TABLE @ IS '#'"],
  function: ['SELECT', 'SELECT @()', 'CREATE OR REPLACE FUNCTION @() RETURNS int RETURN #'],
  policy: [
    'CREATE TABLE @ (n int); CREATE POLICY @ ON @',
    "SELECT substring(qual, '[0-9]') FROM pg_policies WHERE policyname = '@'",
    'ALTER POLICY @ ON @ USING (n = #)',
  ],
  index: [
    'CREATE TABLE @ (n int)',
    "SELECT count(*) - 1 FROM pg_indexes WHERE tablename = '@'",
    'CREATE INDEX IF NOT EXISTS @_# ON @ (n)',
  ],
  enum_label: ['CREATE TYPE @ AS ENUM ()', 'SELECT enum_last(NULL::@)', "ALTER TYPE @ ADD VALUE IF NOT EXISTS '#'"],
  role: [
    'DROP ROLE IF EXISTS @; CREATE ROLE @',
    "SELECT rolconnlimit FROM pg_roles WHERE rolname = '@'",
    'ALTER ROLE @ CONNECTION LIMIT #',
  ],
  temporary_table: ['CREATE TEMPORARY TABLE @ AS SELECT 0 AS n'],
  foreign_table: [
    `${BASE}; CREATE EXTENSION postgres_fdw;
    CREATE SERVER self FOREIGN DATA WRAPPER postgres_fdw
      OPTIONS (host '${url.hostname}', port '${url.port}', dbname '${url.pathname.slice(1)}');
    CREATE USER MAPPING FOR CURRENT_USER SERVER self OPTIONS (user '${url.username}', password '${url.password}');
    CREATE FOREIGN TABLE @ (n int) SERVER self OPTIONS (table_name '@_base')`,
  ],
  dblink: ['CREATE TABLE @ AS SELECT 0 AS n; CREATE EXTENSION dblink', READ, `SELECT dblink_exec(${LINK}, '${WRITE}')`],
}

const asColumn =
  ([type, values, setUp = '']) =>
  (name) => {
    const literals = expandValues(values).map((value) => `'${value}'::${type}`)
    const texts = literals.map((literal) => `${literal}::text`)
    return {
      create: () =>
        run(`${setUp}; CREATE TABLE ${name} (id int PRIMARY KEY, v ${type}); INSERT INTO ${name} VALUES (1)`),
      read: () => readValue(`SELECT array_position(ARRAY[${texts}], v::text) - 1 FROM ${name}`),
      write: (number) => run(`UPDATE ${name} SET v = ${literals[number]}`),
    }
  }

const asObject =
  ([create, read = READ, write = WRITE]) =>
  (name) => ({
    create: () => run(create.replaceAll('@', name)),
    read: () => readValue(read.replaceAll('@', name)),
    write: (number) => run(write.replaceAll('@', name).replace('#', number)),
  })

async function createCounter(name) {
  await run(`CREATE TABLE calls_${name} AS SELECT 0 AS n`)
  return () => run(`UPDATE calls_${name} SET n = n + 1`)
}

await serveKinds({ ...mapValues(TYPES, asColumn), ...mapValues(OBJECTS, asObject) }, createCounter, () => pool.end())
