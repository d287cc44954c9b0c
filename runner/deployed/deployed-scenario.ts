/** Builds the scenario that runs a system's own commands on simulated Node.js. */
import type { Violation } from '../../checks/verdict.ts'
import { DEPLOYED_FAULT_KINDS, lengthFactorOf } from '../../explore/plan/deployed/moments.ts'
import { NETWORK } from '../../explore/scenario/define-scenario.ts'
import type {
  FaultMenu,
  NodeSpec,
  Scenario,
  ScenarioInput,
  Supervisor,
  Topology,
} from '../../explore/scenario/scenario.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import { deployedName } from '../project/deployed-name.ts'
import { Actor, PATIENCE_MS } from './site/actor.ts'
import type { ActorPlan, Deployment, Driver } from './site/driver.ts'
import { prepareFiles } from './site/preparation.ts'
import { inlineProgram } from './site/programs.ts'
import { Site } from './site/site.ts'
import { Stops } from './site/stops.ts'

const AUDITOR = 'auditor'
const CALM_AT = 0.75
/** Each step of an actor gives up by itself, so only a step that hangs reaches this limit. */
const MAX_RECOVERY_MS = 10 * PATIENCE_MS
/** Without the second of these kinds, a fault model rules out the first too. */
const IMPLIED_BY: Partial<Record<FaultKind, FaultKind>> = { deploy: 'kill', 'dns-failure': 'partition' }

export function scenarioOfDriver(original: Scenario, driver: Driver): Scenario {
  const { name, system = name, bugs, controls, known, definedIn, sourceFiles, prepare } = original
  return {
    system,
    bugs,
    controls,
    known,
    definedIn,
    sourceFiles,
    prepare,
    name: deployedName(name),
    about: `The deployed program of ${name}, on simulated Node.js`,
    defaults: driver.defaults,
    network: NETWORK,
    calmAt: CALM_AT,
    evidence: original.evidence,
    nodesAreGiven: true,
    hiddenState: true,
    deployed: { moments: driver.moments ?? [] },
    faults: faultModelOf(driver.faults ?? {}),
    properties: driver.properties,
    workload: (client, count, random, settings, choose) => {
      const durationMs = settings.durationMs * lengthFactorOf(choose)
      return driver.workload(client, count, random, { ...settings, durationMs }, choose)
    },
    topology: (input) => topologyOf(driver, input),
  } as Scenario
}

function faultModelOf(menu: FaultMenu): FaultMenu {
  const { kinds, without = [], bounds, roles, sparedRoles, maxDown, quorumRole } = menu
  const allows = (kind: FaultKind): boolean => (kinds?.includes(kind) ?? true) && !without.includes(kind)
  const isAllowed = (kind: FaultKind): boolean => {
    const general = IMPLIED_BY[kind]
    return general === undefined ? allows(kind) : allows(general) && !without.includes(kind)
  }
  const diskBytes = without.includes('small-disk') ? undefined : menu.diskBytes
  const limits = { bounds, roles, sparedRoles, maxDown, quorumRole, diskBytes }
  return { ...(limits as FaultMenu), kinds: DEPLOYED_FAULT_KINDS.filter(isAllowed), lostForGood: 0, cutsForGood: false }
}

function topologyOf(driver: Driver, input: ScenarioInput): Topology {
  const deployment = driver.deploy(input)
  const run = new DeployedRun(deployment, input)
  const hosts = deployment.hosts.map(({ id, role }): NodeSpec => ({ id, role, machine: () => run.site.machineOf(id) }))
  const actors = run.actors.map((plan) => run.specOf(plan))
  const sparedRoles = new Set([...actors.map(({ role }) => role), ...(driver.faults?.sparedRoles ?? [])])
  return {
    protocol: {},
    nodes: [...hosts, ...actors],
    faults: { sparedRoles: [...sparedRoles] },
    supervise: (world) => run.begin(world),
    limitExceeded: (nowMs) => run.describeHang(nowMs),
  }
}

class DeployedRun {
  readonly site: Site
  readonly actors: readonly ActorPlan[]
  private readonly deployment: Deployment
  private readonly unfinished: Set<NodeId>

  constructor(deployment: Deployment, { choose }: ScenarioInput) {
    this.deployment = deployment
    this.site = new Site({
      ...deployment.options,
      env: { ...deployment.options?.env, PETREL_STACK: '1' },
      isContainer: choose('container', [false, false, true]),
      disk: { strictDirectorySync: choose('strict directory sync', [false, true]) },
    })
    this.actors = [...deployment.actors, { id: AUDITOR, role: 'operator', run: (actor) => this.audit(actor) }]
    this.unfinished = new Set(this.actors.map(({ id }) => id))
  }

  specOf({ id, role, host = id, run }: ActorPlan): NodeSpec {
    const machine: NodeSpec['machine'] = () =>
      inlineProgram(this.site.optionsOn(host), async (program) => {
        // An exit would be listed in the summary, as that of a node is.
        program.references++
        await run(new Actor(this.site, program))
        this.unfinished.delete(id)
      })
    return { id, role, machine }
  }

  begin(world: World): Supervisor {
    const { hosts, preparation, options = {}, begin } = this.deployment
    const hostIds = hosts.map(({ id }) => id)
    const stops = new Stops(this.site)
    this.site.attach(world, hostIds)
    begin(this.site, prepareFiles(preparation, options))
    return {
      deadlineMs: Infinity,
      handled: (id) => stops.look(id),
      hasSettled: () => this.unfinished.size === 0,
      listGaps: () => [],
      explain: (violation) => this.explain(violation),
      annotate: (trace) => ({ ...trace, isDeployed: true }),
    }
  }

  describeHang(nowMs: number): string | undefined {
    if (nowMs < this.site.world.faultDriver.calmAtMs + MAX_RECOVERY_MS) return undefined
    return `${[...this.unfinished].join(', ')} had not finished ${MAX_RECOVERY_MS / 1000} s after the faults`
  }

  private async audit(actor: Actor): Promise<void> {
    await actor.sleepUntil(this.site.world.faultDriver.calmAtMs)
    await actor.waitFor(() => this.unfinished.size === 1)
    await this.deployment.audit(actor)
  }

  /** An operator's tasks are no operations, so a report would not list them. */
  private explain(violation: Violation): Violation {
    const operators = this.site.world.nodes.filter(({ role, id }) => role === 'operator' && id !== AUDITOR)
    const steps = operators.flatMap(({ id, output }) => [...new Set(output)].map((line) => `The ${id} ${line}.`))
    return { ...violation, because: [...violation.because, ...steps] }
  }
}
