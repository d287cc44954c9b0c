/** Says for every command which options each of its requests takes. A new option or request is declared here. */
import type { Command } from 'commander'
import { CLIENT_RULES } from './client-options.ts'
import { NODE_RULES, SETUP_RULES, UP_RULES } from './system-options.ts'
import { checkOptions, type CommandLine, type OptionRules } from '../options/check-options.ts'
import {
  BENCH_RULES,
  CHAOS_RULES,
  CHECK_RULES,
  FLEET_RUN_RULES,
  MAELSTROM_RULES,
  MAELSTROM_TEST_RULES,
  RECORD_RULES,
  REPLAY_RULES,
  RUN_RULES,
} from '../options/testing-options.ts'

const TAKES_ALL: OptionRules = {}

export const OPTION_RULES: Readonly<Record<string, OptionRules>> = {
  accept: TAKES_ALL,
  bench: BENCH_RULES,
  chaos: CHAOS_RULES,
  check: CHECK_RULES,
  client: CLIENT_RULES,
  'compute bike-rides': TAKES_ALL,
  'compute coffee-shop': TAKES_ALL,
  'corpus add': TAKES_ALL,
  'corpus list': TAKES_ALL,
  'corpus run': TAKES_ALL,
  'data bike-rides': TAKES_ALL,
  'data coffee-shop': TAKES_ALL,
  diff: TAKES_ALL,
  explore: TAKES_ALL,
  findings: TAKES_ALL,
  'fleet run': FLEET_RUN_RULES,
  'fleet work': TAKES_ALL,
  init: TAKES_ALL,
  'lab grade': TAKES_ALL,
  'lab test': TAKES_ALL,
  learn: TAKES_ALL,
  list: TAKES_ALL,
  maelstrom: MAELSTROM_RULES,
  'maelstrom test': MAELSTROM_TEST_RULES,
  merge: TAKES_ALL,
  mutants: TAKES_ALL,
  node: NODE_RULES,
  record: RECORD_RULES,
  replay: REPLAY_RULES,
  report: TAKES_ALL,
  run: RUN_RULES,
  setup: SETUP_RULES,
  shrink: TAKES_ALL,
  test: TAKES_ALL,
  up: UP_RULES,
}

/** A command's key in the table, such as `corpus add`. */
export function pathOf(command: Command): string {
  const { parent } = command
  return parent?.parent ? `${pathOf(parent)} ${command.name()}` : command.name()
}

export function commandLineOf(command: Command): CommandLine {
  return { words: command.args, options: command.opts() }
}

/** Checks the options of a parsed command, before it does anything. */
export function checkCommand(command: Command): void {
  const given = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli')
  const givenFlags = given.map(({ long }) => long!)
  checkOptions(OPTION_RULES[pathOf(command)] ?? TAKES_ALL, commandLineOf(command), givenFlags)
}
