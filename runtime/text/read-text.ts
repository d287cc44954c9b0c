import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { decodeInput } from '../../sim/encoding/text.ts'

/** The size limit for files that are read whole: tokens, saved runs, corpora, shards and measurements. */
export const MOST_FILE_BYTES = 256 * 1024 * 1024
/** The size limit for configuration files. */
export const MOST_CONFIGURATION_BYTES = 1024 * 1024
/** The maximum nesting depth of JSON. */
export const MOST_NESTING = 1_000

/** Most files are far smaller, and large buffers make V8 collect garbage sooner. */
const CHUNK_BYTES = 16 * 1024

/** Reads a whole file or pipe as text. Throws a UsageError if it exceeds the limit or is not UTF-8. */
export function readText(path: string, mostBytes = MOST_FILE_BYTES): string {
  refuseLonger(path, mostBytes)
  const file = openSync(path, 'r')
  try {
    const chunks: Buffer[] = []
    let length = 0
    for (;;) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
      const count = readSync(file, chunk)
      if (count === 0) return decodeInput(Buffer.concat(chunks, length), path)
      length += count
      if (length > mostBytes) throw tooLong(path, mostBytes)
      chunks.push(chunk.subarray(0, count))
    }
  } finally {
    closeSync(file)
  }
}

/** Checks the file's size before reading it, and throws a UsageError if it exceeds the limit. */
export function refuseLonger(path: string, mostBytes: number): void {
  if (statSync(path).size > mostBytes) throw tooLong(path, mostBytes)
}

function tooLong(path: string, mostBytes: number): UsageError {
  return new UsageError(
    'too-long',
    `${path} is longer than ${Math.ceil(mostBytes / 1024 / 1024)} MiB, the limit for this kind of file.`,
  )
}

/** Whether JSON is nested more deeply than Petrel ever writes. Traversing it could overflow the stack. */
export function isNestedTooDeep(json: string): boolean {
  let depth = 0
  for (const [mark] of json.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{}]/g)) {
    if (mark === '[' || mark === '{') depth++
    else if (mark === ']' || mark === '}') depth--
    if (depth > MOST_NESTING) return true
  }
  return false
}
