import { appendFile, mkdir, open, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Log } from '../../../runtime/log/log.ts'
import { unlessMissing } from '../files/reading.ts'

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
/** Entries wait in memory while the disk fails. Those beyond this number go to the node's own log. */
const MAX_PENDING_ENTRIES = 10_000
const RETRY_MS = 5_000

/** Writes JSON lines to one file per UTC day, readable only by the owner. */
export class AuditLog {
  private readonly folder: string
  private readonly retentionDays: number
  private readonly log: Log
  private readonly now: () => number
  private today = ''
  /** Chains the writes to keep entries in order. */
  private writing = Promise.resolve()
  private readonly pending: { readonly day: string; readonly line: string }[] = []
  private retry: NodeJS.Timeout | undefined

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
    if (this.pending.length < MAX_PENDING_ENTRIES) this.pending.push({ day: timestamp.slice(0, 10), line })
    else this.log.error({ entry }, "the audit log can't be written, and too many entries wait for it")
    if (this.retry === undefined) this.flush()
  }

  /** Resolves once all entries are written, or a last attempt has failed. */
  async close(): Promise<void> {
    this.flush()
    await this.writing
    clearTimeout(this.retry)
  }

  private flush(): void {
    clearTimeout(this.retry)
    this.retry = undefined
    this.writing = this.writing.then(() => this.writePending())
  }

  private async writePending(): Promise<void> {
    try {
      for (let [next] = this.pending; next !== undefined; [next] = this.pending) {
        await this.append(next.day, next.line)
        this.pending.shift()
      }
    } catch (error) {
      // The next attempt checks for a line that this one has left unfinished.
      this.today = ''
      this.log.error({}, `the audit log can't be written, and will be retried: ${(error as Error).message}`)
      this.retry ??= setTimeout(() => this.flush(), RETRY_MS).unref()
    }
  }

  private async append(day: string, line: string): Promise<void> {
    const file = join(this.folder, `${day}.jsonl`)
    if (day !== this.today) {
      await mkdir(this.folder, { recursive: true, mode: 0o700 })
      await this.forgetBefore(Date.parse(day) - this.retentionDays * DAY_MS)
      // A power loss or a full disk can cut a line short, and it must not swallow the next one.
      if (await endsWithinLine(file)) await appendFile(file, '\n')
      this.today = day
    }
    await appendFile(file, line, { mode: 0o600 })
  }

  private async forgetBefore(firstMs: number): Promise<void> {
    const files = await readdir(this.folder)
    const old = files.filter((file) => Date.parse(FILE.exec(file)?.[1] ?? '') < firstMs)
    await Promise.all(old.map((file) => rm(join(this.folder, file), { force: true })))
  }
}

async function endsWithinLine(path: string): Promise<boolean> {
  const file = await unlessMissing(open(path))
  if (file === undefined) return false
  try {
    const { size } = await file.stat()
    if (size === 0) return false
    const { buffer } = await file.read(Buffer.alloc(1), 0, 1, size - 1)
    return buffer.toString() !== '\n'
  } finally {
    await file.close()
  }
}
