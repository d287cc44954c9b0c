import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream, readdirSync, renameSync, rmSync, openSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { pidExists } from '../../runtime/host/data/lock-holder.ts'
import { pipeline } from 'node:stream/promises'
import { z } from 'zod'
import { MOST_TOKENS } from '../../nodes/dht/messages/member.ts'
import { syncWayToNow } from '../../runtime/disk/durable.ts'
import { removeAtExit } from '../../runtime/disk/remove-at-exit.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isIoError, pathExists } from '../../runtime/disk/io-error.ts'

/** A key and its value. In the DHT, a key can have several concurrent values. */
export type BackupEntry = readonly [key: string, ...values: string[]]

const FORMAT = 'petrel-backup'
const VERSION = 1
const MAX_HEADER_BYTES = 64 * 1024
const MAX_LINE_BYTES = 256 * 1024 * 1024
const NEWLINE = 10

const headerSchema = z.object({
  system: z.string(),
  startedAt: z.iso.datetime(),
  parameters: z.record(z.string(), z.unknown()),
  /** Virtual nodes per node of a ring. Backups of release 0.3.0 lack it. */
  tokens: z.int().min(1).max(MOST_TOKENS).optional(),
})
const entrySchema = z.tuple([z.string(), z.string()], z.string())
export type BackupHeader = z.infer<typeof headerSchema>
export type BackupSummary = BackupHeader & { readonly keys: number }

/** The lines of a backup: a header, one JSON array per key, and a trailer with the SHA-256 of the lines before it. */
export async function* backupLines(
  header: BackupHeader,
  entries: AsyncIterable<BackupEntry> | Iterable<BackupEntry>,
): AsyncGenerator<string> {
  const hash = createHash('sha256')
  const lineOf = (value: object): string => {
    const line = `${JSON.stringify(value)}\n`
    hash.update(line)
    return line
  }
  yield lineOf({ format: FORMAT, version: VERSION, ...header })
  for await (const entry of entries) yield lineOf(entry)
  yield `${JSON.stringify({ sha256: hash.digest('hex') })}\n`
}

export function writeBackup(
  file: string,
  header: BackupHeader,
  entries: AsyncIterable<BackupEntry> | Iterable<BackupEntry>,
): Promise<BackupSummary> {
  return storeBackup(file, header.system, backupLines(header, entries))
}

/** The file gets its name only after it has been synced, read back and verified. */
export async function storeBackup(
  file: string,
  system: string,
  content: AsyncIterable<string | Uint8Array>,
): Promise<BackupSummary> {
  if (pathExists(file)) throw new UsageError('bad-backup', `${file} already exists. Choose another name.`)
  const temporary = `${file}.${process.pid}.partial`
  const cancelRemoval = removeAtExit([temporary])
  try {
    removeAbandoned(file)
    await pipeline(content, createWriteStream(temporary, { fd: openSync(temporary, 'w', 0o600), flush: true }))
    const summary = await readBackup(temporary, system)
    renameSync(temporary, file)
    syncWayToNow(file)
    return summary
  } catch (error) {
    throw explained(error, `Cannot write ${file}`)
  } finally {
    if (pathExists(temporary)) rmSync(temporary)
    cancelRemoval()
  }
}

/** Removes the temporary files of earlier attempts whose process was killed. */
function removeAbandoned(file: string): void {
  const folder = dirname(file)
  for (const name of readdirSync(folder)) {
    const [, target, pid] = /^(.*)\.(\d+)\.partial$/s.exec(name) ?? []
    if (target === basename(file) && !pidExists(Number(pid))) rmSync(join(folder, name), { force: true })
  }
}

/** Throws unless the file is an intact backup of the system. Trust the entries only after this has returned. */
export async function readBackup(
  file: string,
  system: string,
  onEntry?: (entry: BackupEntry) => void,
): Promise<BackupSummary> {
  const hash = createHash('sha256')
  let header: BackupHeader | undefined
  let keys = 0
  let isVerified = false
  for await (const line of linesOf(file)) {
    if (isVerified) throw invalid(file, 'it continues after its checksum')
    const value = parseLine(line)
    const entry = entrySchema.safeParse(value).data
    if (header === undefined) header = parseHeader(file, value, system)
    else if (entry !== undefined) {
      keys++
      onEntry?.(entry)
    } else if (value?.['sha256'] === undefined) throw invalid(file, `line ${keys + 2} is damaged`)
    else if (value['sha256'] === hash.copy().digest('hex')) isVerified = true
    else throw invalid(file, 'its checksum does not match, so its content or line endings were changed')
    hash.update(line)
  }
  if (header === undefined || !isVerified) throw invalid(file, 'it is truncated')
  return { ...header, keys }
}

type Fields = Readonly<Record<string, unknown>> | null

function parseLine(line: Buffer): Fields {
  try {
    return JSON.parse(line.toString()) as Fields
  } catch {
    return null
  }
}

function parseHeader(file: string, value: Fields, system: string): BackupHeader {
  if (value?.['format'] !== FORMAT) throw invalid(file, 'it does not begin with a backup header in plain UTF-8')
  if (value['version'] !== VERSION) throw invalid(file, `this release reads only format ${VERSION}`)
  const header = headerSchema.safeParse(value).data
  if (header === undefined) throw invalid(file, 'its header is damaged')
  if (header.system !== system)
    throw invalid(file, `it is a backup of ${JSON.stringify(header.system)}, not of ${system}`)
  return header
}

/** Unlike `readline`, this limits the length of a line and keeps its exact bytes for the checksum. */
async function* linesOf(file: string): AsyncGenerator<Buffer> {
  let parts: Buffer[] = []
  let bytesLeft = MAX_HEADER_BYTES
  try {
    for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
      for (let start = 0, end = 0; start < chunk.length; start = end) {
        end = chunk.indexOf(NEWLINE, start) + 1 || chunk.length
        parts.push(chunk.subarray(start, end))
        bytesLeft -= end - start
        if (bytesLeft < 0) throw invalid(file, 'a line is too long')
        if (chunk[end - 1] !== NEWLINE) continue
        yield Buffer.concat(parts)
        parts = []
        bytesLeft = MAX_LINE_BYTES
      }
    }
  } catch (error) {
    throw explained(error, `Cannot read ${file}`)
  }
  if (parts.length > 0) yield Buffer.concat(parts)
}

function invalid(file: string, reason: string): UsageError {
  return new UsageError('bad-backup', `${file} is not a usable backup: ${reason}.`)
}

function explained(error: unknown, what: string): unknown {
  const { syscall, message } = error as NodeJS.ErrnoException
  if (syscall === undefined) return error
  const explanation = `${what} (${message}).`
  return new UsageError(isIoError(error) ? 'unavailable' : 'bad-backup', explanation)
}
