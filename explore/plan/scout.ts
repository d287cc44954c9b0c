import type { History } from '../../checks/history.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { World } from '../../sim/world.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { topologyOf } from '../scenario/topology.ts'
import { createWorldOptions } from './world-options.ts'

/** The kinds of trace event that reveal a step of a protocol. Machines without notes still send and receive. */
export const EVENT_SOURCES = ['note', 'send', 'receive'] as const
export type EventSource = (typeof EVENT_SOURCES)[number]

export interface Occurrence {
  readonly node: NodeId
  readonly atMs: Millis
}

export interface ScoutedRun {
  /** What the nodes other than clients did, by the text of the note or the type of the message. */
  readonly events: Readonly<Record<EventSource, ReadonlyMap<string, readonly Occurrence[]>>>
  /** The plan's faults, with times and nodes in place of triggers. */
  readonly faults: readonly Fault[]
  readonly history: History
}

/**
 * The share of the fault phase that is searched for events. The rest is needed to interrupt a node and to give it its
 * role back.
 */
const SCOUTED_SHARE = 0.65

/** Removes the numbers from a note, so that notes that differ only in numbers are one kind of event. */
export function removeNumbers(note: string): string {
  return note.replaceAll(/\d+/g, '')
}

/** Runs the beginning of a plan without its properties, and lists what happened. */
export function scoutRun(scenario: Scenario, plan: RunPlan): ScoutedRun {
  const events: Record<EventSource, Map<string, Occurrence[]>> = {
    note: new Map(),
    send: new Map(),
    receive: new Map(),
  }
  const topology = topologyOf(scenario, plan.seed, plan.settings, plan.operations)
  const sparedRoles = topology.faults?.sparedRoles ?? scenario.faults.sparedRoles ?? []
  const record = (byName: Map<string, Occurrence[]>, name: string, node: SimulatedNode): void => {
    const isSpawned = node.index >= topology.nodes.length
    if (node.role === 'client' || isSpawned || sparedRoles.includes(node.role)) return
    if (!byName.has(name)) byName.set(name, [])
    byName.get(name)!.push({ node: node.id, atMs: world.nowMs })
  }
  const world: World = new World({
    ...createWorldOptions(scenario, plan, topology),
    noted: (node, note) => record(events.note, removeNumbers(note), node),
    observe: (node) => {
      const { peer, input } = world.handlers
      if (peer !== undefined && typeof input === 'object') record(events.receive, input.type, node)
    },
  })
  world.delivery.onSend = (node, type) => record(events.send, type, node)
  // The checked run validates the names in the plan.
  world.faultDriver.rejectUnknownNodes(() => true)
  const isOver = (): boolean => world.findings.length > 0 || topology.limitExceeded?.(world.nowMs) !== undefined
  world.run(SCOUTED_SHARE * plan.calmAtMs, isOver)
  world.kernels.dispose()
  const timedFaults = plan.faults.filter(({ when }) => when === undefined)
  return { events, faults: [...timedFaults, ...world.faultDriver.cameAbout], history: world.history.operations }
}
