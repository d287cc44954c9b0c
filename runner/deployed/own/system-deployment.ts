/** One deployed run of a scenario's system. */
import { samePlain } from '../../../checks/plain.ts'
import type { ClusterView } from '../../../checks/property.ts'
import { remark } from '../../../checks/remarks.ts'
import { OPERATOR, SPARE_ROLE } from '../../../explore/scenario/deployed.ts'
import type { NodeSpec, PlannedOperation, Scenario, ScenarioInput } from '../../../explore/scenario/scenario.ts'
import { GATEWAY_ROLE, OUTSIDE_ROLE, parseParameters } from '../../../explore/scenario/system-scenario.ts'
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { Cluster, RESTORED } from '../cluster/cluster.ts'
import { backUpAndRestore, changeMembers, RESTORED_DIRECTORY } from '../cluster/operator.ts'
import { type ClusterTask, tasksOf, withoutTasks } from '../cluster/tasks.ts'
import { type Actor, problemOf } from '../site/actor.ts'
import type { ActorPlan, Deployment } from '../site/driver.ts'
import { SERVES_AGAIN } from '../site/exits.ts'
import { DIRECTORY, type Files, filesUnder } from '../site/files.ts'
import type { Endpoint } from '../site/http.ts'
import type { Site } from '../site/site.ts'
import { deskOf, runCommandClient } from './command-workload.ts'
import { serveFake } from './fake-server.ts'
import { firstInputOf } from './first-input.ts'
import { endpointAt, GATEWAY_PORT } from './http-api.ts'
import { HttpWorkload } from './http-workload.ts'
import { listReads } from './reads.ts'
import { type Launch, launchOf, type SystemSource, withFakes } from './system-source.ts'
import type { Onlooker } from './visible-properties.ts'

export interface SystemOptions {
  /** Undefined for a bundled system, which the command knows by its name. */
  readonly source: SystemSource | undefined
  /** The statuses that the manual lists for the system's API. */
  readonly statuses?: readonly number[]
}

interface RunOptions extends SystemOptions {
  readonly hasRoutes: boolean
  readonly onlookers: WeakMap<ClusterView['nodes'], Onlooker>
}

const PARAMETERS_FILE = '/root/parameters.json'
const RESTORED_GATEWAY = 'restored-gateway'
const NOT_NODES: ReadonlySet<string> = new Set(['client', GATEWAY_ROLE, OUTSIDE_ROLE])

export class SystemDeployment implements Deployment {
  readonly options: Launch['options']
  readonly hosts: Deployment['hosts']
  readonly preparation: Deployment['preparation']
  readonly actors: readonly ActorPlan[]
  private readonly scenario: Scenario
  private readonly input: ScenarioInput
  private readonly run: RunOptions
  private readonly cluster: Cluster
  private readonly workload: HttpWorkload
  private readonly operations: readonly PlannedOperation[]
  private readonly gateways: readonly NodeId[]
  /** The hosts to which the scenario's clients send their requests. */
  private readonly entries: readonly NodeId[]
  private readonly usesTls: boolean
  private readonly parameters: unknown
  private readonly fakes = new Map<NodeId, unknown>()
  private reads: readonly PlainData[] = []

  constructor(scenario: Scenario, input: ScenarioInput, run: RunOptions) {
    const { definition, name } = scenario
    const { bug } = input.settings
    this.scenario = scenario
    this.input = input
    this.run = run
    this.workload = new HttpWorkload(scenario, input)
    this.operations = withoutTasks(input.operations)
    this.usesTls = input.choose('tls', [true, false])
    const { nodes } = scenario.topology({ ...input, operations: [] })
    const withRole = (role: string): readonly NodeSpec[] => nodes.filter((node) => node.role === role)
    this.gateways = withRole(GATEWAY_ROLE).map(({ id }) => id)
    this.entries = withRole('client')[0]?.peers ?? []
    const written = run.source && scenario.parametersOf?.(input.choose)
    this.parameters = definition && parseParameters(definition, written ?? definition.defaultParameters ?? {})
    const plain = run.source
      ? launchOf(name, run.source, bug !== undefined || !run.hasRoutes)
      : { commonWords: [], options: {} }
    const { commonWords, options } = definition ? withFakes(plain, definition, this.parameters) : plain
    const servers = nodes.filter(({ role }) => !NOT_NODES.has(role))
    const first = servers.filter(({ role }) => role === scenario.faults.quorumRole)
    this.cluster = new Cluster({
      system: definition?.name ?? name,
      nodes: [...new Set([...first, ...servers])].map(({ id, role }) => ({ id, role })),
      desks: run.hasRoutes ? [] : withRole('client').map(({ id }) => deskOf(id)),
      setUpWords: [...(this.usesTls ? [] : ['--insecure']), ...(written ? ['--parameters', PARAMETERS_FILE] : [])],
      commonWords,
      nodeWords: () => (bug === undefined ? [] : ['--bug', bug]),
    })
    this.options = options
    this.preparation = {
      commands: [this.cluster.setUpCommand],
      texts: { [PARAMETERS_FILE]: JSON.stringify(written ?? {}) },
    }
    this.hosts = [
      ...this.cluster.hosts,
      ...this.gateways.map((id) => ({ id, role: GATEWAY_ROLE })),
      ...(this.gateways.length > 0 ? [{ id: RESTORED_GATEWAY, role: SPARE_ROLE }] : []),
    ]
    this.actors = [
      ...withRole(OUTSIDE_ROLE).map((spec) => this.planFake(spec)),
      ...withRole('client').map(({ id }, client): ActorPlan => ({
        id,
        role: 'client',
        run: (actor) => this.runClient(actor, client),
      })),
      { id: OPERATOR, role: 'operator', run: (actor) => this.operate(actor) },
    ]
  }

  readonly begin = (site: Site, files: Files): void => {
    const { definition } = this.scenario
    const { nodes } = site.world
    const leftOut = (property: string): void => {
      const notice = `"${property}" looks inside the nodes, so only the sweep without --deployed checks it.`
      site.world.node(OPERATOR).notices.add(remark('stated limit', notice))
    }
    this.run.onlookers.set(nodes, { fakes: this.fakes, leftOut })
    const reads = definition === undefined ? [] : listReads(definition, this.parameters, this.operations)
    this.reads = reads.filter((read) =>
      samePlain(this.recordedInputOf({ id: 0, client: 0, atMs: 0, input: read }), read),
    )
    this.cluster.begin(site, files)
    for (const [index, id] of this.gateways.entries()) this.startGateway(site, id, files, `c${index + 1}`)
  }

  readonly audit = async (actor: Actor): Promise<void> => {
    const { reads, cluster, entries } = this
    await cluster.awaitReady(actor)
    const places = entries.includes(cluster.servers[0]!) ? cluster.currentServers : entries
    if (reads.length === 0 || places.length === 0) return
    // Each place gets a request, and each thing is read.
    for (let index = 0; index < Math.max(reads.length, places.length); index++) {
      const [input, host] = [reads[index % reads.length], places[index % places.length]!]
      await actor.insist(SERVES_AGAIN, `${host} answers`, async () => {
        const id = actor.invoke(input)
        const result = await this.workload.perform(actor, input, this.endpointOf(actor.site, host))
        actor.end(id, result)
        return problemOf(result)
      })
    }
  }

  private startGateway(site: Site, id: NodeId, files: Files, client: string, directory = DIRECTORY): void {
    site.install(id, filesUnder(files, `${directory}/configuration`))
    const words = this.cluster.words('client', ['--name', client, '--http', `0.0.0.0:${GATEWAY_PORT}`], directory)
    site.start(id, { kind: 'node', words })
  }

  private endpointOf(site: Site, host: NodeId): Endpoint {
    const node = this.gateways.includes(host) ? undefined : host
    return { ...endpointAt(site, { host, node, usesTls: this.usesTls }), statuses: this.run.statuses }
  }

  private planFake({ id, machine }: NodeSpec): ActorPlan {
    const { secrets = {} } = this.scenario.definition!.outside![id]!(this.parameters)
    const secretHeaders = Object.keys(secrets).map((header) => header.toLowerCase())
    return {
      id,
      role: OUTSIDE_ROLE,
      run: async ({ program }) => void this.fakes.set(id, serveFake(program, machine(), secretHeaders)),
    }
  }

  private recordedInputOf(operation: PlannedOperation): PlainData {
    const { nodes } = this.scenario.topology({ ...this.input, operations: [{ ...operation, atMs: 0 }] })
    return firstInputOf(nodes.filter(({ role }) => role === 'client')[operation.client]!.machine()) ?? operation.input
  }

  private runClient(actor: Actor, client: number): Promise<void> {
    const own = this.operations.filter((operation) => operation.client === client)
    if (this.run.hasRoutes)
      return this.workload.runClient(actor, client, own, (host) => this.endpointOf(actor.site, host))
    return runCommandClient(actor, this.cluster, own, (operation) => this.recordedInputOf(operation))
  }

  private async operate(actor: Actor): Promise<void> {
    for (const { atMs, task } of tasksOf<ClusterTask>(this.input.operations, OPERATOR)) {
      await actor.sleepUntil(atMs)
      await (task.kind === 'backup' ? this.backUp(actor) : changeMembers(actor, this.cluster, task))
    }
  }

  private async backUp(actor: Actor): Promise<void> {
    const { site } = actor
    const hasGateway = this.gateways.length > 0
    const place = hasGateway
      ? { host: RESTORED_GATEWAY, node: undefined }
      : { host: RESTORED, node: this.cluster.servers[0] }
    await backUpAndRestore(actor, this.cluster, {
      kind: 'backup',
      reads: this.reads,
      open: async (files) => {
        if (hasGateway) this.startGateway(site, RESTORED_GATEWAY, files, 'c1', RESTORED_DIRECTORY)
        const endpoint = (): Endpoint => endpointAt(site, { ...place, usesTls: true, directory: RESTORED_DIRECTORY })
        return (input) => this.workload.perform(actor, input, endpoint())
      },
    })
    if (hasGateway) site.retire(RESTORED_GATEWAY)
  }
}
