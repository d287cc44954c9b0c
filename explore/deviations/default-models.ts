/** Chooses the configurations and workloads that a search by deviations explores. */
import type { PlainData } from '../../sim/machine/machine.ts'
import type { PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { FaultLimits } from './allowed.ts'
import { createModel, type Model, type ModelSetup, withLongestStart } from './model.ts'
import { Probe } from './probe.ts'
import { type Role, Workloads } from './workloads.ts'

/** Three servers have a majority and a minority. A fourth can join or leave. */
const SMALL_CLUSTER = 3
const CHANGING_CLUSTER = 4
/** No workload has more operations that could overlap. */
const MAX_CLIENTS = 4
/** Each seed has its own settings, operations and choice of servers. */
const SEEDS = 12
/** The number of random seeds to try. With three servers, they miss one of the servers in 1 of 1,000 workloads. */
const MAX_TRIED_SEEDS = 20

/** The cost of one deviation grows with the square of a run's length. A system within this can afford more workloads. */
const MAX_EVENTS_OF_SHORT_RUN = 50

const WRITE_AND_READ: readonly Role[] = ['write', 'read', 'final read']
/** The seeds take turns with these, unless runs are short. A second read shows a value that appears and disappears again. */
const LONGER_WORKLOADS: readonly (readonly Role[])[] = [
  ['write', 'write', 'read', 'read'],
  ['write', 'write', 'final read', 'final read'],
  ['write', 'write', 'write', 'final read'],
]
const CHANGE: readonly Role[] = ['write', 'other', 'read', 'final read']

/** What the user has fixed. */
export interface ModelRequest {
  readonly nodes?: number | undefined
  readonly clients?: number | undefined
  readonly operations?: number | undefined
  /** The inputs of the operations, in their order. */
  readonly inputs?: readonly PlainData[] | undefined
  readonly durationMs?: number | undefined
  readonly bug?: string | undefined
  readonly seed?: number | undefined
  readonly limits: FaultLimits
}

/** The models that get every deviation which the user asks for, and those that only add variety. */
export interface ChosenModels {
  readonly main: readonly Model[]
  readonly further: readonly Model[]
}

export function chooseModels(scenario: Scenario, request: ModelRequest): ChosenModels {
  const { defaults } = scenario
  const { inputs, operations, seed: firstSeed = 1 } = request
  const setupOf = (seed: number, maxNodes: number): ModelSetup => {
    const settings = settingsOf(scenario, request, maxNodes)
    return { scenario, settings, limits: request.limits, seed }
  }
  const first = setupOf(firstSeed, SMALL_CLUSTER)
  if (inputs !== undefined)
    return { main: atEachServer(first, planInputs(scenario, inputs, first.settings)), further: [] }
  const start = createModel(first)
  const hasOperations = first.settings.clients > 0 && (operations ?? defaults.operations) > 0
  if (hasOperations && operations !== undefined) {
    const roles = Array.from({ length: operations }, (_, index): Role => (2 * index < operations ? 'write' : 'read'))
    return { main: atEachServer(first, new Workloads(start).withRoles(roles)!.operations), further: [] }
  }
  const seeds = Array.from({ length: request.seed === undefined ? SEEDS : 1 }, (_, index) => firstSeed + index)
  const starts = seeds.map((seed) => (seed === firstSeed ? start : createModel(setupOf(seed, SMALL_CLUSTER))))
  if (!hasOperations) return { main: [withLongestStart(start)], further: starts.slice(1).map(withLongestStart) }

  const workloads = starts.map((model) => new Workloads(model))
  const [writeAndRead, ...short] = workloads.map((one) => one.withRoles(WRITE_AND_READ)!)
  const takesAll =
    seeds.length === 1 || new Probe(start).countEvents(writeAndRead!.operations) <= MAX_EVENTS_OF_SHORT_RUN
  const longer = workloads.flatMap((one, index) => {
    const own = takesAll ? LONGER_WORKLOADS : [LONGER_WORKLOADS[index % LONGER_WORKLOADS.length]!]
    return own.map((roles) => one.withRoles(roles)!)
  })
  const changing = seeds.flatMap((seed, index) => {
    const setup = setupOf(seed, CHANGING_CLUSTER)
    const isLarger = setup.settings.nodes > first.settings.nodes
    return (isLarger ? new Workloads(createModel(setup)) : workloads[index]!).withRoles(CHANGE) ?? []
  })
  return { main: [start, writeAndRead!], further: [...short, ...longer, ...changing] }
}

function settingsOf({ defaults }: Scenario, request: ModelRequest, maxNodes: number): Settings {
  const { bug = defaults.bug, inputs, operations = 0 } = request
  const minClients = (inputs?.length ?? operations) > 0 ? 1 : 0
  const wantedClients = Math.max(minClients, Math.min(defaults.clients, MAX_CLIENTS))
  const clients = request.clients ?? (inputs === undefined ? wantedClients : Math.min(inputs.length, wantedClients))
  return {
    nodes: request.nodes ?? Math.min(defaults.nodes, maxNodes),
    clients,
    operations: inputs?.length ?? Math.max(defaults.operations, operations),
    durationMs: request.durationMs ?? defaults.durationMs,
    ...(bug === undefined ? {} : { bug }),
  }
}

/** The clients take turns, and the operations are spread over the fault phase. */
export function planInputs(
  { firstOperation = 0, calmAt }: Scenario,
  inputs: readonly PlainData[],
  { clients, durationMs }: Settings,
): readonly PlannedOperation[] {
  if (clients === 0 && inputs.length > 0) throw new UsageError('bad-option', 'A workload needs at least one client.')
  const gapMs = (durationMs * calmAt) / (inputs.length + 1)
  return inputs.map((input, index) => ({
    id: firstOperation + index,
    client: index % clients,
    atMs: Math.ceil((index + 1) * gapMs),
    input,
  }))
}

/** Returns a model for each server that the last operation can go to, since a stale read may happen at only one. */
export function atEachServer(setup: ModelSetup, operations: readonly PlannedOperation[]): readonly Model[] {
  const byServer = new Map<string | undefined, Model>()
  for (let attempt = 0; attempt < MAX_TRIED_SEEDS && byServer.size < Math.max(1, setup.settings.nodes); attempt++) {
    const model = createModel({ ...setup, luck: setup.seed + attempt })
    const server = new Probe(model).findLastServer(operations)
    if (!byServer.has(server)) byServer.set(server, { ...model, operations })
  }
  return [...byServer.values()]
}
