import { type Command, Option } from 'commander'
import { parseCount, parseNemesis, parseSeed } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { type BranchPoint, parseBranchPoint } from '../../runner/branch/branch-point.ts'

/** The options of `petrel replay DIR --branch`. */
export interface BranchOptions {
  readonly branch: BranchPoint
  readonly scenario?: string
  readonly seed?: number
  readonly runs?: number
  readonly for?: Millis
  readonly clients?: number
  readonly operations?: number
  readonly nemesis?: readonly FaultKind[]
  readonly shrink?: boolean
  readonly full?: boolean
  readonly machines?: string
  readonly config?: string
  readonly json?: boolean
}

const HOUR_MS = 3_600_000

/** Adds the options for continuing a recording in simulation. */
export function addBranchOptions(replay: Command): Command {
  const option = (flags: string, about: string): Option => new Option(flags, about).helpGroup('Options for --branch:')
  return replay
    .addOption(
      new Option(
        '--branch <point>',
        'Continue a recording in simulation from this point: an event number, an offset such as 12.5s, a timestamp, or end',
      ).argParser(parseBranchPoint),
    )
    .addOption(
      option(
        '--scenario <name>',
        'Scenario that supplies the clients, faults and properties (default: the one named after the recorded system)',
      ),
    )
    .addOption(
      new Option(
        '--seed <seed>',
        'Seed of the scenario to replay, or the first seed with --branch (default: 1)',
      ).argParser(parseSeed),
    )
    .addOption(
      option(
        '--runs <count>',
        'Number of times to continue the recording in simulation, each with a different seed (default: 20)',
      ).argParser(parseCount('--runs', 1, 1e9)),
    )
    .addOption(
      option('--for <time>', 'How long to simulate after the branch point, e.g. 10s').argParser(
        parseDuration('--for', 24 * HOUR_MS),
      ),
    )
    .addOption(
      option('--clients <count>', 'Number of simulated clients that send requests after the branch point').argParser(
        parseCount('--clients', 1, 1000),
      ),
    )
    .addOption(
      option('--operations <count>', 'Total number of client operations in each run after the branch point').argParser(
        parseCount('--operations', 0, 1_000_000),
      ),
    )
    .addOption(
      option(
        '--nemesis <kinds>',
        'Fault kinds to inject after the branch point, e.g. partition,kill, or none',
      ).argParser(parseNemesis),
    )
    .addOption(option('--no-shrink', 'Report failures as found, without reducing them to fewer faults and operations'))
}

export function isBranch<Options extends Partial<BranchOptions>>(options: Options): options is Options & BranchOptions {
  return options.branch !== undefined
}
