/** The form in which commands declare which options their requests take, and the check of a command line against it. */
import type { OptionValues } from 'commander'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { warn } from '../../runner/terminal/output.ts'

/** The long name of an option, such as `--address`. */
export type Flag = string

export interface CommandLine {
  /** The arguments after the command's name. */
  readonly words: readonly string[]
  /** The values of all options, including defaults. */
  readonly options: OptionValues
}

/** One thing that a command can be asked to do. An option that it does not take is refused. */
export interface Request {
  /** Completes the sentence "--option does not apply to". */
  readonly name: string
  readonly matches: (line: CommandLine) => boolean
  readonly takes: readonly Flag[]
  /** What to do instead of giving an option. */
  readonly advice?: Readonly<Record<Flag, string>>
}

/** Options that a request takes, but that another option or argument makes pointless. They get a warning. */
export interface Exception {
  readonly flags: readonly Flag[]
  /** Completes the sentence "--option has no effect". */
  readonly circumstance: string
  readonly applies: (line: CommandLine) => boolean
}

export interface OptionRules {
  /** The first request that matches applies. A command without any does one thing, and takes all its options. */
  readonly requests?: readonly Request[]
  /** Options that are refused without another one. */
  readonly needs?: Readonly<Record<Flag, Flag>>
  readonly exceptions?: readonly Exception[]
}

/** Splits a list of options at its spaces and line breaks. */
export function flags(list: string): readonly Flag[] {
  return list.trim().split(/\s+/)
}

export function findRequest({ requests = [] }: OptionRules, line: CommandLine): Request | undefined {
  return requests.find(({ matches }) => matches(line))
}

/** Throws for a given option that the request refuses, and warns of each one that has no effect. */
export function checkOptions(rules: OptionRules, line: CommandLine, given: readonly Flag[]): void {
  const { needs = {}, exceptions = [] } = rules
  const request = findRequest(rules, line)
  const refused = given.find((flag) => request?.takes.includes(flag) === false)
  if (request !== undefined && refused !== undefined) {
    const advice = request.advice?.[refused] ?? 'Remove it.'
    throw new UsageError('other-option', `${refused} does not apply to ${request.name}. ${advice}`)
  }
  const incomplete = given.find((flag) => needs[flag] !== undefined && !given.includes(needs[flag]))
  if (incomplete !== undefined) throw new UsageError('other-option', `${incomplete} needs ${needs[incomplete]}.`)

  for (const flag of given) {
    const exception = exceptions.find((one) => one.flags.includes(flag) && one.applies(line))
    if (exception !== undefined) warnOfNoEffect(flag, exception.circumstance)
  }
}

/** Commands call this themselves if only a file shows that an option has no effect. */
export function warnOfNoEffect(flag: Flag, circumstance: string, advice = 'Remove it.'): void {
  warn(`${flag} has no effect ${circumstance}. ${advice}`)
}
