/**
 * The rows that several journeys have are stored once, one on each line of a file. In a journey file, a table lists rows
 * and ranges of such lines, as in `["tables/towns-1a2b3c4d.jsonl:1-4999", { "id": 5000 }]`.
 */
import { createHash } from 'node:crypto'
import { dirname, resolve } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { type Journey, LIMITS, type Row } from './journey.ts'
import { mapValues, parseJson } from './leaves.ts'
import { readLimitedFile } from './limited-file.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export const TABLES_FOLDER = 'tables'
/** The names that a recording gives to the files in that folder. */
export const TABLE_FILE = /^[\w-]*-[\da-f]{12}\.jsonl$/
export const ROW_RANGE = /^(.+\.jsonl):([1-9]\d*)-([1-9]\d*)$/
const DIGEST_LENGTH = 12
const MAX_NAME_LENGTH = 50
/** A table with less in common than a screen of text is easier to review where it is used. */
const MIN_SHARED_BYTES = 1000

export type StoredTable = readonly (Row | string)[]

/** A journey as its file has it. */
export interface StoredJourney extends Omit<Journey, 'fixtures'> {
  readonly fixtures?:
    | Readonly<Record<string, { readonly tables: Readonly<Record<string, StoredTable>> } | undefined>>
    | undefined
}

interface SharedFile {
  readonly path: string
  readonly text: string
  /** The number of each row's line, by its text. */
  readonly lines: ReadonlyMap<string, number>
}

const rowTexts = new WeakMap<Row, string>()

function textOf(row: Row): string {
  if (!rowTexts.has(row)) rowTexts.set(row, JSON.stringify(row))
  return rowTexts.get(row)!
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, DIGEST_LENGTH)
}

/** Whether a file of rows still has the text after which it was named. Git may have converted its line endings. */
export function isTableAsRecorded(name: string, text: string): boolean {
  return name.endsWith(`-${digestOf(text.replaceAll('\r\n', '\n'))}.jsonl`)
}

/** `versions` has the table as each journey has it. */
function sharedFileOf(table: string, versions: readonly (readonly Row[])[]): SharedFile | undefined {
  const uses = new Map<string, number>()
  for (const rows of versions) for (const row of rows) uses.set(textOf(row), (uses.get(textOf(row)) ?? 0) + 1)
  const shared = [...uses].flatMap(([text, count]) => (count > 1 ? text : []))
  const text = `${shared.join('\n')}\n`
  if (text.length < MIN_SHARED_BYTES || Buffer.byteLength(text) > LIMITS.tableFileBytes) return undefined
  const name = table.replaceAll(/\W+/g, '-').slice(0, MAX_NAME_LENGTH)
  return {
    path: `${TABLES_FOLDER}/${name}-${digestOf(text)}.jsonl`,
    text,
    lines: new Map(shared.map((row, at) => [row, at + 1])),
  }
}

function withRanges(rows: readonly Row[], { path, lines }: SharedFile): StoredTable {
  const items: (Row | string)[] = []
  for (let at = 0; at < rows.length; at++) {
    const first = lines.get(textOf(rows[at]!))
    if (first === undefined) {
      items.push(rows[at]!)
      continue
    }
    let last = first
    for (; at + 1 < rows.length && lines.get(textOf(rows[at + 1]!)) === last + 1; at++) last++
    items.push(`${path}:${first}-${last}`)
  }
  return items
}

/** `files` has the text of each file of rows, by its path from the folder of the journeys. */
export function shareTables(journeys: readonly Journey[]): { stored: StoredJourney[]; files: Map<string, string> } {
  const files = new Map<string, SharedFile | undefined>()
  const store = (rows: readonly Row[], table: string): StoredTable => {
    if (!files.has(table)) {
      const fixtures = journeys.flatMap((journey) => Object.values(journey.fixtures ?? {}))
      const versions = fixtures.flatMap(({ tables }) => (Object.hasOwn(tables, table) ? [tables[table]!] : []))
      files.set(table, sharedFileOf(table, versions))
    }
    const file = files.get(table)
    return file === undefined ? rows : withRanges(rows, file)
  }
  const stored = journeys.map((journey) => ({
    ...journey,
    fixtures:
      journey.fixtures &&
      mapValues(journey.fixtures, (fixture) => ({ ...fixture, tables: mapValues(fixture.tables, store) })),
  }))
  const used = [...files.values()].filter((file) => file !== undefined)
  return { stored, files: new Map(used.map(({ path, text }) => [path, text])) }
}

/** Reads each file of rows once, so that the journeys share their rows in memory too. */
export class TableReader {
  private readonly files = new Map<string, readonly Row[]>()

  get paths(): string[] {
    return [...this.files.keys()]
  }

  /** `journeyPath` is the file that has the table. */
  rowsOf(table: StoredTable, journeyPath: string): Row[] {
    const rows: Row[] = []
    for (const item of table) {
      for (const row of typeof item === 'string' ? this.rangeOf(item, journeyPath) : [item]) rows.push(row)
      if (rows.length > LIMITS.rowsPerFixture) break
    }
    return rows
  }

  private rangeOf(range: string, journeyPath: string): readonly Row[] {
    const [, file, first, last] = ROW_RANGE.exec(range)!
    const path = resolve(dirname(journeyPath), file!)
    if (!this.files.has(path)) this.files.set(path, readRows(path, journeyPath))
    const rows = this.files.get(path)!
    if (Number(first) > Number(last) || Number(last) > rows.length)
      throw new UsageError(
        'bad-journey',
        `${journeyPath} refers to ${range}, but that file has lines 1 to ${rows.length}.`,
      )
    return rows.slice(Number(first) - 1, Number(last))
  }
}

function readRows(path: string, journeyPath: string): Row[] {
  let text: string
  try {
    text = readLimitedFile(path, LIMITS.tableFileBytes)
  } catch (error) {
    if (!(error instanceof UsageError) || error.code !== 'no-such-file') throw error
    throw new UsageError(
      'missing-rows',
      `${journeyPath} has rows in ${path}, which is missing. Commit the folder "${TABLES_FOLDER}" with the journeys, or record again.`,
    )
  }
  return text
    .trimEnd()
    .split('\n')
    .map((line, index) => {
      const row = parseJson(line)
      if (isRecord(row)) return row
      throw new UsageError('bad-journey', `Line ${index + 1} of ${path} is not a JSON object.`)
    })
}
