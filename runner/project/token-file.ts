import { existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { readText } from '../../runtime/text/read-text.ts'

/** A replay token or a saved run. */
export interface Recorded {
  readonly token: string
  /** Only in a saved run: the content hash of each event, indexed by event number minus one. */
  readonly contents?: readonly number[]
}

/** A token, and for each event a hash of 8 hexadecimal digits, in one JSON document. */
export function savedRun({ token, contents = [] }: Recorded): string {
  const events = contents.map((hash) => (hash >>> 0).toString(16).padStart(8, '0'))
  return `${JSON.stringify({ schema: 1, token, events })}\n`
}

/**
 * Resolves a replay argument: a token, or a file with a token, a saved run or a report. `FILE:3` selects the third line
 * of a corpus.
 */
export function recordedFrom(given: string): Recorded {
  if (/^v\d+\./.test(given.trim())) return { token: given.trim() }
  if (isFile(given)) return recordedIn(given, readText(given).trim())
  const [, path = '', line = ''] = /^(.+):(\d+)$/.exec(given) ?? []
  if (isFile(path)) return recordedIn(given, readText(path).split('\n')[Number(line) - 1]?.trim() ?? '')
  throw new UsageError(
    'not-a-token',
    `"${given}" is neither a token nor a file. A token looks like v7.raft-kv.5eed1f.kQ4x...; copy the whole line that follows "petrel replay".`,
  )
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}

function recordedIn(path: string, text: string): Recorded {
  if (!text.startsWith('{')) return { token: tokenIn(path, text) }
  const { token, events } = parsed(path, text)
  if (typeof token !== 'string' || (events !== undefined && !Array.isArray(events))) throw notSaved(path)
  if (events === undefined) return { token }
  // Content hashes are signed 32-bit integers.
  return { token, contents: events.map((hash) => Number.parseInt(String(hash), 16) | 0) }
}

/** Matches a token, which is quoted if its scenario's name requires that in a shell. */
const TOKEN_IN_TEXT =
  /(?<=^|\s|PETREL_REPLAY=)(?:'(v\d+\.[^\n]+?\.[0-9a-f]+\.[\w-]+)'|v\d+\.[^\s']+\.[0-9a-f]+\.[\w-]+)/gm

/** Matches the file name that a report prints instead of a long token. */
const TOKEN_FILE_IN_TEXT = /(?<=(?:petrel replay |PETREL_REPLAY=)'?)[\w./\\-]+\.token\b/g

/** Looks for a token file next to the report, and then in the working folder. */
function tokenBeside(report: string, name: string): string {
  const path = [join(dirname(report), name), name].find(isFile)
  if (path !== undefined) return readText(path).trim()
  throw new UsageError(
    'not-a-token',
    `The replay token of ${report} is in ${name}, which is missing. Copy that file to the report's folder.`,
  )
}

/** Extracts the token from a report, which may repeat it or contain several. */
function tokenIn(path: string, text: string): string {
  if (/^v\d+\.(?:\S+|[^\n]+\.[0-9a-f]+\.[\w-]+)$/.test(text)) return text
  const found = text.matchAll(TOKEN_IN_TEXT)
  const [token, ...others] = new Set([
    ...Array.from(found, ([word, inQuotes]) => inQuotes?.replaceAll("'\\''", "'") ?? word),
    ...Array.from(text.matchAll(TOKEN_FILE_IN_TEXT), ([name]) => tokenBeside(path, name)),
  ])
  if (token === undefined) throw notSaved(path)
  if (others.length === 0) return token
  throw new UsageError(
    'not-a-token',
    `${path} contains ${others.length + 1} tokens. Pass the one you want on the command line.`,
  )
}

function parsed(path: string, text: string): { readonly token?: unknown; readonly events?: unknown } {
  try {
    return JSON.parse(text) as { readonly token?: unknown; readonly events?: unknown }
  } catch {
    throw notSaved(path)
  }
}

function notSaved(path: string): UsageError {
  return new UsageError(
    'not-a-token',
    `${path} contains neither a token nor a run saved with \`petrel replay TOKEN --save FILE\`.`,
  )
}
