import { type Command, Option } from 'commander'
import type { Bounds, NetworkKind } from '../../explore/exhaustive/bounds.ts'
import { parseCount } from '../../runner/terminal/arguments.ts'

/** The bounds for model checking. The general run options select the scenario and its size. */
export interface ExhaustiveOptions {
  readonly exhaustive?: boolean
  readonly deviations?: number
  /** The inputs of the operations as JSON, or the path of such a file. */
  readonly workload?: string
  readonly depth?: number
  readonly maxStates?: number
  readonly timeouts?: number
  readonly timers?: readonly string[]
  readonly drops?: number
  readonly duplicates?: number
  readonly kills?: number
  readonly powerLosses?: number
  readonly network?: NetworkKind
  readonly syncs?: Bounds['syncs']
  readonly symmetry?: boolean
  readonly partialOrder?: boolean
}

/** The bounds of the search that tries every order of steps. */
export const BOUNDS = [
  'depth',
  'maxStates',
  'timeouts',
  'timers',
  'drops',
  'duplicates',
  'kills',
  'powerLosses',
  'network',
  'syncs',
  'symmetry',
  'partialOrder',
] as const satisfies readonly (keyof ExhaustiveOptions)[]

const MAX_COUNT = 1_000_000_000
/** Each deviation multiplies the runs by tens or hundreds, so no search gets further. */
const MAX_DEVIATIONS = 20

function bound(flags: string, about: string, most = MAX_COUNT): Option {
  return new Option(flags, about).argParser(parseCount(flags.split(' ')[0]!, 0, most))
}

/** Adds the options of a search by deviations, which a fleet can make too. */
export function addDeviationOptions(run: Command): void {
  run
    .optionsGroup('Model checking options (require --exhaustive):')
    .addOption(
      new Option(
        '--exhaustive',
        'Explore every state within the bounds below instead of sampling random runs',
      ).conflicts(['runs', 'bail', 'verify', 'nemesis', 'wire', 'reporter', 'html']),
    )
    .addOption(
      bound(
        '--deviations <count>',
        'Explore whole runs that deviate from the natural schedule at most this many times, such as by a crash or a late message',
        MAX_DEVIATIONS,
      ),
    )
    .option(
      '--workload <json>',
      'The inputs of the operations to check, as a JSON array or the path of a file with one',
    )
    .addOption(
      bound(
        '--max-states <count>',
        'Maximum states to explore (default: 1000000, and no limit with --deviations)',
        1e8,
      ).conflicts('shard'),
    )
    .addOption(bound('--drops <count>', 'Maximum dropped datagrams in one explored path (default: 0)'))
    .addOption(bound('--duplicates <count>', 'Maximum duplicated datagrams in one explored path (default: 0)'))
    .addOption(bound('--kills <count>', 'Maximum process kills in one explored path (default: 0)'))
    .addOption(bound('--power-losses <count>', 'Maximum power losses in one explored path (default: 0)'))
}

export function addExhaustiveOptions(run: Command): void {
  addDeviationOptions(run)
  run
    .addOption(
      bound('--depth <steps>', 'Maximum steps (deliveries, timeouts, faults) in one explored path (default: 10)'),
    )
    .addOption(
      new Option(
        '--timeouts <count>',
        'Maximum timer firings per node in one explored path, or "unlimited" (default: 1, and for a client 1 per operation)',
      ).argParser((text) => (text === 'unlimited' ? Infinity : parseCount('--timeouts', 0, MAX_COUNT)(text))),
    )
    .addOption(
      new Option('--timers <names>', 'Comma-separated names of the timers that may fire (default: all)').argParser(
        (text) => text.split(','),
      ),
    )
    .addOption(
      new Option(
        '--network <kind>',
        'Whether datagrams arrive in any order (the default), also repeatedly, or in the order sent',
      ).choices(['unordered', 'duplicating', 'ordered']),
    )
    .addOption(
      new Option(
        '--syncs <kind>',
        'Whether a disk sync completes immediately (the default), or stays pending so that a crash can come first',
      ).choices(['immediate', 'pending']),
    )
    .option('--symmetry', 'Enable symmetry reduction: treat servers as interchangeable')
    .option('--partial-order', 'Enable partial-order reduction: try only one order of independent steps')
}
