import type { Disk } from '../../../sim/machine/machine.ts'
import type { Answer } from '../declaration/pipeline.ts'
import { ANSWERS } from '../declaration/plan.ts'
import type { KeptSession } from '../keeping/keeper.ts'
import { runsOf } from '../keeping/run-files.ts'
import { type Head, headsOf, takeFirst } from '../keeping/runs.ts'
import type { AnswerLines } from './messages.ts'

/** The cursor for splitting a session's results into parts. Results are streamed, so they can be of any size. */
export interface Parts {
  /** The index of the current result. */
  answer: number
  /** The remaining lines of that result, or undefined before it starts. */
  ahead: { readonly lines: readonly Line[]; next: number; readonly heads: Head[] } | undefined
  /** The first line of the next part. */
  first: Named | undefined
  latest: Part | undefined
}

export interface Part {
  readonly part: number
  readonly isLast: boolean
  readonly json: string
}

type Line = readonly string[]
type Named = readonly [answer: string, line: Line]

export function newParts(): Parts {
  return { answer: 0, ahead: undefined, first: undefined, latest: undefined }
}

/** Builds the next part, of about `length` characters. The same rows always give the same parts. */
export function nextPart(
  parts: Parts,
  disk: Disk,
  session: KeptSession,
  answers: Readonly<Record<string, Answer>>,
  length: number,
): Part {
  const { latest } = parts
  // The first part lists every result, so that empty ones appear too.
  const lines: Record<string, Line[]> =
    latest === undefined ? Object.fromEntries(Object.keys(answers).map((name) => [name, []])) : {}
  let named = parts.first ?? nextLine(parts, disk, session, answers)
  for (let characters = 0; named !== undefined && characters < length;) {
    const [name, line] = named
    ;(lines[name] ??= []).push(line)
    for (const cell of line) characters += cell.length + 3
    named = nextLine(parts, disk, session, answers)
  }
  parts.first = named
  const json = JSON.stringify(lines satisfies AnswerLines)
  parts.latest = { part: latest === undefined ? 0 : latest.part + 1, isLast: named === undefined, json }
  return parts.latest
}

function nextLine(
  parts: Parts,
  disk: Disk,
  session: KeptSession,
  answers: Readonly<Record<string, Answer>>,
): Named | undefined {
  const names = Object.keys(answers)
  while (parts.answer < names.length) {
    const name = names[parts.answer]!
    const answer = answers[name]!
    parts.ahead ??= begin(disk, session, answer)
    const { lines, heads } = parts.ahead
    if (parts.ahead.next < lines.length) return [name, lines[parts.ahead.next++]!]
    if ('compare' in answer && heads.length > 0) return [name, answer.line(takeFirst(heads, disk, answer.compare)!)]
    parts.answer++
    parts.ahead = undefined
  }
  return undefined
}

function begin(disk: Disk, session: KeptSession, answer: Answer): NonNullable<Parts['ahead']> {
  const rows = session.kept.lists.get(answer.from) ?? []
  if (!('compare' in answer)) return { lines: [...answer.lines(rows)], next: 0, heads: [] }
  const runs = runsOf(session, ANSWERS, answer.from)
  return { lines: [], next: 0, heads: headsOf(disk, runs, [...rows].sort(answer.compare), answer.compare) }
}
