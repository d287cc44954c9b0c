/** Divides the requests of a process into journeys. One begins where a replay of the earlier requests would not lead. */
import type { Fixtures, Row } from '../format/journey.ts'
import { leavesOf, mapLeaves, mapMessage, percentDecoded } from '../format/leaves.ts'
import { digestsOf } from './digests.ts'
import type { Draft } from './exchange.ts'

/** Shorter words, such as small ids, are in the rows by coincidence. */
const WORD = /[\w-]{6,200}/g
/** From this length on, a word counts even as a part of a cell, as the token in `reset-password:TOKEN` is. */
const MIN_PART_LENGTH = 16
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

function cellsIn(fixtures: Fixtures, isWanted: (row: Row) => boolean): string[] {
  const rows = Object.values(fixtures).flatMap(({ tables }) => Object.values(tables).flat().filter(isWanted))
  return leavesOf((map) => mapLeaves(rows, 'row', map)).map(([cell]) => String(cell))
}

class OpenJourney {
  readonly drafts: Draft[] = []
  /** What the client has sent or received, which a replay has too. */
  private readonly known = new Set<string>()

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
    const initial = new Set(Object.values(fixtures).flatMap(({ tables }) => Object.values(tables).flat()))
    const written = cellsIn(draft.rowsBefore, (row) => !initial.has(row))
    const isIn = (cells: readonly string[], form: string): boolean =>
      cells.some((cell) => (form.length < MIN_PART_LENGTH ? cell === form : cell.includes(form)))
    const stored =
      written.length === 0
        ? []
        : unknown.flatMap((value) => [value, ...[undefined, ...keys].flatMap((key) => digestsOf(value, key))])
    // A row that has changed still has most of the values that it had in the fixture.
    return stored.some(
      (form) =>
        isIn(written, form) &&
        !isIn(
          cellsIn(fixtures, () => true),
          form,
        ),
    )
  }

  hasOtherClockThan({ startedMs, clockMs }: Draft): boolean {
    const last = this.drafts.at(-1)!
    return Math.abs(clockMs - last.clockMs - (startedMs - last.startedMs)) > MAX_CLOCK_DRIFT_MS
  }
}

/** `keys` are those with which the service may have hashed a token. */
export function splitIntoJourneys(stream: readonly Draft[], keys: readonly string[]): Draft[][] {
  const journeys: OpenJourney[] = []
  for (const draft of stream) {
    const open = journeys.at(-1)
    const isCutOff =
      open !== undefined &&
      draft.fixtures === undefined &&
      Object.keys(draft.rowsBefore ?? {}).length > 0 &&
      (open.hasOtherClockThan(draft) || open.lacksValueOf(draft, keys))
    if (open === undefined || draft.fixtures !== undefined || isCutOff) journeys.push(new OpenJourney())
    journeys.at(-1)!.add(isCutOff ? { ...draft, fixtures: draft.rowsBefore } : draft)
  }
  return journeys.map(({ drafts }) => drafts)
}
