import { TROUBLES } from '../../systems/distrisearch/chaos/nodes/plan.ts'
import { runOverHttps } from '../../systems/distrisearch/chaos/run.ts'
import { overHttps } from '../../systems/distrisearch/chaos/scenario.ts'

interface HttpsChaos {
  /** The kinds of fault that it can inject. */
  readonly faults: readonly string[]
  readonly scenarioOf: typeof overHttps
  readonly run: typeof runOverHttps
}

/** What `petrel chaos --https` runs. */
export const HTTPS_CHAOS: HttpsChaos = { faults: TROUBLES, scenarioOf: overHttps, run: runOverHttps }
