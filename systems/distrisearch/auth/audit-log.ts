import { appendFile, mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Log } from '../../../runtime/log/log.ts'

/** One audited request. */
export interface AuditEntry {
  readonly user_id: string
  readonly action: string
  readonly resource: string
  readonly ip_address: string
  readonly result: string
}

const DAY_MS = 86_400_000
const FILE = /^(\d{4}-\d\d-\d\d)\.jsonl$/
/** Fields are truncated, because clients control their length. */
const MAX_FIELD_LENGTH = 1_024

/** Writes JSON lines to one file per UTC day, readable only by the owner. */
export class AuditLog {
  private readonly folder: string
  private readonly retentionDays: number
  private readonly log: Log
  private readonly now: () => number
  private today = ''
  /** Chains the writes to keep entries in order. */
  private writing = Promise.resolve()

  constructor(folder: string, retentionDays: number, log: Log, now: () => number = Date.now) {
    this.folder = folder
    this.retentionDays = retentionDays
    this.log = log
    this.now = now
  }

  write(entry: AuditEntry): void {
    const timestamp = new Date(this.now()).toISOString()
    const short = Object.entries(entry).map(([name, text]: [string, string]) => [name, text.slice(0, MAX_FIELD_LENGTH)])
    const line = `${JSON.stringify({ timestamp, ...Object.fromEntries(short) })}\n`
    this.writing = this.writing
      .then(() => this.append(timestamp.slice(0, 10), line))
      .catch((error: unknown) => this.log.error({}, `the audit log can't be written: ${(error as Error).message}`))
  }

  /** Resolves once all entries are written. */
  async close(): Promise<void> {
    await this.writing
  }

  private async append(day: string, line: string): Promise<void> {
    if (day !== this.today) {
      await mkdir(this.folder, { recursive: true, mode: 0o700 })
      await this.forgetBefore(Date.parse(day) - this.retentionDays * DAY_MS)
      this.today = day
    }
    await appendFile(join(this.folder, `${day}.jsonl`), line, { mode: 0o600 })
  }

  private async forgetBefore(firstMs: number): Promise<void> {
    const files = await readdir(this.folder)
    const old = files.filter((file) => Date.parse(FILE.exec(file)?.[1] ?? '') < firstMs)
    await Promise.all(old.map((file) => rm(join(this.folder, file), { force: true })))
  }
}
