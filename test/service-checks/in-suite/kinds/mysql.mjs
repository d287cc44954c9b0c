import mysql from 'mysql2/promise'
import { expandValues, mapValues, serveKinds } from './kit.mjs'

const pool = mysql.createPool({ uri: process.env.STORE_URL, multipleStatements: true })
const run = (sql) => pool.query(sql)
const readValue = async (sql) => Object.values((await run(sql))[0][0])[0]

const TYPES = {
  tinyint: ['tinyint', '#'],
  smallint: ['smallint', '#'],
  mediumint: ['mediumint', '#'],
  bigint: ['bigint unsigned', '1800719925474099300#'],
  decimal: ['decimal(30, 20)', '1.0000000000000000000#'],
  float: ['float', '100000#'],
  double: ['double', '#e-300'],
  bit: ['bit(8)', '13#'],
  date: ['date', "'2001-01-0#'"],
  datetime: ['datetime(6)', "'2001-01-01 00:00:00.00000#'"],
  timestamp: ['timestamp NULL', "'2001-01-01 00:00:0#'"],
  time: ['time', "'00:00:0#'"],
  year: ['year', '200#'],
  char: ['char(3) CHARACTER SET latin1', "'é#'"],
  varchar: ['varchar(3)', "'#'"],
  text: ['text', "'#'"],
  binary: ['varbinary(3)', "x'8#'"],
  fixed_binary: ['binary(2)', "x'8#00'"],
  blob: ['blob', "x'8#'"],
  enum: ["enum('a1', 'a2', 'a3')", "'a#'"],
  set: ["set('a1', 'a2', 'a3', 'b')", "'a#,b'"],
  json: ['json', 'JSON_ARRAY(#)'],
  json_bigint: ['json', 'JSON_ARRAY(900719925474099300#)'],
  point: ['point', 'POINT(#, 1)'],
  geometry: ['geometry', "ST_GeomFromText('LINESTRING(0 0, # 1)', 4326)"],
  polygon: ['polygon', "ST_GeomFromText('POLYGON((0 0, # 1, 0 9, 0 0))')"],
  multipoint: ['multipoint', 'MULTIPOINT(POINT(#, 1))'],
  collection: ['geometrycollection', 'GEOMETRYCOLLECTION(POINT(#, 1))'],
  vector: ['vector(2)', "STRING_TO_VECTOR('[#, 1]')"],
}

const READ = 'SELECT max(n) FROM @'
const WRITE = 'UPDATE @ SET n = #'
const table = (options = '', name = '@') =>
  `CREATE TABLE ${name} (n int NOT NULL) ${options}; INSERT INTO ${name} VALUES (0)`

/** The statements that create, read and write an object. `@` stands for its name, and `#` for the number. */
const OBJECTS = {
  myisam: [table('ENGINE MyISAM')],
  memory: [table('ENGINE MEMORY')],
  partitioned: [table('PARTITION BY HASH (n) PARTITIONS 2')],
  invisible: ['CREATE TABLE @ (id int, n int INVISIBLE); INSERT INTO @ VALUES (1)'],
  generated: ['CREATE TABLE @ (n int, twice int AS (2 * n)); INSERT INTO @ (n) VALUES (0)'],
  view: [`${table('', '@_base')}; CREATE VIEW @ AS SELECT n FROM @_base`],
  duality_view: [
    `CREATE TABLE @_base (id int PRIMARY KEY, n int); INSERT INTO @_base VALUES (1, 0);
    CREATE JSON DUALITY VIEW @ AS SELECT JSON_DUALITY_OBJECT('_id': id, 'n': n) FROM @_base`,
    "SELECT data->>'$.n' FROM @",
    'UPDATE @_base SET n = #',
  ],
  function: [
    `${table()}; CREATE FUNCTION @_set(v int) RETURNS int DETERMINISTIC BEGIN UPDATE @ SET n = v; RETURN v; END`,
    READ,
    'SELECT @_set(#)',
  ],
  procedure: [`${table()}; CREATE PROCEDURE @_set(v int) UPDATE @ SET n = v`, READ, 'CALL @_set(#)'],
  trigger: [
    `${table()}; ${table('', '@_in')}; CREATE TRIGGER @_copy AFTER UPDATE ON @_in FOR EACH ROW UPDATE @ SET n = NEW.n`,
    READ,
    'UPDATE @_in SET n = #',
  ],
  csv: [table('ENGINE CSV')],
  archive: [table('ENGINE ARCHIVE'), READ, 'INSERT INTO @ VALUES (#)'],
  merge: [`${table('ENGINE MyISAM', '@_base')}; CREATE TABLE @ (n int NOT NULL) ENGINE MERGE UNION (@_base)`],
  other_database: [
    `DROP DATABASE IF EXISTS @; CREATE DATABASE @; ${table('', '@.t')}`,
    'SELECT n FROM @.t',
    'UPDATE @.t SET n = #',
  ],
  event: [
    'CREATE EVENT @ ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1',
    'SELECT max(event_comment) FROM information_schema.events WHERE event_schema = database()',
    "ALTER EVENT @ COMMENT '#'",
  ],
  temporary_table: ['CREATE TEMPORARY TABLE @ SELECT 0 AS n'],
}
const OBJECTS_OF_MARIADB = {
  sequence: ['CREATE SEQUENCE @ MINVALUE 0 NOCACHE', 'SELECT next_not_cached_value - 1 FROM @', 'SELECT SETVAL(@, #)'],
  history: [table('WITH SYSTEM VERSIONING'), `${READ} FOR SYSTEM_TIME ALL`, `${WRITE}; UPDATE @ SET n = 0`],
}

const asColumn =
  ([type, values]) =>
  (name) => {
    const literals = expandValues(values)
    return {
      create: () => run(`CREATE TABLE ${name} (id int PRIMARY KEY, v ${type}); INSERT INTO ${name} (id) VALUES (1)`),
      read: () => readValue(`SELECT IF(v = ${literals[0]}, 0, 1) FROM ${name}`),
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
  await run(table('', `calls_${name}`))
  return () => run(`UPDATE calls_${name} SET n = n + 1`)
}

const isMariadb = (await readValue('SELECT version()')).includes('MariaDB')
const objects = { ...OBJECTS, ...(isMariadb && OBJECTS_OF_MARIADB) }
await serveKinds({ ...mapValues(TYPES, asColumn), ...mapValues(objects, asObject) }, createCounter, () => pool.end())
