import type {
  NodeSpec,
  PastOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { NodeMoment } from './moment.ts'

/** How recorded nodes map to the nodes of a scenario. */
export interface Casting {
  readonly settings: Settings
  /** Recorded nodes that continue in the simulation. */
  readonly cast: readonly NodeMoment[]
  /** Recorded clients, which the scenario replaces with its own. */
  readonly replaced: readonly NodeId[]
  /** Scenario nodes that are not in the recording. They stay down. */
  readonly missing: readonly NodeId[]
  /** Properties that cannot be checked on this branch. */
  readonly notJudged: readonly string[]
}

/** New operation ids start high, because servers may remember the recorded ids for deduplication. */
const FIRST_OPERATION = 1_000_000_000

/** Maps the recorded nodes to a scenario's nodes. */
export function castingOf(scenario: Scenario, moments: readonly NodeMoment[], wanted: Partial<Settings>): Casting {
  const rolesFor = (nodes: number): ReadonlyMap<NodeId, string> => {
    const { nodes: specs } = scenario.topology(shapeOf({ ...scenario.defaults, ...wanted, nodes }))
    return new Map(specs.map(({ id, role }) => [id, role]))
  }
  const isServer = (roles: ReadonlyMap<NodeId, string>, id: NodeId): boolean =>
    roles.get(id) === (scenario.faults.quorumRole ?? [...roles.values()][0])
  const byDefault = rolesFor(scenario.defaults.nodes)
  const isClient = (id: NodeId): boolean => byDefault.has(id) && !isServer(byDefault, id)
  const nodes = wanted.nodes ?? Math.max(1, moments.filter(({ id }) => !isClient(id)).length)
  const roles = rolesFor(nodes)
  rejectUnknownNodes(scenario, nodes, moments, roles)
  const cast = [...roles.keys()].flatMap(
    (id) => moments.find((moment) => moment.id === id && isServer(roles, id)) ?? [],
  )
  if (cast.length === 0)
    throw new UsageError(
      'no-servers',
      `The recording contains no server of ${scenario.name}, only ${moments.map(({ id }) => id).join(', ')}.`,
    )
  const settings = { ...scenario.defaults, ...wanted, nodes }
  const checksHistory = scenario.goingOn !== undefined
  return {
    settings,
    cast,
    replaced: moments.filter((moment) => !cast.includes(moment)).map(({ id }) => id),
    missing: [...roles.keys()].filter((id) => isServer(roles, id) && !cast.some((moment) => moment.id === id)),
    notJudged: checksHistory
      ? []
      : scenario.properties(settings).flatMap(({ kind, name }) => (kind === 'history' ? [name] : [])),
  }
}

function rejectUnknownNodes(
  scenario: Scenario,
  nodes: number,
  moments: readonly NodeMoment[],
  roles: ReadonlyMap<NodeId, string>,
): void {
  const unknownNode = moments.find(({ id }) => !roles.has(id))
  if (unknownNode !== undefined)
    throw new UsageError(
      'unknown-node',
      `${unknownNode.id} is in the recording, but ${scenario.name} with ${nodes} servers has only ${[...roles.keys()].join(', ')}. Choose a matching scenario with --scenario.`,
    )
  const { protocol } = scenario.topology(shapeOf({ ...scenario.defaults, nodes }))
  for (const { id, code } of moments) {
    const unknown = Object.keys(code.protocol).find((type) => !Object.hasOwn(protocol, type))
    if (unknown !== undefined)
      throw new UsageError(
        'other-protocol',
        `${id} was recorded with the message type ${unknown}, which ${scenario.name} does not use. Choose a matching scenario with --scenario.`,
      )
  }
}

function shapeOf(settings: Settings): ScenarioInput {
  return { settings, operations: [], choose: (_name, options) => options[0]! }
}

/**
 * Derives a scenario whose servers resume from their recorded state. Its clients, workload, faults and properties come
 * from the original scenario.
 */
export function branchScenario(
  scenario: Scenario,
  { settings, cast, missing }: Casting,
  recordedNames: ReadonlySet<NodeId>,
): Scenario {
  const { goingOn } = scenario
  const chosen = goingOn?.chosen ?? {}
  const gone = cast.filter(({ exitReason }) => exitReason !== undefined)
  const decided = (choose: ScenarioInput['choose']): ScenarioInput['choose'] => {
    return <T>(name: string, options: readonly T[]) =>
      Object.hasOwn(chosen, name) ? (chosen[name] as T) : choose(name, options)
  }
  const topology = (input: ScenarioInput): Topology => {
    const made = scenario.topology({ ...input, choose: decided(input.choose) })
    const { spawn } = made
    const newNodes = made.nodes.filter(({ id }) => !missing.includes(id) && !cast.some((one) => one.id === id))
    const maxLost = made.faults?.lostForGood ?? scenario.faults.lostForGood ?? (cast.length + missing.length - 1) >> 1
    const memberChanges = made.faults?.memberChanges ?? scenario.faults.memberChanges ?? []
    return {
      ...made,
      protocol: { ...made.protocol, ...cast[0]!.code.protocol },
      nodes: [
        ...cast.map((moment) => specOf(moment, made.nodes.find(({ id }) => id === moment.id)!.role)),
        ...newNodes.map((spec) => renamed(spec, recordedNames)),
      ],
      ...(spawn === undefined ? {} : { spawn: (index: number) => renamed(spawn(index), recordedNames) }),
      faults: {
        ...made.faults,
        // Missing and exited servers already count as permanently lost.
        lostForGood: Math.max(0, maxLost - missing.length - gone.length),
        // Recorded servers have their own options. An added server would not match them, and they might accept a
        // removal that the scenario's servers would reject.
        memberChanges: memberChanges.filter((change) => change === 'transfer'),
      },
      ...(goingOn === undefined ? {} : { history: () => historyOf(goingOn, cast, made, input) }),
    }
  }
  return {
    ...scenario,
    defaults: settings,
    nodesAreGiven: true,
    firstOperation: FIRST_OPERATION,
    topology,
    workload: (client, count, random, own, choose) => scenario.workload(client, count, random, own, decided(choose)),
    properties: (own) => scenario.properties(own).filter(({ kind }) => kind !== 'history' || goingOn !== undefined),
  }
}

function specOf({ id, code, disk, past }: NodeMoment, role: string): NodeSpec {
  return { id, role, machine: code.machine, disk, ...(past === undefined ? {} : { past }) }
}

/** Renames a new node whose name occurs in the recording, so that it gets no replies meant for the old one. */
function renamed(spec: NodeSpec, recordedNames: ReadonlySet<NodeId>): NodeSpec {
  return recordedNames.has(spec.id) ? { ...spec, id: `new-${spec.id}` } : spec
}

function historyOf(
  goingOn: NonNullable<Scenario['goingOn']>,
  cast: readonly NodeMoment[],
  { nodes }: Topology,
  { operations }: ScenarioInput,
): readonly PastOperation[] {
  const before = cast.map(({ id, state }) => ({ id, role: nodes.find((spec) => spec.id === id)!.role, state }))
  return goingOn.history(before, operations)
}
