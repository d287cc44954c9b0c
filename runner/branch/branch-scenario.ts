import type { NodeSpec, Scenario, ScenarioInput, Topology } from '../../explore/scenario/scenario.ts'
import { decodeMessage } from '../../sim/encoding/wire.ts'
import type { PastMessage } from '../../sim/events/past.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { type Casting, type CastNode, type FedMessage, rolesOf } from './casting.ts'

/** New operation ids start high, because servers may remember the recorded ids for deduplication. */
const FIRST_OPERATION = 1_000_000_000

/** The names in a recording. */
export interface RecordedNames {
  /** Those of the recorded nodes, and of all that they exchanged messages with. */
  readonly all: ReadonlySet<NodeId>
  /** The unrecorded sources of requests. */
  readonly requesters: ReadonlySet<NodeId>
}

/**
 * Derives a scenario whose nodes resume from their recorded state. Its clients, fakes, workload, faults and properties
 * come from the original scenario.
 */
export function branchScenario(scenario: Scenario, casting: Casting, names: RecordedNames): Scenario {
  const { settings, cast, missing, replaced, standIns } = casting
  const { goingOn } = scenario
  const chosen = goingOn?.chosen ?? {}
  const quorumRole = cast[0]!.role
  const servers = cast.filter(({ role }) => role === quorumRole)
  const gone = servers.filter(({ exitReason }) => exitReason !== undefined)
  // A recording that lacks the last servers gives a smaller cluster, in which they are not counted as missing.
  const usualServers = [...rolesOf(scenario, scenario.defaults)].flatMap(([id, role]) =>
    role === quorumRole ? [id] : [],
  )
  const absentPeers = new Set([...names.requesters, ...replaced, ...missing, ...usualServers])
  const decided = (choose: ScenarioInput['choose']): ScenarioInput['choose'] => {
    return <T>(name: string, options: readonly T[]) =>
      Object.hasOwn(chosen, name) ? (chosen[name] as T) : choose(name, options)
  }
  const topology = (input: ScenarioInput): Topology => {
    const made = scenario.topology({ ...input, choose: decided(input.choose) })
    const { spawn } = made
    const protocol: Protocol = Object.assign({}, made.protocol, ...cast.map(({ code }) => code.protocol))
    const newNodes = made.nodes.filter(({ id }) => !missing.includes(id) && !cast.some((one) => one.id === id))
    const newSpecOf = (spec: NodeSpec): NodeSpec => {
      if (spec.role === 'client') return renamed(spec, names.all)
      const fed = standIns.find(({ id }) => id === spec.id)?.messages
      return fed === undefined ? spec : { ...spec, pastMessages: () => decoded(fed, spec.protocol ?? protocol) }
    }
    const maxLost =
      made.faults?.lostForGood ?? scenario.faults.lostForGood ?? (servers.length + missing.length - 1) >> 1
    const memberChanges = made.faults?.memberChanges ?? scenario.faults.memberChanges ?? []
    const before = cast.map(({ id, role, state }) => ({ id, role, state }))
    return {
      ...made,
      protocol,
      // What a real node has refused, its simulation must refuse in every run.
      decodesMessages: true,
      nodes: [...cast.map((node) => resumedSpecOf(node, absentPeers)), ...newNodes.map(newSpecOf)],
      ...(spawn === undefined ? {} : { spawn: (index: number) => renamed(spawn(index), names.all) }),
      faults: {
        ...made.faults,
        // Missing and exited servers already count as permanently lost.
        lostForGood: Math.max(0, maxLost - missing.length - gone.length),
        // Recorded servers have their own options. An added server would not match them, and they might accept a
        // removal that the scenario's servers would reject.
        memberChanges: memberChanges.filter((change) => change === 'transfer'),
      },
      ...(goingOn === undefined ? {} : { history: () => goingOn.history(before, input.operations) }),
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

function resumedSpecOf({ id, role, code, disk, past }: CastNode, absentPeers: ReadonlySet<NodeId>): NodeSpec {
  const { machine, protocol } = code
  return { id, role, machine, protocol, disk, absentPeers, ...(past === undefined ? {} : { past }) }
}

/** Renames a new node whose name occurs in the recording, so that it gets no replies meant for the old one. */
function renamed(spec: NodeSpec, recordedNames: ReadonlySet<NodeId>): NodeSpec {
  return recordedNames.has(spec.id) ? { ...spec, id: `new-${spec.id}` } : spec
}

/** Each run needs its own copies. A message that the receiver's schema refuses never reaches its machine. */
function decoded(messages: readonly FedMessage[], protocol: Protocol): readonly PastMessage[] {
  return messages.flatMap(({ from, bytes }) => {
    const result = decodeMessage(bytes, (type) => protocol[type]?.schema)
    return result.ok ? [{ from, message: result.message }] : []
  })
}
