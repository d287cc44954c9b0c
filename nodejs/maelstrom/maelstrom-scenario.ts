import type { FaultMenu, Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { type MaelstromParameters, maelstromWith, type WorkloadName } from '../../scenarios/maelstrom/maelstrom.ts'
import { workloads } from '../../scenarios/maelstrom/workloads/index.ts'
import { aText, type Check, fits, mustPass, record } from '../../sim/validation/checked.ts'
import { type FileUrl, type NodeProgramOptions, specOf } from '../program-options.ts'
import { maelstromProgram } from './wire.ts'

export interface MaelstromOptions extends NodeProgramOptions, MaelstromParameters {
  readonly workload: WorkloadName
  /** The Node.js program or Go `.wasm` file that each node runs. A relative path is resolved from the calling file. */
  readonly program: string | FileUrl
  /** The name used in tokens and on the command line. Default: the workload's name. */
  readonly name?: string
  readonly defaults?: Partial<Settings>
  /** Default: partitions and delays between the nodes. */
  readonly faults?: FaultMenu
}

const anAmount = fits('a number, 0 or more', (value) => Number.isFinite(value) && (value as number) >= 0)

const PARAMETERS: { readonly [Name in keyof MaelstromParameters]-?: Check } = {
  topology: aText,
  consistency: aText,
  rate: anAmount,
  timeLimitMs: anAmount,
  latencyMs: anAmount,
  availability: fits('a fraction from 0 to 1', (value) => typeof value === 'number' && value >= 0 && value <= 1),
  maxMessagesPerOperation: anAmount,
  maxMedianLatencyMs: anAmount,
  maxLatencyMs: anAmount,
}

/** Creates a scenario that tests a Maelstrom program with one of Maelstrom's workloads. */
export function maelstromScenario(options: MaelstromOptions): Scenario {
  const { workload, program, name = workload, defaults, faults } = options
  if (!Object.hasOwn(workloads, workload))
    throw new UsageError(
      'no-workload',
      `Unknown Maelstrom workload "${workload}". Available workloads: ${Object.keys(workloads).join(', ')}.`,
    )
  const parameters = Object.fromEntries(
    Object.entries(options).filter(([key, value]) => Object.hasOwn(PARAMETERS, key) && value !== undefined),
  )
  mustPass(record({ optional: PARAMETERS }), parameters, 'bad-option', 'the options of maelstromScenario')
  const spec = specOf(program, options, new Error('called'))
  return maelstromWith({
    name,
    workload,
    node: (node) => maelstromProgram(spec, node),
    defaults: { ...defaults, ...parameters },
    ...(faults === undefined ? {} : { faults }),
  })
}
