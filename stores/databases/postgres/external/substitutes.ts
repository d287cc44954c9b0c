/** The schema `_petrel` of a scratch database: functions on virtual time and seeded randomness, and reports to the engine. */
import { literal, type Names } from './names.ts'

/** The SQLSTATEs of notices for the engine. They have the level INFO, which no setting suppresses. */
export const NOTICES = { wrote: 'PTRLW', sleeps: 'PTRLS', cancels: 'PTRLC', terminates: 'PTRLT' } as const
/** The class of Petrel's advisory locks: "petr" in ASCII. */
export const LOCK_CLASS = 0x70_65_74_72

/** These need a superuser, and reach nothing outside their database. The server itself permits its trusted extensions. */
export const PRIVILEGED_EXTENSIONS: readonly string[] = [
  'autoinc',
  'bloom',
  'earthdistance',
  'insert_username',
  'intagg',
  'moddatetime',
  'pg_stat_statements',
  'postgis',
  'postgis_topology',
  'vector',
]

/** The keywords that read the clock, with their types. */
export const CLOCK_KEYWORDS: Readonly<Record<string, string>> = {
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_date: 'date',
  current_time: 'timetz',
  localtime: 'time',
}

/** `_petrel.time` has three times in microseconds. */
const [TRANSACTION_US, STATEMENT_US, CLOCK_US] = [1, 2, 3].map(
  (part) => `split_part(current_setting('_petrel.time'), ' ', ${part})::int8`,
) as [string, string, string]
const timeAt = (us: string): string => `(timestamptz 'epoch' + (${us}) * interval '1 microsecond')`
const advanceClock = (us: string): string =>
  `split_part(set_config('_petrel.time', concat_ws(' ', ${TRANSACTION_US}, ${STATEMENT_US}, ${CLOCK_US} + ${us}), false), ' ', 3)::int8`
const NOW = timeAt(TRANSACTION_US)
/** random() needs no substitute, because each session is seeded. */
const RANDOM_HEX = 'md5(random()::text || random()::text)'
const uuid = (version: number, hex = RANDOM_HEX): string =>
  `overlay(overlay(${hex} PLACING '${version}' FROM 13) PLACING '8' FROM 17)::uuid`
/** A substitute must not hide that an extension is missing. */
const ifInstalled = (name: string, value: string): string =>
  `RETURN CASE WHEN _petrel.require('${name}') THEN ${value} END`
const signal = (code: string): string =>
  `RETURNS bool STRICT LANGUAGE plpgsql AS $$ BEGIN RAISE INFO USING ERRCODE = '${code}', MESSAGE = pid; RETURN true; END $$`
/** Milliseconds, the version, and the fraction of a millisecond. */
const TIME_ORDERED_HEX = `(SELECT lpad(to_hex(us / 1000), 12, '0') || lpad(to_hex(us % 1000 * 4), 4, '0') || left(${RANDOM_HEX}, 16)
  FROM (SELECT ${advanceClock('1')} AS us) clock)`

/** Each has the name of the function that it replaces, and so gives a result column the same name. */
const FUNCTIONS: readonly (readonly [name: string, parameters: readonly string[], definition: string])[] = [
  ['now', [], `RETURNS timestamptz STABLE RETURN ${NOW}`],
  ['transaction_timestamp', [], `RETURNS timestamptz STABLE RETURN ${NOW}`],
  ['statement_timestamp', [], `RETURNS timestamptz STABLE RETURN ${timeAt(STATEMENT_US)}`],
  ['clock_timestamp', [], `RETURNS timestamptz RETURN ${timeAt(advanceClock('1'))}`],
  ['timeofday', [], `RETURNS text RETURN to_char(_petrel.clock_timestamp(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`],
  ['age', ['timestamptz'], `RETURNS interval STABLE RETURN age(${NOW}::date::timestamptz, $1)`],
  ['age', ['timestamp'], `RETURNS interval STABLE RETURN age(${NOW}::date::timestamp, $1)`],
  ['age', ['xid'], 'RETURNS int STABLE RETURN age($1)'],
  ['gen_random_uuid', [], `RETURNS uuid RETURN ${uuid(4)}`],
  ...Object.entries({
    uuid_generate_v1: uuid(1),
    uuid_generate_v1mc: uuid(1),
    uuid_generate_v4: uuid(4),
    uuidv4: uuid(4),
    uuidv7: uuid(7, TIME_ORDERED_HEX),
  }).map(([name, value]) => [name, [], `RETURNS uuid ${ifInstalled(name, value)}`] as const),
  [
    'gen_random_bytes',
    ['int'],
    `RETURNS bytea ${ifInstalled('gen_random_bytes', `(SELECT substr(decode(string_agg(${RANDOM_HEX}, ''), 'hex'), 1, $1) FROM generate_series(0, $1 / 16))`)}`,
  ],
  // The engine ends a sleep by cancelling it. It holds an advisory lock if the statement is to fail.
  [
    'pg_sleep',
    ['seconds float8'],
    `RETURNS void STRICT LANGUAGE plpgsql AS $$ BEGIN
      RAISE INFO USING ERRCODE = '${NOTICES.sleeps}', MESSAGE = seconds;
      PERFORM pg_catalog.pg_sleep(86400);
    EXCEPTION WHEN query_canceled THEN
      IF EXISTS (SELECT FROM pg_locks WHERE classid = ${LOCK_CLASS} AND objid = pg_backend_pid()) THEN RAISE; END IF;
      PERFORM ${advanceClock('(greatest(seconds, 0) * 1e6)::int8')};
    END $$`,
  ],
  ['pg_sleep_for', ['interval'], `RETURNS void LANGUAGE sql AS 'SELECT _petrel.pg_sleep(extract(epoch FROM $1))'`],
  [
    'pg_sleep_until',
    ['timestamptz'],
    `RETURNS void LANGUAGE sql AS 'SELECT _petrel.pg_sleep_for($1 - _petrel.clock_timestamp())'`,
  ],
  ['pg_backend_pid', [], `RETURNS int STABLE RETURN current_setting('_petrel.pid')::int`],
  ['pg_cancel_backend', ['pid int'], signal(NOTICES.cancels)],
  ['pg_terminate_backend', ['pid int'], signal(NOTICES.terminates)],
]

/** The number of arguments with which a function has a substitute. */
export const SUBSTITUTED: ReadonlyMap<string, number> = new Map(FUNCTIONS.map(([name, { length }]) => [name, length]))

const KEYWORD_FUNCTIONS = Object.entries(CLOCK_KEYWORDS).map(
  ([name, type]) => `CREATE FUNCTION _petrel."${name}"() RETURNS ${type} STABLE RETURN ${NOW}::${type};
    CREATE FUNCTION _petrel."${name}"(digits int) RETURNS ${type} STABLE RETURN ${timeAt(`round(${TRANSACTION_US}, digits - 6)`)}::${type};`,
)

const AS_ADMINISTRATOR = 'SECURITY DEFINER SET search_path = pg_catalog, pg_temp LANGUAGE plpgsql'

/** The administrator runs this, so services cannot change it. */
export function substitutesFor(names: Names): string {
  const { owner } = names
  const originalRole = `RETURNS name STABLE RETURN replace(replace(current_user, '${names.role('')}', ''), '${owner}', ${literal(names.user)})`
  return `CREATE SCHEMA _petrel;
    GRANT USAGE ON SCHEMA _petrel TO PUBLIC;
    CREATE FUNCTION _petrel.require(wanted name) RETURNS bool STABLE LANGUAGE plpgsql AS $$ BEGIN
      IF (SELECT count(*) FROM pg_proc WHERE proname = wanted) > 1 THEN RETURN true; END IF;
      RAISE undefined_function USING MESSAGE = format('function %s() does not exist', wanted);
    END $$;
    ${FUNCTIONS.map(([name, parameters, definition]) => `CREATE FUNCTION _petrel.${name}(${parameters.join()}) ${definition};`).join('\n')}
    ${KEYWORD_FUNCTIONS.join('\n')}
    CREATE FUNCTION _petrel."current_user"() ${originalRole};
    CREATE FUNCTION _petrel.database_name(text) RETURNS name IMMUTABLE RETURN '${names.database('')}' || $1;
    CREATE FUNCTION _petrel.role_name(text) RETURNS name IMMUTABLE RETURN CASE WHEN $1 = 'none' THEN $1
      WHEN $1 IN ('postgres', ${literal(names.user)}) THEN '${owner}' ELSE '${names.role('')}' || $1 END;
    CREATE FUNCTION _petrel.wrote() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      RAISE INFO USING ERRCODE = '${NOTICES.wrote}', MESSAGE = concat(TG_RELID, OLD.ctid, NEW.ctid);
      RETURN NULL;
    END $$;
    CREATE PROCEDURE _petrel.create_role(role text, inherits bool, bypasses bool) ${AS_ADMINISTRATOR} AS $$ BEGIN
      EXECUTE format('CREATE ROLE %I %s %s ADMIN ${owner}', _petrel.role_name(role),
        CASE WHEN NOT inherits THEN 'NOINHERIT' END, CASE WHEN bypasses THEN 'BYPASSRLS' END);
    END $$;
    CREATE PROCEDURE _petrel.create_extension(extension text, target text) ${AS_ADMINISTRATOR} AS $$ BEGIN
      IF extension <> ALL('{${PRIVILEGED_EXTENSIONS.join()}}') THEN RAISE insufficient_privilege; END IF;
      EXECUTE format('CREATE EXTENSION IF NOT EXISTS %I SCHEMA %I CASCADE', extension, target);
    END $$;
    -- Only a superuser could give a table to a role that may not create it.
    GRANT CREATE ON SCHEMA public TO PUBLIC;
    ALTER DEFAULT PRIVILEGES FOR ROLE ${owner} GRANT CREATE ON SCHEMAS TO PUBLIC`
}

/** Hides the substitutes from a tool that reads the schema back. In JSON, quotes are escaped. */
export function withoutSubstitutes(text: string): string {
  return text
    .replaceAll(/_petrel\.\\?"(\w+)\\?"(?:\(\))?/g, (_, keyword: string) => keyword.toUpperCase())
    .replaceAll(/_petrel\.(\w+)(?=\s*\()/g, (all, name: string) => (SUBSTITUTED.has(name) ? name : all))
}
