import { FAULT_KINDS, type FaultKind } from '../../sim/faults/faults.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { unknownName } from './suggest.ts'

/** Parsers for command-line values. Each throws a UsageError that shows a valid value. */

/** The first digits of a git hash, which has 40 (SHA-1) or 64 (SHA-256), that fit into a seed: 52 bits. */
const GIT_HASH_DIGITS = 13
const LARGEST_SEED = Number.MAX_SAFE_INTEGER

/** Digits alone are decimal; `0x…` is hexadecimal; 7 to 64 other hexadecimal digits are a git hash, of which 13 count. */
export function parseSeed(text: string): number {
  const seed = seedOf(text.trim())
  if (!Number.isSafeInteger(seed))
    throw new UsageError('bad-seed', `The seed ${text} is too large. The maximum is ${LARGEST_SEED}.`)
  return seed
}

/** Parses a seed with a lower maximum, for commands that derive larger seeds from it. */
export function parseSeedUpTo(option: string, largest: number): (text: string) => number {
  return (text) => {
    const seed = parseSeed(text)
    if (seed <= largest) return seed
    throw new UsageError('bad-seed', `${option} ${text}: the seed must be at most ${largest}.`)
  }
}

function seedOf(text: string): number {
  if (/^\d+$/.test(text)) return Number(text)
  if (/^0x[0-9a-f]+$/i.test(text)) return Number(text)
  if (/^[0-9a-f]{7,64}$/i.test(text)) return Number.parseInt(text.slice(0, GIT_HASH_DIGITS), 16)
  const hint = /^[0-9a-f]+$/i.test(text) ? `. A hexadecimal seed begins with 0x: 0x${text}` : ''
  throw new UsageError(
    'bad-seed',
    `"${text}" is not a seed. Use a number (42), a hexadecimal number (0x5eed1f) or a git hash${hint}.`,
  )
}

/** A whole number in a range. */
export function parseCount(option: string, least: number, most: number): (text: string) => number {
  return (text) => {
    const value = /^\d+$/.test(text.trim()) ? Number(text) : Number.NaN
    if (value >= least && value <= most) return value
    throw new UsageError('out-of-range', `${option} ${text}: expected an integer from ${least} to ${most}.`)
  }
}

export interface Shard {
  readonly index: number
  readonly of: number
}

/** `2/16`: the second of sixteen. */
export function parseShard(text: string): Shard {
  const [, index, of] = /^(\d+)\/(\d+)$/.exec(text.trim()) ?? []
  const shard = { index: Number(index), of: Number(of) }
  if (shard.index >= 1 && shard.index <= shard.of && shard.of <= 10_000) return shard
  throw new UsageError(
    'bad-shard',
    `--shard ${text}: expected INDEX/TOTAL, such as 2/16, with 1 <= INDEX <= TOTAL <= 10000.`,
  )
}

/** Parses a list of fault kinds, such as `partition,kill`. */
export function parseNemesis(text: string): readonly FaultKind[] {
  const kinds: readonly string[] = FAULT_KINDS
  const words = wordsOf(text)
  if (words.length === 1 && words[0] === 'none') return []
  if (words.length === 0)
    throw new UsageError(
      'bad-nemesis',
      `--nemesis: expected fault kinds, such as partition,kill, or none. Available: ${kinds.join(', ')}.`,
    )
  return words.map((word) => (kinds.includes(word) ? (word as FaultKind) : unknownName('kind of fault', word, kinds)))
}

/** Parses a non-empty list of names, such as `R14,R15`. */
export function parseNames(option: string): (text: string) => readonly string[] {
  return (text) => {
    const names = wordsOf(text)
    if (names.length > 0) return [...new Set(names)]
    throw new UsageError('bad-names', `${option}: expected a comma-separated list with at least one item.`)
  }
}

function wordsOf(text: string): readonly string[] {
  return text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '')
}

/**
 * Splits a command line into arguments, honouring quotes. It is run without a shell, so shell operators are rejected.
 */
export function parseProgram(option: string): (text: string) => readonly string[] {
  return (text) => {
    const words = text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? []
    const isForShell = words.some((word) => /^(?:&&?|\|\|?|;|[<>].*)$|;$/.test(word))
    const isWhole = !/["']/.test(text.replace(/"[^"]*"|'[^']*'/g, ''))
    if (words.length > 0 && isWhole && !isForShell)
      return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'))
    throw new UsageError(
      'bad-program',
      `${option} ${text}: expected one program and its arguments, such as "docker restart rabbitmq". It is run without a shell, so put pipes or multiple commands in a script.`,
    )
  }
}
