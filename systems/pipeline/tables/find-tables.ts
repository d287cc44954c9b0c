import { readdirSync, statSync, type Dirent, realpathSync, accessSync, constants } from 'node:fs'
import { join, basename } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Entity } from '../../../nodes/tables/entity.ts'
import { isIoError } from '../../../runtime/disk/io-error.ts'

export interface FoundTables {
  /** The sorted file paths of each table. */
  readonly files: ReadonlyMap<string, readonly string[]>
  /** Files that look like tables but are skipped, at any depth. */
  readonly others: readonly string[]
}

const TABLE = /\.(?:csv|tsv|txt)(?:\.gz)?$/i
const DATA_FILE = /\.(?:csv|tsv|txt)\b|\.(?:tab|psv|dat|jsonl?|ndjson|xlsb|t?gz|bz2|xz|zst|7z|rar|tar)$/i
const SPREADSHEET = /\.(?:xlsx?|xlsm|ods|numbers|parquet|zip)$/i

/**
 * Finds each table's files: those in a folder named after it, such as `users/2024.csv`, and those with its name in
 * theirs, such as `users_202401.csv`. Hidden files are ignored.
 */
export function findTables(folder: string, entities: readonly string[]): FoundTables {
  const files = new Map<string, string[]>(entities.map((name) => [name, []]))

  for (const entry of entriesOf(folder)) {
    const path = join(folder, entry.name)
    const entity = entityOf(entry.name, entities, path)
    if (entity !== undefined) files.get(entity)!.push(...tables(filesAt(path)))
  }
  for (const paths of files.values()) refuseTwoForms(paths)
  return { files, others: skippedIn(folder, files) }
}

function skippedIn(folder: string, files: FoundTables['files']): readonly string[] {
  const read = new Set([...files.values()].flat())
  return filesAt(folder, isSearchable).filter(
    (path) => !read.has(path) && [DATA_FILE, SPREADSHEET].some((kind) => kind.test(basename(path))),
  )
}

/** Like `findTables`, but throws if a table has no file. */
function findAllTables(folder: string, entities: readonly string[]): FoundTables {
  const found = findTables(folder, entities)
  const missing = entities.filter((name) => found.files.get(name)!.length === 0)
  if (missing.length === 0) return found
  const example = `${missing[0]}.csv, or a folder ${missing[0]} with CSV files`
  throw new UsageError('no-table', `${folder} has no ${missing.join(' and no ')}. Add ${example}.`)
}

/** Finds the files of a data set that has a complete set of tables in each subfolder, such as one per city. */
function findTablesInFolders(data: string, entities: readonly string[]): FoundTables {
  const entries = entriesOf(data).map(({ name }) => join(data, name))
  const folders = entries.filter((path) => isFolder(path) && hasTables(findTables(path, entities)))
  const found = folders.map((folder) => findAllTables(folder, entities))
  if (found.length === 0)
    throw new UsageError(
      'no-table',
      `${data} has no subfolder with input tables. Create one per city, containing ${entities.join(', ')}.`,
    )
  const files = new Map(entities.map((name) => [name, found.flatMap((one) => one.files.get(name)!)]))
  return { files, others: skippedIn(data, files) }
}

function hasTables({ files }: FoundTables): boolean {
  return [...files.values()].some((paths) => paths.length > 0)
}

/** The files of all tables of a pipeline. */
export function findSources(data: string, sources: readonly Entity<object>[]): FoundTables {
  const hasFolders = sources.some(({ columns }) => columns.some(([, kind]) => kind === 'folder'))
  return (hasFolders ? findTablesInFolders : findAllTables)(
    data,
    sources.map(({ name }) => name),
  )
}

function entriesOf(folder: string): readonly Dirent[] {
  const stats = statSync(folder, { throwIfNoEntry: false })
  if (stats === undefined)
    throw new UsageError('no-folder', `There is no folder ${folder}. Check the path passed to --data.`)
  if (!stats.isDirectory()) throw new UsageError('no-folder', `${folder} is a file. Pass the folder that contains it.`)
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !/^[.~]/.test(name))
  return entries.sort(({ name: one }, { name: other }) => (one < other ? -1 : 1))
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}

/** The file itself, or all files below the folder. `parents` guards against symbolic links that form a cycle. */
function filesAt(
  path: string,
  enters: (folder: string) => boolean = () => true,
  parents: readonly string[] = [],
): readonly string[] {
  if (!isFolder(path)) return [path]
  const real = realpathSync(path)
  if (parents.includes(real) || !enters(path)) return []
  return entriesOf(path).flatMap(({ name }) => filesAt(join(path, name), enters, [...parents, real]))
}

/** Whether a folder can be listed. An unreadable one, such as `lost+found`, must not fail the search. */
function isSearchable(folder: string): boolean {
  try {
    accessSync(folder, constants.R_OK | constants.X_OK)
    return basename(folder) !== 'node_modules'
  } catch (error) {
    // Skipping it would leave a part of a table out of the results.
    if (isIoError(error)) throw error
    return false
  }
}

/** Keeps the text tables. Throws for a spreadsheet or archive, which the user would expect to be read. */
function tables(paths: readonly string[]): readonly string[] {
  const spreadsheet = paths.find((path) => SPREADSHEET.test(path))
  if (spreadsheet !== undefined) throw new UsageError('no-table', `${spreadsheet} is not a CSV file. Export it as CSV.`)
  return paths.filter((path) => TABLE.test(path))
}

/**
 * Finds the table whose name appears as whole words in the file name: `Menu Items (2).csv`, `transactions202401.csv`.
 */
function entityOf(file: string, entities: readonly string[], path: string): string | undefined {
  const named = entities.filter((entity) =>
    new RegExp(`(?<![a-z])${entity.replaceAll('_', '[^a-z0-9]?')}(?![a-z])`, 'i').test(file),
  )
  if (named.length > 1)
    throw new UsageError(
      'two-entities',
      `${path} matches the tables ${named.join(' and ')}. Rename it to match only one.`,
    )
  return named[0]
}

function refuseTwoForms(paths: readonly string[]): void {
  const known = new Set(paths)
  const twice = paths.find((path) => known.has(`${path}.gz`))
  if (twice !== undefined)
    throw new UsageError('two-forms', `${twice} and ${twice}.gz would both be counted. Remove one of them.`)
}
