import type { Scenario, ScenarioInput, Settings } from '../../explore/scenario/scenario.ts'
import { HTTP_PROTOCOL } from '../../nodes/system/http/messages.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeMoment } from './moment.ts'

/** A recorded node that continues in the simulation. */
export interface CastNode extends NodeMoment {
  readonly role: string
}

/** A message that a recorded node sent before the cut. */
export interface FedMessage {
  readonly from: NodeId
  readonly bytes: Uint8Array
}

/** A node of the scenario that takes the place of an unrecorded service, and first handles what that was sent. */
export interface StandIn {
  readonly id: NodeId
  readonly messages: readonly FedMessage[]
}

/** How recorded nodes map to the nodes of a scenario. */
export interface Casting {
  readonly settings: Settings
  /** The recorded nodes that are not clients. Those of the quorum role come first. */
  readonly cast: readonly CastNode[]
  /** Recorded clients, which the scenario replaces with its own. */
  readonly replaced: readonly NodeId[]
  /** The scenario's nodes of the quorum role that are not in the recording. They stay down. */
  readonly missing: readonly NodeId[]
  readonly standIns: readonly StandIn[]
  /** Properties that cannot be checked on this branch. */
  readonly notJudged: readonly string[]
}

/** Maps the recorded nodes to a scenario's nodes. */
export function castingOf(scenario: Scenario, moments: readonly NodeMoment[], wanted: Partial<Settings>): Casting {
  const byDefault = rolesOf(scenario, { ...scenario.defaults, ...wanted, nodes: scenario.defaults.nodes })
  const quorumRole = scenario.faults.quorumRole ?? [...byDefault.values()][0]
  // A node whose role is unknown so far can only be a server of a cluster that is larger than the default.
  const servers = moments.filter(({ id, code }) => (byDefault.get(id) ?? code.role ?? quorumRole) === quorumRole)
  const settings = { ...scenario.defaults, ...wanted, nodes: wanted.nodes ?? Math.max(1, servers.length) }
  const roles = rolesOf(scenario, settings)
  const recorded = withRoles(scenario, settings, moments, roles)
  rejectOtherProtocol(scenario, settings, moments)
  const quorum = recorded.filter(({ role }) => role === quorumRole)
  if (quorum.length === 0)
    throw new UsageError(
      'no-servers',
      `The recording contains no server of ${scenario.name}, only ${moments.map(({ id }) => id).join(', ')}.`,
    )
  const cast = [...quorum, ...recorded.filter(({ role }) => role !== quorumRole && role !== 'client')]
  const unrecorded = [...roles].filter(([id]) => !moments.some((moment) => moment.id === id))
  const services = unrecorded.filter(([, role]) => role !== quorumRole && role !== 'client')
  const checksHistory = scenario.goingOn !== undefined
  return {
    settings,
    cast,
    replaced: recorded.filter((node) => !cast.includes(node)).map(({ id }) => id),
    missing: unrecorded.filter(([, role]) => role === quorumRole).map(([id]) => id),
    standIns: services.map(([id]) => standInOf(id, moments)).filter(({ messages }) => messages.length > 0),
    notJudged: checksHistory
      ? []
      : scenario.properties(settings).flatMap(({ kind, name }) => (kind === 'history' ? [name] : [])),
  }
}

/** The role of each of the scenario's nodes, in its order. */
export function rolesOf(scenario: Scenario, settings: Settings): ReadonlyMap<NodeId, string> {
  return new Map(scenario.topology(shapeOf(settings)).nodes.map(({ id, role }) => [id, role]))
}

/** Returns the recorded nodes in the scenario's order, followed by those that it lacks. */
function withRoles(
  scenario: Scenario,
  { nodes }: Settings,
  moments: readonly NodeMoment[],
  roles: ReadonlyMap<NodeId, string>,
): readonly CastNode[] {
  const known = [...roles.keys()].flatMap((id) => moments.find((moment) => moment.id === id) ?? [])
  return [...known, ...moments.filter(({ id }) => !roles.has(id))].map((moment) => {
    const role = roles.get(moment.id) ?? moment.code.role
    if (role !== undefined) return { ...moment, role }
    throw new UsageError(
      'unknown-node',
      `${moment.id} is in the recording, but ${scenario.name} with ${nodes} servers has only ${[...roles.keys()].join(', ')}. Choose a matching scenario with --scenario.`,
    )
  })
}

function rejectOtherProtocol(scenario: Scenario, settings: Settings, moments: readonly NodeMoment[]): void {
  // A scenario's clients may bypass the routes that the deployed nodes have.
  const protocol = { ...HTTP_PROTOCOL, ...scenario.topology(shapeOf(settings)).protocol }
  for (const { id, code } of moments) {
    const unknown = Object.keys(code.protocol).find((type) => !Object.hasOwn(protocol, type))
    if (unknown !== undefined)
      throw new UsageError(
        'other-protocol',
        `${id} was recorded with the message type ${unknown}, which ${scenario.name} does not use. Choose a matching scenario with --scenario.`,
      )
  }
}

function standInOf(id: NodeId, moments: readonly NodeMoment[]): StandIn {
  const sent = moments.flatMap(({ id: from, handledOutside }) =>
    handledOutside.filter(({ to }) => to === id).map(({ bytes, wallClock }) => ({ from, bytes, wallClock })),
  )
  return { id, messages: sent.sort((one, other) => one.wallClock - other.wallClock) }
}

function shapeOf(settings: Settings): ScenarioInput {
  return { settings, operations: [], choose: (_name, options) => options[0]! }
}
