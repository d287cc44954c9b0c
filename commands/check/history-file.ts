import { statSync } from 'node:fs'
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'
import { resourceLimits } from 'node:worker_threads'
import { FormatError } from '../../checks/formats/lines.ts'
import { detectFormat, HISTORY_FORMATS, historyParser, type HistoryFormat } from '../../checks/formats/parse.ts'
import type { HistoryParser, Recording } from '../../checks/formats/recording.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { TextFault } from '../../runtime/text/fault.ts'
import { fileBytes, STANDARD_INPUT as FROM_INPUT } from '../../runtime/text/file-bytes.ts'
import { ChunkDecoder } from '../../runtime/text/chunk-decoder.ts'

/** A parsed history and its source. */
export interface HistoryFile {
  /** The display name: the path, or `standard input`. */
  readonly name: string
  readonly format: HistoryFormat
  readonly recording: Recording
}

export const STANDARD_INPUT = '-'
const MAX_HEAP_FRACTION = 0.5
const MEBIBYTE = 1 << 20
/** The length of the prefix used to detect the format. */
const BEGINNING_CHARACTERS = 4096

/**
 * Streams a history file, so that memory use depends only on the number of operations. Gzip input is decompressed.
 *
 * @throws UsageError with the file name and, if known, the line.
 */
export async function readHistoryFile(path: string, format: HistoryFormat | undefined): Promise<HistoryFile> {
  const name = path === STANDARD_INPUT ? 'standard input' : path
  if (path !== STANDARD_INPUT) requireFile(path)
  const reading = new Reading(name, format)
  try {
    for await (const chunk of fileBytes(path === STANDARD_INPUT ? FROM_INPUT : path)) reading.push(chunk)
    return reading.end()
  } catch (error) {
    throw asUsageError(name, error)
  }
}

function requireFile(path: string): void {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) throw new UsageError('no-history', `There is no file ${path}.`)
  if (stats.isDirectory()) {
    throw new UsageError('no-history', `${path} is a directory. Pass the files in it, such as ${path}/history.edn.`)
  }
}

/** The error code for a file without client operations, which is skipped if there are other files. */
export const NOTHING_TO_JUDGE = 'empty-history'

class Reading {
  private readonly name: string
  private readonly text = new ChunkDecoder('utf-8')
  private format: HistoryFormat | undefined
  private parser: HistoryParser | undefined
  /** The first characters, until there are enough of them to guess the format. */
  private beginning = ''

  constructor(name: string, format: HistoryFormat | undefined) {
    this.name = name
    this.format = format
    if (format !== undefined) this.parser = historyParser(format)
  }

  push(chunk: Buffer): void {
    this.take(this.text.push(chunk))
    refuseTooMany(this.text.linesRead)
  }

  end(): HistoryFile {
    this.take(this.text.end())
    if (this.parser === undefined) this.begin()
    const recording = this.parser!.end()
    if (recording.operations.length === 0) {
      throw new UsageError(NOTHING_TO_JUDGE, `${this.name} contains no client operations to check.`)
    }
    return { name: this.name, format: this.format!, recording }
  }

  private take(text: string): void {
    if (this.parser !== undefined) {
      this.parser.push(text)
      return
    }
    this.beginning += text
    if (this.beginning.length >= BEGINNING_CHARACTERS) this.begin()
  }

  private begin(): void {
    const { beginning, name } = this
    this.format = detectFormat(beginning)
    if (this.format === undefined) {
      if (beginning.trim() === '')
        throw new UsageError(NOTHING_TO_JUDGE, `${name} is empty: there is nothing to check.`)
      throw new UsageError(
        'unknown-format',
        `${name}, line 1: cannot detect the format. Set --format to one of ${HISTORY_FORMATS.join(', ')}.`,
      )
    }
    this.parser = historyParser(this.format)
    this.parser.push(beginning)
    this.beginning = ''
  }
}

/**
 * Throws before memory runs out: checking needs about as much again as the operations. Only the old generation is
 * measured, because that is what fills up. V8's heap limit also includes the young generation, which can be as large.
 */
function refuseTooMany(linesRead: number): void {
  const limitBytes = getHeapStatistics().heap_size_limit - (resourceLimits.maxYoungGenerationSizeMb ?? 0) * MEBIBYTE
  if (oldGenerationBytes() < limitBytes * MAX_HEAP_FRACTION) return
  const limitMebibytes = Math.round(limitBytes / MEBIBYTE)
  throw new FormatError(
    linesRead,
    `the history is too large to check within Node's heap limit of ${limitMebibytes} MiB. Raise the limit with NODE_OPTIONS=--max-old-space-size=${2 * limitMebibytes}, or split the file`,
  )
}

function oldGenerationBytes(): number {
  let usedBytes = 0
  for (const space of getHeapSpaceStatistics()) {
    if (!space.space_name.startsWith('new_')) usedBytes += space.space_used_size
  }
  return usedBytes
}

function asUsageError(name: string, error: unknown): unknown {
  if (error instanceof TextFault) return new UsageError('bad-history', `${name}, line ${error.line}: ${error.message}.`)
  if (error instanceof FormatError) {
    const fullStop = error.message.endsWith('?') ? '' : '.'
    return new UsageError('bad-history', `${name}, ${error.message}${fullStop}`)
  }
  const { code, message } = error as NodeJS.ErrnoException
  if (code?.startsWith('Z_')) return new UsageError('bad-history', `Cannot decompress ${name} with gzip: ${message}.`)
  if (code !== undefined && /^E[A-Z]+$/.test(code))
    return new UsageError('no-history', `${name} can't be read: ${message}.`)
  return error
}
