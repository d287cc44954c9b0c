/** Fills in the size and the bounds of a model check that the command line leaves open. */
import { type Bounds, defaultBounds } from '../../explore/exhaustive/bounds.ts'
import { findMeetingWorkload, type Workload } from '../../explore/exhaustive/default-workload.ts'
import { refuseOtherNodes } from '../../explore/exhaustive/explore-all.ts'
import { smallSystem } from '../../explore/exhaustive/small-scenario.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { BOUNDS, type ExhaustiveOptions } from './exhaustive-options.ts'
import type { RunOptions } from './run-options.ts'

/** Larger models take a long time to check, so they must be requested explicitly. */
const DEFAULT_DEPTH = 10
const DEFAULT_TIMEOUTS = 1
const MAX_NODES = 3
const MAX_CLIENTS = 2
/** A third operation is needed if every client begins alike, as with a write. */
const OPERATION_COUNTS = [2, 3]

export function chooseWorkload(scenario: Scenario, options: RunOptions, inputs?: readonly unknown[]): Workload {
  const { defaults } = scenario
  const { seed = 1, bug = defaults.bug } = options
  const settingsOf = (defaultClients: number, operations: number): Settings => {
    const clients = options.clients ?? defaultClients
    return {
      nodes: options.nodes ?? Math.min(defaults.nodes, MAX_NODES),
      clients,
      operations: clients === 0 ? 0 : operations,
      durationMs: options.duration ?? defaults.durationMs,
      ...(bug === undefined ? {} : { bug }),
    }
  }
  if (inputs !== undefined) {
    const clients = Math.min(inputs.length, Math.max(1, defaults.clients), MAX_CLIENTS)
    return { settings: settingsOf(clients, inputs.length), seed }
  }
  if (options.operations !== undefined) {
    const needsClient = defaults.clients > 0 || options.operations > 0
    return { settings: settingsOf(needsClient ? 1 : 0, options.operations), seed }
  }
  const clients = options.clients ?? Math.min(defaults.clients, MAX_CLIENTS)
  if (clients === 0 || defaults.operations === 0) return { settings: settingsOf(clients, 0), seed }
  const sizes = OPERATION_COUNTS.map((operations) => settingsOf(clients, operations))
  const smallest = sizes[0]!
  refuseOtherNodes(smallSystem(scenario, smallest, seed))
  return findMeetingWorkload(scenario, sizes, options.seed) ?? { settings: smallest, seed }
}

export function chooseBounds({ clients, operations }: Settings, options: ExhaustiveOptions): Bounds {
  const given = BOUNDS.flatMap((bound) => (options[bound] === undefined ? [] : [[bound, options[bound]]]))
  const operationsPerClient = Math.ceil(operations / Math.max(1, clients))
  const needsMoreTimeouts = options.timeouts === undefined && operationsPerClient > DEFAULT_TIMEOUTS
  return {
    ...defaultBounds,
    depth: DEFAULT_DEPTH,
    timeouts: DEFAULT_TIMEOUTS,
    ...(needsMoreTimeouts && { clientTimeouts: operationsPerClient }),
    ...Object.fromEntries(given),
  }
}
