/** Writes a recording's journeys, and leaves the files alone whose journeys are the same as before. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../explore/usage-error.ts'
import { type Journey, LIMITS } from '../../services/journeys/format/journey.ts'
import { parseJourney, readLimitedFile } from '../../services/journeys/format/read.ts'
import { journeyText } from '../../services/journeys/format/write.ts'
import { fileStemOf, identityOf } from '../../services/journeys/import/identity.ts'

export interface Saved {
  readonly written: number
  readonly unchanged: number
  readonly removed: number
  /** The earlier journeys that an incomplete recording did not repeat. */
  readonly kept: number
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
  const earlier = new Map(existing.flatMap((name) => identityIfOwn(folder, name, recording)))
  const rejected: string[] = []
  const fresh = new Map<string, { stem: string; text: string }>()
  for (const journey of journeys) {
    const [stem, text] = [fileStemOf(journey), journeyText(journey)]
    try {
      if (Buffer.byteLength(text) > LIMITS.fileBytes) throw new UsageError('too-large', `${stem} is too large.`)
      const identity = identityOf(parseJourney(text, stem))
      if (!fresh.has(identity)) fresh.set(identity, { stem, text })
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      rejected.push(error.message)
    }
  }

  const outdated = [...earlier].filter(([, identity]) => !fresh.has(identity)).map(([name]) => name)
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
  const unchanged = fresh.size - changed.length
  return {
    written: changed.length,
    unchanged,
    removed: removed.length,
    kept: isComplete ? 0 : outdated.length,
    rejected,
  }
}

/** A file that is no valid journey of this recording belongs to the user. */
function identityIfOwn(folder: string, name: string, recording: string): (readonly [name: string, identity: string])[] {
  try {
    const journey = parseJourney(readLimitedFile(join(folder, name), LIMITS.fileBytes), name)
    return journey.recording === recording ? [[name, identityOf(journey)]] : []
  } catch (error) {
    if (error instanceof UsageError) return []
    throw error
  }
}
