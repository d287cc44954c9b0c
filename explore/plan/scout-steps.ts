import type { KernelEvent } from '../../sim/machine/kernel.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { KernelObserver } from '../../sim/process/kernel.ts'
import type { KernelCall } from '../../sim/process/process-kernel.ts'
import { World } from '../../sim/world.ts'
import type { Step } from '../faults/step-faults.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { topologyOf } from '../scenario/topology.ts'
import { createWorldOptions } from './world-options.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'

/** The start of a payload usually has its method, path or type, and the rest has its data. */
const SIGNATURE_BYTES = 20
const UNSAFE_METHOD = /^(?:POST|PUT|PATCH|DELETE)\b/

/** A step with a checksum of its payload. */
export interface ScoutedStep extends Step {
  readonly content: number
}

/** Runs the fault phase of a plan without its properties. Returns its steps after `fromMs`, in groups of similar ones. */
export function scoutSteps(scenario: Scenario, plan: RunPlan, fromMs: Millis): readonly (readonly ScoutedStep[])[] {
  const topology = topologyOf(scenario, plan.seed, plan.settings, plan.operations)
  const world = new World(createWorldOptions(scenario, plan, topology))
  const recorder = new StepRecorder(world, fromMs)
  world.kernels.observer = recorder
  world.delivery.onSend = (node, type, to) => recorder.add('send', node, to!.id, type)
  // The checked run validates the names in the plan.
  world.faultDriver.rejectUnknownNodes(() => true)
  world.run(plan.calmAtMs, () => world.findings.length > 0 || topology.limitExceeded?.(world.nowMs) !== undefined)
  world.kernels.dispose()
  return [...recorder.groups.values()]
}

class StepRecorder implements KernelObserver {
  readonly groups = new Map<string, ScoutedStep[]>()
  private readonly world: World
  private readonly fromMs: Millis
  /** The other end of each socket, by node. */
  private readonly peers = new Map<SimulatedNode, Map<number, NodeId>>()
  private readonly lastHeard = new Map<SimulatedNode, NodeId>()

  constructor(world: World, fromMs: Millis) {
    this.world = world
    this.fromMs = fromMs
  }

  called(node: SimulatedNode, call: KernelCall): void {
    if (call.call === 'sync-file') this.add('write', node, this.lastHeard.get(node) ?? node.id, '')
    if (call.call !== 'write') return
    const peer = this.peers.get(node)?.get(call.socket)
    if (peer === undefined || peer === node.id) return
    const signature = signatureOf(call.bytes)
    this.add(UNSAFE_METHOD.test(signature) ? 'request' : 'send', node, peer, signature, crc32(call.bytes))
  }

  heard(node: SimulatedNode, peer: SimulatedNode, event: KernelEvent): void {
    this.lastHeard.set(node, peer.id)
    if (event.kind !== 'connected' && event.kind !== 'accepted') return
    const sockets = this.peers.get(node) ?? new Map<number, NodeId>()
    this.peers.set(node, sockets.set(event.socket, peer.id))
  }

  add(kind: Step['kind'], node: SimulatedNode, peer: NodeId, signature: string, content = 0): void {
    const atMs = this.world.nowMs
    if (atMs < this.fromMs) return
    const key = JSON.stringify([kind, node.role, signature])
    if (!this.groups.has(key)) this.groups.set(key, [])
    this.groups.get(key)!.push({ kind, node: node.id, peer, atMs, content })
  }
}

/** The words at the start of a payload. They only spread the faults over the kinds of message, and decide no verdict. */
function signatureOf(bytes: Uint8Array): string {
  const start = String.fromCharCode(...bytes.subarray(0, SIGNATURE_BYTES))
  return start.match(/[a-z]{3,}/gi)?.join(' ') ?? ''
}
