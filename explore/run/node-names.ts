import { NOTED } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { namedIn, noSuchNode } from '../../sim/faults/unknown-nodes.ts'
import { planOperations, topologyOf } from '../plan/plan-run.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario, Settings, Topology } from '../scenario/scenario.ts'
import { renameNodes } from '../plan/nodes.ts'

/** Any non-ASCII character counts as a letter. */
const HAS_LETTER = /[A-Za-z\u0080-\uffff]/

/** The maximum number of nodes that a generated plan adds. */
const MAX_SPAWNED = 48
/** The seeds to sample. Node names can depend on the seed, and some plans take faults from other seeds. */
const SEEDS = Array.from({ length: 32 }, (_, index) => index + 1)

/**
 * Returns a predicate for the node names that can occur with these settings, including idle and spawned nodes. The
 * names are computed lazily, because most runs never need them.
 */
export function knownNames(scenario: Scenario, seed: number, settings: Settings): (id: NodeId) => boolean {
  let own: ReadonlySet<NodeId> | undefined
  let all: ReadonlySet<NodeId> | undefined
  return (id) => {
    own ??= namesOf(scenario, [seed], settings)
    if (own.has(id)) return true
    all ??= namesOf(scenario, SEEDS, settings)
    return all.has(id)
  }
}

/** A name that exists in a cluster of this size is not considered a typo. */
const LARGE = 16

/**
 * Handles a property's lookup of a missing node. The node may exist later, in other runs or in a larger cluster. Any
 * other name throws, because the property would silently check nothing. Names without letters are allowed as
 * placeholders for "no node".
 */
export function absentNode(
  scenario: Scenario,
  { seed, settings }: RunPlan,
  nodes: readonly { readonly id: NodeId }[],
): (id: NodeId) => undefined {
  const fine = new Set<NodeId>()
  const kindOf = (id: NodeId): string => id.replaceAll(/\d+/g, '#')
  const isKnown = (id: NodeId): boolean =>
    nodes.some((node) => kindOf(node.id) === kindOf(id)) ||
    knownNames(scenario, seed, settings)(id) ||
    knownNames(scenario, seed, { ...settings, nodes: LARGE, clients: LARGE })(id)
  return (id) => {
    if (fine.has(id)) return undefined
    if (typeof id === 'string' && HAS_LETTER.test(id) && !isKnown(id)) throw noSuchNode(id, nodes, 'view.node')
    fine.add(id)
    return undefined
  }
}

function namesOf(scenario: Scenario, seeds: readonly number[], settings: Settings): ReadonlySet<NodeId> {
  return new Set(
    seeds.flatMap((seed) => {
      const topology = topologyOf(scenario, seed, settings, planOperations(scenario, seed, settings))
      return [...topology.nodes, ...spawnedBy(topology)].map(({ id }) => id)
    }),
  )
}

function spawnedBy({ spawn, changeMembers, nodes }: Topology): readonly { readonly id: NodeId }[] {
  const indices = Array.from({ length: MAX_SPAWNED }, (_, index) => index)
  const node = nodes[0]?.id ?? ''
  return [
    ...(spawn === undefined ? [] : indices.map(spawn)),
    ...indices.flatMap((index) => changeMembers?.({ index, change: 'replace', node }) ?? []),
  ]
}

/** Removes a saved plan's references to nodes that the scenario no longer has. */
export function withoutUnknownNodes(scenario: Scenario, plan: RunPlan): RunPlan {
  const { faults, forks = [] } = plan
  const isKnown = knownNames(scenario, plan.seed, plan.settings)
  const inForks = forks.flatMap((fork) => ('node' in fork ? [fork.node] : []))
  const named = [
    ...new Set([...faults.flatMap(namedIn), ...inForks, ...faults.flatMap(({ when }) => when?.spares ?? [])]),
  ]
  const known = new Map(named.filter(isKnown).map((id) => [id, id]))
  if (named.every((id) => known.has(id) || id === NOTED)) return plan
  return {
    ...plan,
    faults: renameNodes(faults, known),
    forks: plan.forks?.filter((fork) => !('node' in fork) || known.has(fork.node)),
  }
}
