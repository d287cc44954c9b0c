/** Writes a recording's journeys, and leaves the files alone whose journeys are the same as before or have been edited. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isAsRecorded, withChecksum } from '../../service-checks/journeys/format/checksum.ts'
import { type Journey, LIMITS } from '../../service-checks/journeys/format/journey.ts'
import { readLimitedFile } from '../../service-checks/journeys/format/limited-file.ts'
import { parseJourney } from '../../service-checks/journeys/format/read.ts'
import {
  isTableAsRecorded,
  shareTables,
  TABLE_FILE,
  TableReader,
  TABLES_FOLDER,
} from '../../service-checks/journeys/format/shared-tables.ts'
import { journeyText } from '../../service-checks/journeys/format/write.ts'
import { fileStemOf, identityOf } from '../../service-checks/journeys/import/identity.ts'
import { decodeDocument } from '../../sim/encoding/text.ts'

export interface Saved {
  readonly written: number
  readonly unchanged: number
  readonly removed: number
  /** The earlier journeys that an incomplete recording did not repeat. */
  readonly kept: number
  /** The files that the recording did not repeat, and that may have been edited. */
  readonly edited: readonly string[]
  /** Why each of the journeys that exceed a limit was left out. */
  readonly rejected: readonly string[]
}

/** `isComplete`: the journeys that this recording no longer has can be removed. */
export function saveJourneys(
  folder: string,
  recording: string,
  journeys: readonly Journey[],
  isComplete: boolean,
): Saved {
  mkdirSync(folder, { recursive: true })
  const existing = readdirSync(folder).filter((name) => name.endsWith('.json'))
  const earlier = identitiesOf(folder, existing, recording)
  const { stored, files } = shareTables(journeys)
  if (files.size > 0) mkdirSync(join(folder, TABLES_FOLDER), { recursive: true })
  for (const [path, text] of files) if (!existsSync(join(folder, path))) writeFileSync(join(folder, path), text)
  const tables = new TableReader()
  const rejected: string[] = []
  const fresh = new Map<string, { stem: string; text: string }>()
  for (const [index, journey] of journeys.entries()) {
    const [stem, text] = [fileStemOf(journey), journeyText(withChecksum(stored[index]!))]
    try {
      if (Buffer.byteLength(text) > LIMITS.fileBytes) throw new UsageError('too-large', `${stem} is too large.`)
      const identity = identityOf(parseJourney(text, join(folder, stem), tables))
      if (!fresh.has(identity)) fresh.set(identity, { stem, text })
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      rejected.push(error.message)
    }
  }

  const notRepeated = [...earlier].filter(([, identity]) => !fresh.has(identity)).map(([name]) => name)
  const edited = notRepeated.filter((name) => !isAsRecorded(JSON.parse(readTextOf(folder, name))))
  const outdated = notRepeated.filter((name) => !edited.includes(name))
  // After an incomplete recording, a journey that looks outdated may belong to a test that was not reached.
  const taken = new Set(existing.filter((name) => !isComplete || !outdated.includes(name)))
  const identities = new Set(earlier.values())
  const changed = [...fresh].filter(([identity]) => !identities.has(identity))
  for (const [, { stem, text }] of changed) {
    let name = `${stem}.json`
    for (let count = 2; taken.has(name); count++) name = `${stem}-${count}.json`
    taken.add(name)
    writeFileSync(join(folder, name), text)
  }
  const removed = isComplete ? outdated.filter((name) => !taken.has(name)) : []
  for (const name of removed) rmSync(join(folder, name))
  removeUnusedTables(folder)
  const unchanged = fresh.size - changed.length
  return {
    written: changed.length,
    unchanged,
    removed: removed.length,
    kept: isComplete ? 0 : outdated.length,
    edited,
    rejected,
  }
}

/** A file that is no journey may be in any encoding, and must not stop the recording. */
function readTextOf(folder: string, name: string): string {
  return decodeDocument(readFileSync(join(folder, name)))
}

/** By the names of the files. One that is no valid journey of this recording belongs to the user. */
function identitiesOf(folder: string, names: readonly string[], recording: string): Map<string, string> {
  const tables = new TableReader()
  const identities = new Map<string, string>()
  for (const name of names) {
    const path = join(folder, name)
    let text = ''
    try {
      text = readLimitedFile(path, LIMITS.fileBytes)
      const journey = parseJourney(text, path, tables)
      if (journey.recording === recording) identities.set(name, identityOf(journey))
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      // It has lost its rows, so it equals no other journey and is replaced.
      if (error.code === 'missing-rows' && JSON.parse(text).recording === recording) identities.set(name, name)
    }
  }
  return identities
}

/** Keeps each file of rows that any journey mentions, even one of another recording, and each that has been edited. */
function removeUnusedTables(folder: string): void {
  const tablesFolder = join(folder, TABLES_FOLDER)
  if (!existsSync(tablesFolder)) return
  let unused = readdirSync(tablesFolder).filter(
    (name) => TABLE_FILE.test(name) && isTableAsRecorded(name, readTextOf(tablesFolder, name)),
  )
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.json') || unused.length === 0) continue
    const text = readTextOf(folder, name)
    unused = unused.filter((file) => !text.includes(file))
  }
  for (const name of unused) rmSync(join(tablesFolder, name))
  if (unused.length > 0 && readdirSync(tablesFolder).length === 0) rmdirSync(tablesFolder)
}
