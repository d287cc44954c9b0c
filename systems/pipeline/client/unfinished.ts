import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { z } from 'zod'
import type { Millis } from '../../../sim/machine/machine.ts'
import { writeJson } from '../../cluster/setup/write-json.ts'
import { syncWayToNow } from '../../../runtime/disk/durable.ts'
import { makeFolder } from '../../../runtime/disk/make-folder.ts'
import { processIn } from '../../../runtime/host/data/data-lock.ts'
import { isIoError, pathExists } from '../../../runtime/disk/io-error.ts'

/** The local files of a session whose results are not complete yet. */
export interface Unfinished {
  readonly session: string
  /** The final results folder. It appears once all results are written. */
  readonly folder: string
  /** The temporary results folder. */
  readonly answers: string
  /** The uploader's data directory, which survives a crash. */
  readonly working: string
  /** Fixed when the session starts, because a resumed upload must produce the same batches. */
  readonly rowsPerBatch: number
  readonly isResumed: boolean
}

const UNFINISHED = /^session_([0-9a-f-]{36})\.unfinished$/
const DESCRIPTION = 'upload.json'
const ROWS_PER_BATCH = 1_000
/** After this long the gateway has expired the session, so its local files are deleted. */
const ABANDONED_AFTER_MS: Millis = 24 * 3_600_000

const schema = z.strictObject({ data: z.string(), rowsPerBatch: z.int().min(1).max(1_000_000) })
type Description = z.infer<typeof schema>

/** Finds an unfinished session for the input folder, or creates a new one. */
export function openUnfinished(results: string, data: string): Unfinished {
  const own = resolve(data)
  for (const name of readdirSync(results)) {
    const session = UNFINISHED.exec(name)?.[1]
    if (session === undefined) continue
    const directory = join(results, name)
    const description = descriptionIn(directory)
    if (processIn(workingIn(directory)) !== undefined) continue
    const paths = pathsOf(results, session)
    // A client can crash after it has published its results, and before it has removed these files.
    const isPublished = pathExists(paths.folder)
    if (!isPublished && description?.data === own) return { ...paths, ...description, isResumed: true }
    if (isPublished || Date.now() - statSync(directory).mtimeMs > ABANDONED_AFTER_MS) giveUp(paths)
  }
  const session = randomUUID()
  const description = { data: own, rowsPerBatch: ROWS_PER_BATCH }
  // Create the folder atomically with its description, so that a killed client leaves no session that cannot be
  // resumed.
  const staging = join(results, `.session_${session}`)
  makeFolder(staging)
  writeJson(join(staging, DESCRIPTION), description)
  renameSync(staging, unfinishedIn(results, session))
  return { ...pathsOf(results, session), ...description, isResumed: false }
}

/** Atomically moves the complete results to their final folder. */
export function publish({ answers, folder }: Unfinished): void {
  renameSync(answers, folder)
  syncWayToNow(folder)
}

/** Deletes the session's working files, so that it cannot be resumed. */
export function giveUp({ working }: Pick<Unfinished, 'working'>): void {
  const directory = join(working, '..')
  const description = join(directory, DESCRIPTION)
  // The description goes first. A session that was resumed without its journal would not notice changed input.
  rmSync(description, { force: true })
  syncWayToNow(description)
  rmSync(directory, { recursive: true, force: true })
}

function pathsOf(results: string, session: string): Pick<Unfinished, 'session' | 'folder' | 'answers' | 'working'> {
  const directory = unfinishedIn(results, session)
  const folder = join(results, `session_${session}`)
  return { session, folder, answers: join(directory, 'answers'), working: workingIn(directory) }
}

function unfinishedIn(results: string, session: string): string {
  return join(results, `session_${session}.unfinished`)
}

function workingIn(directory: string): string {
  return join(directory, 'client')
}

function descriptionIn(directory: string): Description | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(join(directory, DESCRIPTION), 'utf8')))
  } catch (error) {
    if (isIoError(error)) throw error
    return undefined
  }
}
