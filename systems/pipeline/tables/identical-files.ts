import { hash } from 'node:crypto'
import { UsageError } from '../../../sim/validation/usage-error.ts'

/** A cheap summary of a file's rows, which is equal for a copy in any order, encoding or number format. */
export class RowSummary {
  rows = 0
  private sumOfNumbers = 0

  add(row: object): void {
    this.rows++
    for (const field in row) {
      const value = (row as Record<string, unknown>)[field]
      if (typeof value === 'number') this.sumOfNumbers = (this.sumOfNumbers + (value | 0)) | 0
    }
  }

  get key(): string {
    return `${this.rows} ${this.sumOfNumbers}`
  }
}

/** Finds the files of a table that have the same rows. Only files with equal summaries are read again. */
export class IdenticalFiles {
  private readonly readRows: (path: string) => AsyncIterable<readonly object[]>
  private readonly pathsBySummary = new Map<string, readonly string[]>()
  private readonly digests = new Map<string, bigint>()

  constructor(readRows: (path: string) => AsyncIterable<readonly object[]>) {
    this.readRows = readRows
  }

  /**
   * @param group files of different groups are never compared
   * @throws UsageError if an earlier file has the same rows
   */
  async add(path: string, summary: RowSummary, group: string): Promise<void> {
    // Files that have only a header, such as those of empty months, are identical but harmless.
    if (summary.rows === 0) return
    const key = `${summary.key} ${group}`
    const similar = this.pathsBySummary.get(key) ?? []
    this.pathsBySummary.set(key, [...similar, path])
    for (const earlier of similar) {
      if ((await this.digestOf(earlier)) !== (await this.digestOf(path))) continue
      throw new UsageError(
        'identical-files',
        `${earlier} and ${path} have identical rows. Remove one if it is a copy, or pass --allow-identical-files to count both.`,
      )
    }
  }

  /** The sum of the rows' hashes, which does not depend on their order. */
  private async digestOf(path: string): Promise<bigint> {
    const known = this.digests.get(path)
    if (known !== undefined) return known
    let digest = 0n
    for await (const rows of this.readRows(path))
      for (const row of rows) digest += BigInt(`0x${hash('sha1', JSON.stringify(row))}`)
    this.digests.set(path, digest)
    return digest
  }
}
