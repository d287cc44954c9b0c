import { relative, sep } from 'node:path'
import { type Entity, isRefused } from '../../../nodes/tables/entity.ts'
import { IdenticalFiles, RowSummary } from './identical-files.ts'
import { readTable, type TableHooks } from './read-table.ts'
import {
  addRefused,
  checkRejectedShare,
  MAX_REJECTED_PERCENT,
  preciseCause,
  type ReadCount,
  valueOf,
} from './rejected-rows.ts'
import type { Spelling } from './spelling.ts'
import { TimeZones } from './time-zones.ts'

/** What the user says about the input files. */
export interface Reading extends Spelling {
  /** The columns of kind `flag` that are set. */
  readonly flags?: ReadonlySet<string> | undefined
  readonly maxRejectedPercent?: number | undefined
  readonly allowsIdenticalFiles?: boolean | undefined
  /** The zone of local times: an IANA name, or `as-written`. */
  readonly timeZone?: string | undefined
}

/** What a pipeline knows about its tables. */
export interface InputRules {
  /** The columns that hold instants. Other columns of kind `time` hold calendar dates, which have no zone. */
  readonly instants?: readonly string[]
  /** The tables that two folders may have in common, as neighbouring cities share their weather. */
  readonly sharedByFolders?: readonly string[]
  /** Throws a UsageError if the meaning of a file is ambiguous. */
  readonly checkFile?: (file: InputFile) => void
}

export interface InputFile {
  readonly table: string
  readonly path: string
  /** The subfolder that contains it, in lower case, if the data set has one per city. */
  readonly folder: string
  readonly header: readonly string[]
  readonly flags: ReadonlySet<string>
}

/** The valid rows of a part of a file, and the cells that each was read from. */
export interface ValidRows<Row> {
  readonly rows: readonly Row[]
  readonly cells: readonly (readonly string[])[]
}

/** Reads the tables of one data set, and stops where the answers could otherwise be wrong. */
export class InputReader {
  /** Row counts by table. */
  readonly counts = new Map<string, ReadCount>()
  private readonly data: string
  private readonly reading: Reading
  private readonly rules: InputRules
  /** Each city has its own local time. */
  private readonly zonesByFolder = new Map<string, TimeZones>()

  /** @param data the input folder */
  constructor(data: string, reading: Reading = {}, rules: InputRules = {}) {
    this.data = data
    this.reading = reading
    this.rules = rules
  }

  /**
   * Reads, validates and counts the rows of a table's files, in batches.
   *
   * @throws UsageError if a file is unreadable or ambiguous, has too many invalid rows, or repeats another file
   */
  async *read<Row extends object>(entity: Entity<Row>, paths: readonly string[]): AsyncGenerator<ValidRows<Row>, void> {
    const { maxRejectedPercent = MAX_REJECTED_PERCENT, allowsIdenticalFiles = false } = this.reading
    const count: ReadCount = { rows: 0, refused: new Map() }
    this.counts.set(entity.name, count)
    const identical = new IdenticalFiles((path) => this.readWithoutFolder(entity, path))
    const isShared = this.rules.sharedByFolders?.includes(entity.name) === true
    for (const path of paths) {
      const folder = this.folderOf(entity, path)
      const ofFile: ReadCount = { rows: 0, refused: new Map() }
      const summary = new RowSummary()
      for await (const valid of this.readFile(entity, path, folder, ofFile)) {
        for (const row of valid.rows) summary.add(row)
        yield valid
      }
      checkRejectedShare(ofFile, maxRejectedPercent)
      if (!allowsIdenticalFiles) await identical.add(path, summary, isShared ? folder : '')
      count.rows += ofFile.rows
      for (const [cause, { count: rows, first }] of ofFile.refused) addRefused(count, cause, rows, () => first)
    }
  }

  /** @param folderCell the value of the columns of kind `folder` */
  private async *readFile<Row extends object>(
    entity: Entity<Row>,
    path: string,
    folderCell: string,
    count: ReadCount,
  ): AsyncGenerator<ValidRows<Row>, void> {
    const { number, time } = this.reading
    const key = entity.columns.findIndex(([name]) => name === entity.keyColumn)
    const hooks = { ...this.hooksFor(entity, path), folder: () => folderCell }
    for await (const batch of readTable(path, entity.columns, { number, time }, hooks)) {
      const valid = { rows: [] as Row[], cells: [] as (readonly string[])[] }
      for (const { line, cells: spelled } of batch) {
        const cells = key < 0 ? spelled : spelled.map((cell, index) => (index === key ? cell.normalize('NFC') : cell))
        const row = entity.read(cells)
        if (isRefused(row)) {
          const describePlace = (): string => `${path}, line ${line}${valueOf(entity, row, cells)}`
          addRefused(count, preciseCause(entity, row, cells), 1, describePlace)
        } else {
          valid.rows.push(row)
          valid.cells.push(cells)
        }
      }
      count.rows += valid.rows.length
      yield valid
    }
  }

  /** The rows of a file, in a form that is equal for a copy in another city's folder. */
  private async *readWithoutFolder(entity: Entity<object>, path: string): AsyncGenerator<readonly object[], void> {
    for await (const { rows } of this.readFile(entity, path, '', { rows: 0, refused: new Map() })) yield rows
  }

  private hooksFor(entity: Entity<object>, path: string): TableHooks {
    const { flags = new Set<string>(), timeZone } = this.reading
    const { instants = [], checkFile } = this.rules
    const folder = this.folderOf(entity, path)
    const zones = this.zonesByFolder.get(folder) ?? new TimeZones(timeZone)
    this.zonesByFolder.set(folder, zones)
    return {
      flag: (column) => (flags.has(column) ? 'yes' : ''),
      onHeader: (header) => checkFile?.({ table: entity.name, path, folder, header, flags }),
      instants: { columns: instants, zones },
    }
  }

  private folderOf({ columns }: Entity<object>, path: string): string {
    const hasFolders = columns.some(([, kind]) => kind === 'folder')
    return hasFolders ? relative(this.data, path).split(sep)[0]!.toLowerCase() : ''
  }
}
