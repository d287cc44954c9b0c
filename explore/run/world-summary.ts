import type { World } from '../../sim/world.ts'
import { knownNames } from './node-names.ts'
import type { RunPlan, RunResult } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { messageFaults } from './message-faults.ts'
import type { RunMode } from './mode.ts'
import type { Doubt } from '../../checks/remarks.ts'

type WorldSummary = Pick<
  RunResult,
  | 'traceHash'
  | 'contents'
  | 'stateLagEvents'
  | 'checkpoints'
  | 'events'
  | 'messages'
  | 'messagesByType'
  | 'programStarts'
  | 'missedFaults'
  | 'facts'
  | 'lesson'
  | 'unknownNodes'
  | 'refusals'
  | 'notices'
  | 'doubts'
  | 'virtualMs'
  | 'operations'
  | 'faults'
  | 'nodesAtEnd'
  | 'messageFaults'
  | 'faultsOfMoments'
>

/** The part of a run's result that does not depend on its properties. */
export function summariseWorld(world: World, scenario: Scenario, plan: RunPlan, mode: RunMode): WorldSummary {
  const report = world.director?.report?.()
  const operations = { ok: 0, fail: 0, info: 0 }
  for (const { id, outcome } of world.history.operations) if (id >= 0) operations[outcome]++
  world.handlers.stateHashes.addFinal(world.nodes, world.hash)
  return {
    traceHash: world.hash.hex,
    contents: world.hash.contents,
    ...(mode.stateSampling && { stateLagEvents: world.handlers.stateHashes.longestLagEvents }),
    checkpoints: world.hash.checkpoints,
    events: world.hash.events,
    messages: world.messages,
    messagesByType: world.network.saidByType,
    programStarts: programStarts(world),
    missedFaults: world.director && (world.director.missedSteps ?? world.scheduler.faultsMissed),
    facts: report?.facts,
    lesson: report?.lesson,
    unknownNodes: listUnknownNodes(world, scenario, plan),
    refusals: world.delivery.sockets.refusals,
    notices: report === undefined ? world.nodes.flatMap(({ notices }) => [...notices]) : undefined,
    doubts: report === undefined ? listDoubts(world) : undefined,
    virtualMs: world.nowMs,
    operations,
    faults: Object.fromEntries(world.effects),
    nodesAtEnd: mode.nodesAtEnd === true ? world.nodes.map(({ id, up, state }) => ({ id, up, state })) : undefined,
    messageFaults: mode.recordFates === true ? messageFaults(plan, world.fates) : undefined,
    faultsOfMoments: world.faultDriver.cameAbout,
  }
}

/** Copies the parts of a result that would change if its world went on. */
export function detachedFromWorld(result: RunResult): RunResult {
  return {
    ...result,
    contents: result.contents?.slice(),
    checkpoints: result.checkpoints.slice(),
    refusals: result.refusals?.slice(),
    faultsOfMoments: result.faultsOfMoments.slice(),
    history: result.history.map((operation) => ({ ...operation })),
  }
}

/** Omits nodes that are spawned later or exist in other runs, since sending to those is not a mistake. */
function listUnknownNodes({ unknownNodes }: World, scenario: Scenario, plan: RunPlan): RunResult['unknownNodes'] {
  if (unknownNodes.size === 0) return undefined
  const isKnown = knownNames(scenario, plan.seed, plan.settings)
  const unknown = [...unknownNodes].filter(([id]) => !isKnown(id))
  return unknown.length === 0 ? undefined : Object.fromEntries(unknown)
}

function listDoubts({ nodes, secrets }: World): readonly Doubt[] {
  return nodes.flatMap(({ doubts }) =>
    [...doubts].map(([problem, remedy]) => ({ problem: secrets.mask(problem), remedy: secrets.mask(remedy) })),
  )
}

/** The total number of starts of Node.js programs. */
export function programStarts({ nodes }: World): number {
  let starts = 0
  for (const { machine, incarnation } of nodes) if (machine?.onKernel !== undefined) starts += incarnation
  return starts
}
