import { Catalog, type Relation, type Routine } from '../sql/catalog.ts'

/** A table that stores rows, or a sequence. */
export interface Stored {
  readonly id: string
  /** Its name in SQL. */
  readonly path: string
  /** With its schema, unless that is `public`. Unlike `path`, it does not depend on the search path. */
  readonly fullName: string
  readonly isSequence: boolean
  readonly isOfExtension: boolean
  /** Those that can be written. */
  readonly columns: readonly { readonly name: string; readonly typeId: number }[]
}

/** A table whose rows are compared. */
export interface Table extends Stored {
  /** In snapshots. */
  readonly name: string
  /** The type of its rows, in SQL. */
  readonly type: string
  readonly key: readonly string[]
  /** Changes when the text of its rows can have changed without a write. */
  readonly shape: string
  /** Changes when its rows have been rewritten or truncated. */
  readonly file: string
  readonly isMaterializedView: boolean
  /** The select list from which the JSON of a row is made. Null if that is the row itself. */
  readonly jsonColumns: string | null
}

/** One database of a server. */
export interface Schema {
  /** The value of {@link SCHEMA_VERSION}. */
  readonly version: string
  readonly catalog: Catalog
  readonly tables: readonly Table[]
}

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}

const USER_OBJECT = 'oid >= 16384'
const CLASSES = `pg_class c WHERE c.${USER_OBJECT} AND relpersistence <> 't'`
const RELATIONS = `${CLASSES} AND relkind IN ('r', 'p', 'v', 'm', 'f')`
const ATTRIBUTES = 'pg_attribute a WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped'
const IS_EXACT = (collation: string): string =>
  `NOT EXISTS (SELECT FROM pg_collation WHERE oid = ${collation} AND NOT collisdeterministic)`
const namesOf = (numbers: string, relation: string): string =>
  `ARRAY(SELECT attname FROM unnest(${numbers}) WITH ORDINALITY k(n, at) JOIN pg_attribute ON attrelid = ${relation} AND attnum = n ORDER BY at)`

const sumTransactionIds = (source: string): string =>
  `(SELECT concat(count(*), '-', sum(xmin::text::bigint)) FROM ${source})`

const DEFINITION_VERSIONS = [
  `pg_attribute WHERE attrelid >= 16384 AND attnum > 0 AND attrelid NOT IN (SELECT oid FROM pg_class WHERE ${USER_OBJECT} AND relpersistence = 't')`,
  'pg_index WHERE indexrelid >= 16384',
  'pg_inherits',
  // Whether a temporary table needs a new schema depends on the other sessions of the server.
  `pg_namespace WHERE ${USER_OBJECT} AND left(nspname, 3) <> 'pg_'`,
  ...['proc', 'trigger', 'rewrite', 'constraint', 'policy', 'attrdef', 'enum'].map(
    (name) => `pg_${name} WHERE ${USER_OBJECT}`,
  ),
]
  .map(sumTransactionIds)
  .join()

/** An expression that changes with any DDL, since that gives rows of the catalog a new transaction id. */
export const SCHEMA_VERSION = `concat_ws(' ', ${sumTransactionIds(RELATIONS)},${DEFINITION_VERSIONS})`

/** Like {@link SCHEMA_VERSION}, but unchanged by TRUNCATE, which many suites run before each test. */
export const STRUCTURE_VERSION = `concat_ws(' ',
  (SELECT md5(string_agg(concat_ws(' ', oid, relname, relnamespace), ',' ORDER BY oid)) FROM ${RELATIONS}),
  ${DEFINITION_VERSIONS})`

const COLUMNS = `SELECT json_build_object('name', attname,
    'comparison', CASE WHEN attgenerated <> '' OR NOT ${IS_EXACT('attcollation')} THEN NULL
      WHEN atttypid = ANY('{int2,int4,int8}'::regtype[]) THEN 'integer'
      WHEN atttypid = ANY('{text,varchar}'::regtype[]) THEN 'text' WHEN atttypid = 'uuid'::regtype THEN 'uuid' END,
    'default', CASE WHEN attidentity <> '' OR (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = c.oid AND adnum = attnum)
        ~ '^(nextval[(][^()]*[)]|([a-z_]+[.])?(gen_random_uuid|uuid_generate_v4|uuidv[47])[(][)])$' THEN 'fresh'
      WHEN atthasdef OR atttypid >= 16384 THEN 'other' ELSE 'null' END)
  FROM ${ATTRIBUTES} ORDER BY attnum`

const UNIQUE_KEYS = `SELECT json_build_object('columns', CASE WHEN isPlain THEN ${namesOf('indkey[0:indnkeyatts - 1]', 'c.oid')} ELSE '{}' END,
    'isComplete', isPlain AND indpred IS NULL AND indexprs IS NULL
      AND NOT EXISTS (SELECT FROM ${ATTRIBUTES} AND attnum = ANY(indkey) AND attgenerated <> ''))
  FROM pg_index, LATERAL (SELECT NOT indisexclusion AND NOT EXISTS (SELECT FROM pg_opclass WHERE oid = ANY(indclass) AND ${USER_OBJECT})
    AND NOT EXISTS (SELECT FROM pg_collation WHERE oid = ANY(indcollation) AND NOT collisdeterministic) AS isPlain) p
  WHERE indrelid = c.oid AND (indisunique OR indisexclusion) ORDER BY indexrelid`

const FOREIGN_KEYS = `SELECT json_build_object('columns', ${namesOf('conkey', 'conrelid')},
    'parent', confrelid::text, 'parentColumns', ${namesOf('confkey', 'confrelid')},
    'onDelete', CASE WHEN confdeltype = 'c' THEN 'delete' WHEN confdeltype IN ('n', 'd') THEN 'update' ELSE 'nothing' END,
    'onUpdate', CASE WHEN confupdtype IN ('c', 'n', 'd') THEN 'update' ELSE 'nothing' END)
  FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f' ORDER BY oid`

const RELATION = `json_build_object('id', c.oid::text, 'name', relname,
  'schema', (SELECT nspname FROM pg_namespace WHERE oid = relnamespace), 'kind', relkind,
  'query', CASE WHEN relkind IN ('v', 'm') THEN pg_get_viewdef(c.oid) END,
  'children', ARRAY(SELECT inhrelid::text FROM pg_inherits WHERE inhparent = c.oid ORDER BY inhrelid),
  'columns', ARRAY(${COLUMNS}), 'uniqueKeys', ARRAY(${UNIQUE_KEYS}), 'foreignKeys', ARRAY(${FOREIGN_KEYS}),
  'triggers', ARRAY(SELECT tgfoid::regproc || '()' FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgname <> '_petrel'
    UNION SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_class = c.oid AND ev_type <> '1' ORDER BY 1),
  'policies', ARRAY(SELECT concat_ws(';', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
    FROM pg_policy WHERE polrelid = c.oid ORDER BY oid),
  'expressions', ARRAY(SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = c.oid
    UNION SELECT pg_get_expr(conbin, conrelid) FROM pg_constraint WHERE conrelid = c.oid AND contype = 'c' ORDER BY 1))`

const STORED = `c.oid::text AS id, c.oid::regclass::text AS path, relkind = 'S' AS "isSequence",
  concat((SELECT nspname || '.' FROM pg_namespace WHERE oid = relnamespace AND nspname <> 'public'), relname) AS "fullName",
  EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') AS "isOfExtension",
  to_json(ARRAY(SELECT json_build_object('name', attname, 'typeId', atttypid::int8)
    FROM ${ATTRIBUTES} AND attgenerated = '' ORDER BY attnum)) AS columns`

/** The part of the catalog that suffices to copy the data. It returns {@link Stored} rows. */
export const STORED_QUERY = `SELECT ${STORED} FROM ${CLASSES} AND relkind IN ('r', 'S') ORDER BY c.oid`

/**
 * The types that have or contain a cast to JSON, which `json_agg` would call. Such a cast may round values or refuse
 * some, as that of PostGIS does. That of hstore does neither, and gives each key a path.
 */
const TYPES_WITH_JSON_CAST = `WITH RECURSIVE types(id) AS (
    SELECT castsource FROM pg_cast JOIN pg_type t ON t.oid = castsource
      WHERE casttarget = 'json'::regtype AND t.${USER_OBJECT} AND typname <> 'hstore'
    UNION SELECT t.oid FROM types, pg_type t WHERE t.${USER_OBJECT}
      AND (id IN (typelem, typbasetype) OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = typrelid AND atttypid = id)))
  SELECT id FROM types`

const JSON_COLUMNS = `SELECT string_agg(format('_r.%I%s', attname, suffix), ',' ORDER BY attnum)
  FROM (SELECT attname, attnum, CASE WHEN atttypid = ANY(ARRAY(${TYPES_WITH_JSON_CAST})) THEN '::text' END AS suffix FROM ${ATTRIBUTES}) listed
  HAVING count(suffix) > 0`

const TABLE = `(SELECT to_jsonb(stored) FROM (SELECT ${STORED}) stored) || jsonb_build_object('type', reltype::regtype::text,
  'key', ARRAY(SELECT attname FROM pg_index, ${ATTRIBUTES} AND indrelid = c.oid AND indisprimary
    AND attnum = ANY(indkey[0:indnkeyatts - 1]) ORDER BY attnum),
  'file', concat(c.oid, ' ', relfilenode),
  'isMaterializedView', relkind = 'm', 'jsonColumns', (${JSON_COLUMNS}),
  'shape', md5(concat((SELECT string_agg(concat(attname, ' ', atttypid, ' ', attmissingval), ',' ORDER BY attnum) FROM ${ATTRIBUTES}),
    (SELECT string_agg(enumlabel, ',' ORDER BY oid) FROM pg_enum),
    (SELECT string_agg(attname, ',' ORDER BY attrelid, attnum) FROM pg_attribute
      WHERE attrelid IN (SELECT oid FROM pg_class WHERE ${USER_OBJECT} AND relkind = 'c')))))`

/**
 * An IMMUTABLE function promises to use no table, whereas an aggregate has that mark whatever it calls. `unaccent` uses
 * no table either, but its dictionary makes it STABLE.
 */
const USES_NO_TABLE = "(provolatile = 'i' AND prokind = 'f') OR prosrc = 'unaccent_dict'"

const ROUTINE = `json_build_object('name', proname, 'isNative', lanname IN ('c', 'internal'), 'usesNoTable', ${USES_NO_TABLE},
  'body', CASE WHEN lanname IN ('sql', 'plpgsql') THEN coalesce(pg_get_function_sqlbody(p.oid), prosrc) END)`

/** It leaves out the trigger and the schema `_petrel`, which an external server has. */
export const catalogQuery = (
  version = SCHEMA_VERSION,
  isStored = "relkind = 'r'",
): string => `SELECT ${version} AS version,
  to_json(ARRAY(SELECT ${RELATION} FROM ${RELATIONS} ORDER BY c.oid)) AS relations,
  to_json(ARRAY(SELECT ${TABLE} FROM ${RELATIONS} AND (${isStored}) ORDER BY c.oid)) AS tables,
  to_json(ARRAY(SELECT ${ROUTINE} FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE p.${USER_OBJECT}
    AND pronamespace::regnamespace::text <> '_petrel' ORDER BY p.oid)) AS routines`

const RELATION_KINDS = { r: 'table', p: 'partitioned table', v: 'view', m: 'materialized view', f: 'foreign table' }

/** The only row that {@link catalogQuery} returns. */
export interface CatalogRow {
  readonly version: string
  readonly relations: readonly (Omit<Relation, 'table' | 'kind'> & { readonly kind: keyof typeof RELATION_KINDS })[]
  readonly tables: readonly Omit<Table, 'name'>[]
  readonly routines: readonly (Routine & { readonly isNative: boolean; readonly usesNoTable: boolean })[]
}

/** `prefix` goes before the names of tables. If the server `isObserved`, it reports what native code does. */
export function schemaOf(row: CatalogRow, prefix: string, isObserved: boolean): Schema {
  const tables = row.tables.map((table) => ({ ...table, name: prefix + table.path.replaceAll('"', '') }))
  const names = new Map(tables.map(({ id, name }) => [id, name]))
  const relations = row.relations.map(({ kind, query, ...relation }) => ({
    ...relation,
    table: names.get(relation.id) ?? null,
    kind: RELATION_KINDS[kind],
    query: names.has(relation.id) || kind === 'p' ? undefined : query,
  }))
  // A native routine has no body to read, so the catalog would assume that it writes to every table.
  const routines = row.routines.filter(({ isNative, usesNoTable }) => !isNative || !(isObserved || usesNoTable))
  return { version: row.version, catalog: new Catalog('postgres', relations, routines), tables }
}
