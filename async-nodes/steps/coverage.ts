import type { StepCoverage } from '../../explore/scenario/survey.ts'
import type { Fault, FaultKind, Links } from '../../sim/faults/faults.ts'
import type { StepType } from '../../sim/faults/step-aims.ts'
import { BROWSER_ROLE } from '../../sim/faults/tab-faults.ts'
import { matches } from '../../sim/traffic/aimed-faults.ts'
import type { Conversation } from '../../sim/traffic/conversation.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import { NEWCOMER } from '../layout.ts'
import { describeKind, type NamedKind } from './kind-names.ts'
import { aimOf } from './survey.ts'
import { DISK_KINDS, MILD_KINDS } from '../../explore/sweep/step-coverage.ts'
import type { PendingTimer } from './process-sites.ts'
import { type FailureLog, RecoverySteps } from './recovery-steps.ts'

/** TCP hides these. */
const DATAGRAM_KINDS: ReadonlySet<FaultKind> = new Set(['loss', 'duplication', 'corruption'])
/** Faults of these kinds act once, when they begin, although they have a length. */
const ONE_TIME_KINDS: ReadonlySet<FaultKind> = new Set(['idle-drop', 'http-error'])
const LOCAL_TYPES: ReadonlySet<StepType> = new Set(['write', 'browser'])
/** Bounds the kinds that only faults reveal, in case their names are data. */
const MAX_NEW_KINDS = 20

/**
 * Follows which kinds of step meet a fault in one run. A step does if a fault is aimed at it, is active on its way, or
 * begins while it is in flight.
 */
export class StepCoverageLog implements TrafficObserver {
  private readonly world: World
  private readonly known: readonly NamedKind[]
  private readonly kinds = new Map<string, StepCoverage>()
  private readonly recovery: RecoverySteps
  private readonly recoveryKinds = new Map<string, StepCoverage>()
  private readonly recoverySteps = new WeakSet<Step>()
  /** The latest step on each connection. */
  private readonly inFlight = new Map<Conversation, Step>()

  constructor(world: World, known: readonly NamedKind[], unreachedTimers: readonly PendingTimer[], log: FailureLog) {
    this.recovery = new RecoverySteps(known, log)
    this.world = world
    this.known = known.filter(({ aim }) => aim.type !== 'action')
    for (const { label, aim } of this.known) this.kinds.set(label, untested(label, aim.type))
    for (const { site } of unreachedTimers) {
      const name = `whatever follows the distant timer at ${site?.label}`
      if (site !== undefined) this.kinds.set(name, { name, isTraffic: false, runsWithFault: 0 })
    }
    world.traffic!.observers.push(this)
  }

  list(): readonly StepCoverage[] {
    return [...this.kinds.values(), ...this.recoveryKinds.values()]
  }

  stepped(step: Step): void {
    if (step.node.id === NEWCOMER || step.peer?.id === NEWCOMER) return
    if (step.node.role === BROWSER_ROLE || step.peer?.role === BROWSER_ROLE) return
    if (this.recovery.includes(step)) this.recoverySteps.add(step)
    if (step.type === 'action') return
    this.add(step)
    if (this.world.calm) return
    if (step.conversation !== undefined) this.inFlight.set(step.conversation, step)
    if (step.peer?.up === false) this.meet(step)
    for (const fault of this.world.faultDriver.listActive())
      if (!ONE_TIME_KINDS.has(fault.kind) && affects(fault, step)) this.meet(step)
  }

  faultBegan(fault: Fault, aimed: Step | undefined): void {
    this.recovery.faultBegan()
    if (aimed !== undefined && !MILD_KINDS.has(fault.kind)) this.meet(aimed)
    // A delay holds up only what is sent after it has begun.
    if (aimed !== undefined || fault.kind === 'delay') return
    for (const [{ client }, step] of this.inFlight) {
      const { out, into } = client.flows!
      if (out.bytes + into.bytes > 0 && affects(fault, step)) this.meet(step)
    }
  }

  private add(step: Step): void {
    const name = this.nameOf(step)
    const isRecovery = this.recoverySteps.has(step)
    const kinds = isRecovery ? this.recoveryKinds : this.kinds
    const hasRoom = kinds.size < this.known.length + MAX_NEW_KINDS
    if (!kinds.has(name) && hasRoom)
      kinds.set(name, { ...untested(name, step.type), ...(isRecovery && { isRecovery }) })
  }

  /** A fault at a retry tests the ordinary step too, but not the other way round. */
  private meet(step: Step): void {
    const name = this.nameOf(step)
    for (const kinds of this.recoverySteps.has(step) ? [this.kinds, this.recoveryKinds] : [this.kinds]) {
      const kind = kinds.get(name)
      if (kind !== undefined) kinds.set(name, { ...kind, runsWithFault: 1 })
    }
  }

  private nameOf(step: Step): string {
    const kind = this.known.find(({ aim }) => matches(aim, step) && (aim.site !== undefined || !this.hasOwnSite(step)))
    // Only some runs locate a step, so a site would make two kinds of one.
    return kind?.label ?? describeKind(aimOf(step), undefined)
  }

  private hasOwnSite(step: Step): boolean {
    return this.known.some(({ aim }) => aim.site !== undefined && matches(aim, step))
  }
}

function untested(name: string, type: StepType): StepCoverage {
  return { name, isTraffic: !LOCAL_TYPES.has(type), runsWithFault: 0 }
}

function affects(fault: Fault, { type, node, peer }: Step): boolean {
  if (MILD_KINDS.has(fault.kind) || (DATAGRAM_KINDS.has(fault.kind) && type !== 'datagram')) return false
  if (DISK_KINDS.has(fault.kind)) return type === 'write' && 'node' in fault && fault.node === node.id
  if (peer === undefined) return false
  if ('node' in fault) return fault.node === node.id || fault.node === peer.id
  if (fault.kind === 'partition') {
    const [own, other] = [node, peer].map(({ id }) => fault.groups.filter((group) => group.includes(id)))
    return own!.length > 0 && other!.length > 0 && !own!.some((group) => other!.includes(group))
  }
  const { from, to } = fault as Links
  return (from?.includes(node.id) ?? true) && (to?.includes(peer.id) ?? true)
}
