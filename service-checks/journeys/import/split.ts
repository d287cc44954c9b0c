/** Divides the requests of a process into journeys. One begins where a replay of the earlier requests would not lead. */
import type { Fixtures, Row } from '../format/journey.ts'
import { leavesOf, mapLeaves, mapMessage, percentDecoded } from '../format/leaves.ts'
import { digestsOf } from './digests.ts'
import type { Draft } from './exchange.ts'

/** Shorter words, such as small ids, are in the rows by coincidence. */
const WORD = /[\w-]{6,200}/g
/** A word counts even as a part of a cell, as in `reset-password:TOKEN`, `verify_TOKEN` or `CODE:ATTEMPTS`. */
const PARTS = [/[\w+/=-]{16,}/g, /[\w-]{16,}/g, /(?<=^[a-z_-]{1,30}[_-])[^]{16,}/g, /[a-z\d]{6,}/gi]
/** A fake clock that stands still falls behind the real one, but not by this much between two requests. */
const MAX_CLOCK_DRIFT_MS = 60_000

function generatedWordsOf(text: string): string[] {
  return (text.match(WORD) ?? []).filter((word) => /\d|[a-z][A-Z].*[A-Z]/.test(word))
}

/** A signed cookie or a token in base64 is one value with several words, and either may be what a row has. */
function sentValuesOf({ request }: Draft): string[] {
  return leavesOf((map) => mapMessage(request, map)).flatMap(([leaf, { part }]) => {
    const text = part === 'path' ? percentDecoded(String(leaf)) : String(leaf)
    const words = generatedWordsOf(text)
    return words.length > 0 && !/\s/.test(text) && text !== words[0] ? [text, ...words] : words
  })
}

/** The values of rows, and their long parts. */
class StoredValues {
  private readonly values = new Set<string>()
  private readonly seen = new Set<Row | readonly Row[]>()

  has(value: string): boolean {
    return this.values.has(value)
  }

  /** Rows that are skipped are never added later. */
  add(fixtures: Fixtures, skips = false): this {
    const isNew = (item: Row | readonly Row[]): boolean => !this.seen.has(item) && this.seen.add(item) !== undefined
    const rows = Object.values(fixtures).flatMap(({ tables }) =>
      Object.values(tables).filter(isNew).flat().filter(isNew),
    )
    for (const [cell] of skips ? [] : leavesOf((map) => mapLeaves(rows, 'row', map))) {
      const text = String(cell)
      for (const value of [text, ...PARTS.flatMap((part) => text.match(part) ?? [])]) this.values.add(value)
    }
    return this
  }
}

class OpenJourney {
  readonly drafts: Draft[] = []
  /** What the client has sent or received, which a replay has too. */
  private readonly known = new Set<string>()
  private written: StoredValues | undefined

  add(draft: Draft): void {
    this.drafts.push(draft)
    for (const value of sentValuesOf(draft)) this.known.add(value)
    for (const value of draft.values.values()) {
      const text = String(value)
      for (const form of [text, ...generatedWordsOf(text), ...generatedWordsOf(percentDecoded(text))])
        this.known.add(form)
    }
  }

  /** Whether the request has a value that an earlier one has stored, or whose hash it has stored, without showing it. */
  lacksValueOf(draft: Draft, keys: readonly string[]): boolean {
    const unknown = sentValuesOf(draft).filter((value) => !this.known.has(value))
    if (unknown.length === 0 || draft.rowsBefore === undefined) return false
    const { fixtures = this.drafts[0]!.rowsBefore ?? {} } = this.drafts[0]!
    const written = (this.written ??= new StoredValues().add(fixtures, true)).add(draft.rowsBefore)
    const forms = unknown.flatMap((value) => [value, ...[undefined, ...keys].flatMap((key) => digestsOf(value, key))])
    const found = forms.filter((form) => written.has(form))
    if (found.length === 0) return false
    // A row that has changed still has most of the values that it had in the fixture.
    const initial = new StoredValues().add(fixtures)
    return found.some((form) => !initial.has(form))
  }

  hasOtherClockThan({ startedMs, clockMs }: Draft): boolean {
    const last = this.drafts.at(-1)!
    return Math.abs(clockMs - last.clockMs - (startedMs - last.startedMs)) > MAX_CLOCK_DRIFT_MS
  }
}

/** `keys` are those with which the service may have hashed a token. */
export function splitIntoJourneys(stream: readonly Draft[], keys: readonly string[]): Draft[][] {
  const journeys: Draft[][] = []
  let open: OpenJourney | undefined
  for (const draft of stream) {
    const isCutOff: boolean =
      open !== undefined &&
      draft.fixtures === undefined &&
      Object.keys(draft.rowsBefore ?? {}).length > 0 &&
      (open.hasOtherClockThan(draft) || open.lacksValueOf(draft, keys))
    if (open === undefined || draft.fixtures !== undefined || isCutOff) {
      open = new OpenJourney()
      journeys.push(open.drafts)
    }
    open.add(isCutOff ? { ...draft, fixtures: draft.rowsBefore } : draft)
  }
  return journeys
}
