import type { CorpusEntry, CorpusOutcome } from '../explore/run/corpus.ts'
import type { RunResult } from '../explore/result.ts'
import { quoted } from './text/quoted.ts'
import { columnsOf, colours } from './text/style.ts'
import type { Style } from './text/style.ts'
import { safe, wrap } from './text/text.ts'
import { count, plural } from './text/words.ts'

/** A replayed corpus entry. */
export interface KeptRun {
  /** Its line in the file, counted from 1. */
  readonly line: number
  readonly entry: CorpusEntry
  readonly result: RunResult
  readonly outcome: CorpusOutcome
}

/** Formats an entry's expected result and the reason for keeping it. */
export function entryLines({ scenario, why, expect }: CorpusEntry, style: Style): readonly string[] {
  return wrap(safe(`  ${expect.padEnd(6)}  ${scenario}: ${why}`, style), columnsOf(style), 10)
}

/** Lists the entries with replay commands. These use `FILE:LINE`, because tokens can be long. */
export function corpusList(
  path: string,
  lines: readonly { readonly line: number; readonly entry: CorpusEntry }[],
  style: Style,
): string {
  const all = lines.flatMap(({ line, entry }) => [...entryLines(entry, style), replayLine(path, line)])
  return `${all.join('\n')}\n`
}

function replayLine(path: string, line: number): string {
  return `          npx petrel replay ${quoted(`${path}:${line}`)}`
}

const WORDS: { readonly [Outcome in CorpusOutcome]: string } = {
  'as expected': 'ok',
  fixed: 'FIXED',
  fails: 'FAILS',
  'too long': 'TOO LONG',
  unknown: 'UNKNOWN',
  diverged: 'DIVERGED',
  'not deterministic': 'NOT DETERMINISTIC',
}

/** One line per run, with details for unexpected outcomes, followed by the verdict. Ends with a line break. */
export function corpusReport(path: string, runs: readonly KeptRun[], style: Style, exitCode: number): string {
  const asExpected = runs.filter(({ outcome }) => outcome === 'as expected').length
  const last = `  ${plural(runs.length, 'kept run')} of ${path}, ${count(asExpected)} as expected (exit ${exitCode})`
  return `${[...runs.flatMap((run) => runLines(path, run, style)), ...wrap(safe(last, style), columnsOf(style), 4)].join('\n')}\n`
}

function runLines(path: string, run: KeptRun, style: Style): readonly string[] {
  const { entry, line, outcome } = run
  const colour = colours(style)
  const paint = { FAILS: colour.bold.red, 'TOO LONG': colour.bold.red, FIXED: colour.bold.green }[WORDS[outcome]]
  const word = WORDS[outcome].padEnd(8)
  const note = outcome === 'as expected' && entry.expect === 'fails' ? ' (still fails, as expected)' : ''
  const [first = '', ...more] = wrap(
    safe(`${word}  line ${line}, ${entry.scenario}${note}: ${entry.why}`, style),
    columnsOf(style),
    10,
  )
  const description = wrap(safe(`          ${describeRun(run)}`, style), columnsOf(style), 10)
  return [
    paint === undefined ? first : paint(word) + first.slice(word.length),
    ...more,
    ...(outcome === 'as expected' ? [] : [...description, replayLine(path, line)]),
  ]
}

/** Describes the outcome and what to do about it. */
function describeRun({ entry, result, outcome }: KeptRun): string {
  const [violation] = result.violations
  switch (outcome) {
    case 'as expected':
      return entry.expect === 'passes' ? 'it passes' : 'it fails as expected'
    case 'fixed':
      return 'it failed when it was added and passes now. Run petrel corpus add again to require a pass'
    case 'fails':
      return `${violation?.property}: ${violation?.summary}`
    case 'too long':
      return `${plural(result.events, 'event')}, over the limit of ${count(entry.mostEvents ?? 0)}`
    case 'unknown':
      return result.reason ?? 'a checker gave no verdict'
    case 'diverged':
      return `the code has changed since ${entry.code}, and the run no longer hits the same faults. Find the failure again, or remove this line`
    case 'not deterministic':
      return 'the same code produced a different run. Use petrel run --verify to find the cause'
  }
}

export function corpusDocument(file: string, runs: readonly KeptRun[]) {
  return {
    schema: 1,
    command: 'corpus',
    action: 'run',
    file,
    runs: runs.map(({ line, entry, outcome, result }) => ({
      line,
      ...entry,
      outcome,
      verdict: result.verdict,
      events: result.events,
      ...(result.violations[0] === undefined ? {} : { property: result.violations[0].property }),
    })),
  } as const
}
