import { unescape } from 'node:querystring'
import type Pg from 'pg'
import {
  argumentOf,
  arrayOf,
  COLUMN,
  type ColumnKind,
  dateTimeOf,
  type Driver,
  type QueryResult,
  UnsupportedColumn,
} from './driver.ts'

/** The OID of each built-in type that Prisma supports, and that of its array. */
// oxfmt-ignore
const TYPES: Readonly<Partial<Record<ColumnKind, readonly (readonly [scalar: number, array: number])[]>>> = {
  int32: [[21, 1005], [23, 1007]],
  int64: [[20, 1016], [26, 1028]],
  float: [[700, 1021]],
  double: [[701, 1022]],
  numeric: [[1700, 1231], [790, 791]],
  boolean: [[16, 1000]],
  character: [[18, 1002]],
  text: [[19, 1003], [25, 1009], [142, 143], [650, 651], [869, 1041], [1042, 1014], [1043, 1015], [1560, 1561], [1562, 1563]],
  date: [[1082, 1182]],
  time: [[1083, 1183], [1266, 1270]],
  dateTime: [[1114, 1115], [1184, 1185]],
  json: [[114, 199], [3802, 3807]],
  bytes: [[17, 1001]],
  uuid: [[2950, 2951]],
}
const VOID_OID = 2278
const TEXT_ARRAY_OID = 1009
/** Types from here on are defined by the user. Prisma reads enums and extension types as text. */
const FIRST_USER_OID = 16_384

const COLUMNS = new Map<number, { readonly kind: ColumnKind; readonly isArray: boolean }>()
for (const [kind, pairs] of Object.entries(TYPES))
  for (const [scalar, array] of pairs) {
    COLUMNS.set(scalar, { kind: kind as ColumnKind, isArray: false })
    COLUMNS.set(array, { kind: kind as ColumnKind, isArray: true })
  }

const PARSERS: Readonly<Partial<Record<ColumnKind, (text: string) => unknown>>> = {
  int32: Number,
  float: Number,
  double: Number,
  // An amount of money has a currency sign and separators.
  numeric: (text) => text.replaceAll(/[$,]/g, ''),
  boolean: (text) => text === 't',
  time: (text) => text.replace(/[+-][\d:]+$/, ''),
  dateTime: dateTimeOf,
  bytes: (text) => [...Buffer.from(text.slice('\\x'.length), 'hex')],
}
const AS_TEXT = { getTypeParser: () => (text: string) => text } as unknown as Pg.CustomTypesConfig

type Rows = Pg.QueryArrayResult<(string | null)[]>

export function postgresDriver(pg: typeof Pg): Driver {
  const schemaOf = (url: URL): string => url.searchParams.get('schema') ?? 'public'
  return {
    provider: 'postgres',
    defaultPort: 5432,
    schemaOf,
    async logIn(socket, url) {
      // pg connects the stream itself, and this one is connected already.
      const stream = Object.assign(socket, { connect: () => queueMicrotask(() => socket.emit('connect')) })
      const searchPath = `-c search_path=${pg.escapeIdentifier(schemaOf(url)).replaceAll(/[ \\]/g, '\\$&')}`
      const client = new pg.Client({
        stream: () => stream as never,
        user: unescape(url.username) || 'postgres',
        password: () => unescape(url.password),
        database: unescape(url.pathname.slice(1)) || 'postgres',
        options: `${searchPath} ${url.searchParams.get('options') ?? ''}`.trim(),
        ssl: false,
      })
      // Each query that a broken connection affects is rejected too.
      await client.on('error', () => {}).connect()
      return {
        async query({ sql, args, argTypes }) {
          const values = args.map((value, index) => argumentOf(value, argTypes?.[index]))
          // The native engine prepares every statement, so it rejects several in one text.
          const config = { text: sql, values, rowMode: 'array', types: AS_TEXT, queryMode: 'extended' } as const
          const result = await client.query(config)
          return resultOf(pg, result, await ownArrayTypesOf(client, result))
        },
      }
    },
    begin: (level) => ['BEGIN', ...(level === undefined ? [] : [`SET TRANSACTION ISOLATION LEVEL ${level}`])],
    serverErrorOf(error) {
      if (!(error instanceof pg.DatabaseError)) return undefined
      const { code, severity, message, detail, column, hint } = error
      return { code, severity, message, detail, column, hint }
    },
  }
}

/**
 * The arrays among the database's own types, such as those of an enum or of `citext`. Like the native engine, this asks
 * the catalog, but only if a value may be an array. It remembers nothing, so that a query always has the same steps.
 */
async function ownArrayTypesOf(client: Pg.Client, { fields, rows }: Rows): Promise<ReadonlySet<number>> {
  const oids = fields.flatMap(({ dataTypeID }, index) =>
    dataTypeID >= FIRST_USER_OID && rows.some((row) => row[index]?.endsWith('}')) ? dataTypeID : [],
  )
  if (oids.length === 0) return new Set()
  const arrays = await client.query<{ oid: number }>(
    "SELECT oid FROM pg_catalog.pg_type WHERE oid = ANY($1) AND typcategory = 'A'",
    [oids],
  )
  return new Set(arrays.rows.map(({ oid }) => oid))
}

function resultOf(pg: typeof Pg, { fields, rows, rowCount }: Rows, ownArrays: ReadonlySet<number>): QueryResult {
  const splitArray = pg.types.getTypeParser(TEXT_ARRAY_OID as never) as (text: string) => (string | null)[]
  const columns = fields.map(
    ({ dataTypeID }) => COLUMNS.get(dataTypeID) ?? { kind: 'text' as const, isArray: ownArrays.has(dataTypeID) },
  )
  const valueOf = (text: string | null, index: number): unknown => {
    const { kind, isArray } = columns[index]!
    const parse = (item: string | null): unknown => (item === null ? null : (PARSERS[kind] ?? String)(item))
    return isArray && text !== null ? splitArray(text).map(parse) : parse(text)
  }
  return {
    columnNames: fields.map(({ name }) => name),
    // A statement whose rows are not read may return any type, as `pg_advisory_lock` does.
    get columnTypes() {
      const oid = fields.map(({ dataTypeID }) => dataTypeID).find((one) => !COLUMNS.has(one) && one < FIRST_USER_OID)
      if (oid !== undefined) throw new UnsupportedColumn(oid === VOID_OID ? 'void' : `OID ${oid}`)
      return columns.map(({ kind, isArray }) => (isArray ? arrayOf(kind) : COLUMN[kind]))
    },
    rows: rows.map((row) => row.map(valueOf)),
    affectedRows: rowCount ?? 0,
  }
}
