import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { requestOf } from '../run/run-request.ts'
import type { ChaosOptions } from './chaos-options.ts'
import type { ChaosTarget } from './chaos-target.ts'
import { HTTPS_CHAOS } from '../catalogue/https-chaos.ts'

/** A smaller cluster has too few replicas to tolerate an outage. */
const MIN_NODES = 3

/** Runs nodes as they are deployed, with authenticated users as clients. */
export function wholeNodes(bare: Scenario, options: ChaosOptions): ChaosTarget {
  const scenario = HTTPS_CHAOS.scenarioOf(bare)
  refuseOthers(options)
  const { config: _config, ...rest } = options
  const { settings } = requestOf(scenario, rest)
  return {
    scenario,
    settings,
    run: (planned) =>
      HTTPS_CHAOS.run({
        ...planned,
        scenario,
        settings,
        nemesis: options.nemesis,
        temporaryFolder: planned.temporaryFolder ?? null,
      }),
    close: async () => undefined,
  }
}

/** Rejects the values of options that do not apply with `--https`. */
function refuseOthers({ strategy, nemesis = [], nodes }: ChaosOptions): void {
  if (strategy !== 'cycles') throw new UsageError('other-option', '--strategy cannot be used with --https. Remove it.')
  const kinds = HTTPS_CHAOS.faults
  const unknown = nemesis.find((kind) => !kinds.includes(kind))
  if (unknown !== undefined)
    throw new UsageError('other-fault', `--nemesis ${unknown}: --https only supports ${kinds.join(', ')}, or none.`)
  if (nodes !== undefined && nodes < MIN_NODES)
    throw new UsageError('few-nodes', `--nodes ${nodes}: --https requires at least ${MIN_NODES} nodes.`)
}
