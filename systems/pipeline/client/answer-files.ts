import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { spreadsheetLine } from '../../../nodes/tables/csv.ts'
import type { AnswerLines } from '../../../nodes/pipeline/gateway/messages.ts'
import type { PipelineSystem } from '../pipeline-system.ts'
import { syncWayToNow } from '../../../runtime/disk/durable.ts'
import { makeFolder } from '../../../runtime/disk/make-folder.ts'
import { JoinGaps } from '../join-gaps.ts'

interface AnswerFile {
  readonly file: number
  readonly gaps: JoinGaps
  rows: number
  /** The first cell of the previous row. `inGroup` counts the consecutive rows that share it. */
  group: string | undefined
  inGroup: number
}

/** Writes query results to CSV files as their parts arrive. */
export class AnswerFiles {
  /** Warnings about the finished results. */
  warnings: readonly string[] = []
  private readonly folder: string
  private readonly system: Pick<PipelineSystem, 'answers' | 'ranked' | 'joinedColumns'>
  private readonly top: number
  private files = new Map<string, AnswerFile>()

  /** @param top the number of rows to write per group of a ranked result. The gateway sends all of them. */
  constructor(folder: string, system: Pick<PipelineSystem, 'answers' | 'ranked' | 'joinedColumns'>, top: number) {
    this.system = system
    this.folder = folder
    this.top = top
  }

  /** Clears the folder and creates a file with a header row for each result. */
  begin(answers = this.system.answers): void {
    this.close()
    rmSync(this.folder, { recursive: true, force: true })
    makeFolder(this.folder)
    for (const [name, columns] of Object.entries(answers)) {
      const file = openSync(join(this.folder, `${name}.csv`), 'w')
      writeFileSync(file, spreadsheetLine(columns))
      this.files.set(name, { file, gaps: new JoinGaps(this.system, name), rows: 0, group: undefined, inGroup: 0 })
    }
  }

  add(part: AnswerLines): void {
    for (const [name, answer] of this.files) {
      const rows = (part[name] ?? []).filter(
        (row) => !this.system.ranked?.includes(name) || this.isWithinTop(answer, row),
      )
      for (const row of rows) answer.gaps.observe(row)
      answer.rows += rows.length
      if (rows.length > 0) writeFileSync(answer.file, rows.map(spreadsheetLine).join(''))
    }
  }

  /** Makes the files and their names durable. Returns how many rows each has. */
  finish(): ReadonlyMap<string, number> {
    for (const [name, { file }] of this.files) {
      fsyncSync(file)
      syncWayToNow(join(this.folder, `${name}.csv`))
    }
    const rows = new Map([...this.files].map(([name, answer]) => [name, answer.rows]))
    this.warnings = [...this.files.values()].flatMap(({ gaps }) => gaps.warnings())
    this.close()
    return rows
  }

  close(): void {
    for (const { file } of this.files.values()) closeSync(file)
    this.files.clear()
  }

  private isWithinTop(answer: AnswerFile, [group]: readonly string[]): boolean {
    if (group !== answer.group) answer.inGroup = 0
    answer.group = group
    return ++answer.inGroup <= this.top
  }
}
