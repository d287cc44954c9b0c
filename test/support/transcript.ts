import { readFileSync, writeFileSync } from 'node:fs'
import { expect } from 'vitest'

/**
 * A transcript is a test that reads like a walkthrough. Lines that start with `#` are comments for the reader. One or
 * more commands are followed by `----` and their expected output, which ends at the next empty line.
 */

/** A parsed command line, such as `fire n1 election` or `servers 5 seed=7`. */
export interface Command {
  readonly name: string
  readonly words: readonly string[]
  /** The `name=value` arguments. */
  readonly options: ReadonlyMap<string, string>
}

/** Executes a command and returns its output lines. */
export type Interpreter = (command: Command) => readonly string[]

const SEPARATOR = '----'
/** A command with this prefix runs without printing its output. */
const QUIETLY = /^quietly /

/** Runs a transcript and returns its text with the expected output replaced by the actual output. */
export function retell(text: string, interpret: Interpreter): string {
  const lines: string[] = []
  /** The output of the commands since the last separator. */
  let outcome: string[] | undefined
  let skipping = false
  for (const [place, line] of text.split('\n').entries()) {
    if (skipping && line !== '') continue
    skipping = line === SEPARATOR
    lines.push(line)
    if (line === SEPARATOR) {
      lines.push(...(outcome === undefined || outcome.length === 0 ? ['(nothing)'] : outcome))
      outcome = undefined
    } else if (line !== '' && !line.startsWith('#')) {
      outcome = [...(outcome ?? []), ...attempt(interpret, line, place + 1)]
    } else if (outcome !== undefined) throw new Error(`line ${place + 1}: the commands above lack their ${SEPARATOR}`)
  }
  if (outcome !== undefined) throw new Error(`the last commands lack their ${SEPARATOR}`)
  return lines.join('\n')
}

function attempt(interpret: Interpreter, line: string, number: number): readonly string[] {
  try {
    const lines = interpret(parseCommand(line.replace(QUIETLY, '')))
    return QUIETLY.test(line) ? [] : lines
  } catch (error) {
    throw new Error(`line ${number}, "${line}": ${(error as Error).message}`, { cause: error })
  }
}

function parseCommand(line: string): Command {
  const [name = '', ...rest] = line.split(/\s+/)
  const options = new Map<string, string>()
  const words: string[] = []
  for (const word of rest) {
    const equals = word.indexOf('=')
    if (equals < 0) words.push(word)
    else options.set(word.slice(0, equals), word.slice(equals + 1))
  }
  return { name, words, options }
}

/** Returns the first paragraph of a transcript. */
export function titleOf(path: string): string {
  const title: string[] = []
  for (const line of readFileSync(path, 'utf8').split('\n')) {
    if (!line.startsWith('# ')) break
    title.push(line.slice(2))
  }
  if (title.length === 0) throw new Error(`${path} does not begin with a comment that says what it is about`)
  return title.join(' ')
}

/** Fails if the actual output differs from the file. With PETREL_REWRITE=1, updates the file instead. */
export function expectTranscript(path: string, interpret: Interpreter): void {
  const text = readFileSync(path, 'utf8')
  const now = retell(text, interpret)
  if (process.env['PETREL_REWRITE'] === '1') {
    if (now !== text) writeFileSync(path, now)
  } else expect(now, `${path} tells it otherwise; if it is right so, PETREL_REWRITE=1 writes it anew`).toBe(text)
}
