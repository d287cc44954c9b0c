import type { Scenario } from '../../explore/scenario/scenario.ts'
import { shellCommand } from '../../runner/terminal/shell-command.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../cluster/layout.ts'
import type { ClientCall } from '../cluster/system/membership.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { clientCommandOf } from '../compose/next-steps.ts'
import { composeCommandOf, refuseContainers, runsInContainers } from '../compose/published.ts'
import { FixedMembership } from '../fixed/membership.ts'
import { exampleRequest, scenarioClient } from './scenario-client.ts'

/** The cluster of a user's machines. Its `petrel client` runs the client of a scenario. */
export class OwnMembership extends FixedMembership {
  private readonly scenario: Scenario | undefined

  constructor(scenario: Scenario | undefined) {
    super()
    this.scenario = scenario
  }

  override nextSteps(layout: Layout, system: DeployedSystem): readonly string[] {
    const ofHttp = super.nextSteps(layout, system)
    if (ofHttp.length > 0 || this.scenario === undefined) return ofHttp
    const request = shellCommand([exampleRequest(this.scenario)])
    if (!runsInContainers(layout)) return [`npx ${clientCommandOf(layout, system, request)}`]
    const [first] = this.serversHere(layout, system)
    return [`${composeCommandOf(layout)} exec ${first} petrel client ${system.name} ${request}`]
  }

  runClient(layout: Layout, system: DeployedSystem, { words, options, address }: ClientCall): Promise<number> {
    const { name } = system
    if (this.scenario === undefined)
      throw new UsageError('no-client', `petrel client runs the client of a scenario, and ${name} has none here.`)
    if (address !== undefined || options.http !== undefined)
      throw new UsageError('other-option', `--address and --http do not apply to ${name}, which is not replicated.`)
    refuseContainers(layout, ['exec', 'n1', 'petrel', 'client', name, ...words])
    return scenarioClient({ layout, system, scenario: this.scenario }, words, options)
  }
}
