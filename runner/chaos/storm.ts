import { cameAbout, Moments } from '../../sim/faults/moments.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { ActiveFault } from './servers/injected-link-faults.ts'
import { type Crash, isCrash, makingOf, onLinksOf } from './real.ts'
import type { DownLimiter } from '../../sim/faults/down-limit.ts'

type Of<Kind extends Fault['kind']> = Extract<Fault, { readonly kind: Kind }>

/** The processes that faults are injected into. */
export interface FaultTarget {
  readonly ids: readonly NodeId[]
  readonly isServer: (id: NodeId) => boolean
  /** The node that an external service replaces, if any. */
  readonly service?: NodeId | undefined
  /** Returns false if the service cannot be restarted now. */
  readonly restartService?: () => boolean
  /** Replaces the set of active faults. */
  readonly setActiveFaults: (active: readonly ActiveFault[]) => void
  /** Returns false if the node was already down. */
  readonly crash: (fault: Crash) => boolean
  /** Sends SIGTERM to a server, and restarts it afterwards. Returns false if it was not up. */
  readonly deploy: (fault: Of<'deploy'>) => boolean
  readonly halt: (id: NodeId, isHalted: boolean) => void
  readonly reset: (from: NodeId, to: readonly NodeId[]) => void
  readonly spawn: (index: number) => void
  readonly changeMembers: (fault: Of<'members'>) => void
  /** Restarts all nodes that are down, except permanently lost ones. */
  readonly calm: () => void
}

/** Schedules a callback, which is cancelled when the run ends. */
export type After = (delayMs: Millis, act: () => void) => void

export interface StormPlan {
  readonly faults: readonly Fault[]
  readonly calmAtMs: Millis
  /** Enforces the fault model's `maxDown`. */
  readonly limiter?: DownLimiter | undefined
}

/** The fault injector for real processes. It starts and ends each planned fault, then begins the recovery phase. */
export class Storm {
  /** The number of faults injected, by kind. */
  readonly made = new Map<string, number>()
  /** The number of faults replaced by a weaker one, and of those skipped, by kind. */
  readonly madeInstead = new Map<string, number>()
  readonly notMade = new Map<string, number>()
  /** When each kind in `made` and `madeInstead` first took effect. */
  readonly firstFaultsMs = new Map<string, number>()
  /** The trace notes that the nodes have written. */
  readonly notes = new Set<string>()
  private readonly plan: StormPlan
  private readonly target: FaultTarget
  private readonly now: () => Millis
  private readonly after: After
  private readonly moments: Moments
  private readonly active = new Map<Fault, Millis>()
  private isCalm = false

  constructor(plan: StormPlan, target: FaultTarget, clock: { readonly now: () => Millis; readonly after: After }) {
    this.plan = plan
    this.target = target
    this.now = clock.now
    this.after = clock.after
    this.moments = new Moments(plan.faults)
  }

  begin(): void {
    const { faults, calmAtMs } = this.plan
    for (const fault of faults) {
      if ('message' in fault || fault.when?.occurrence !== undefined) continue
      this.after(fault.atMs, () => this.come(fault))
    }
    this.after(calmAtMs, () => this.calm())
  }

  /** Handles a machine's trace note, which can trigger faults or select their target. */
  noted(node: NodeId, note: string): void {
    this.notes.add(note)
    this.plan.limiter?.noted(node, note)
    for (const fault of this.moments.noted(node, note)) {
      if (this.now() + fault.atMs >= this.plan.calmAtMs) continue
      const plain = cameAbout(fault, node, this.now() + fault.atMs)
      this.after(fault.atMs, () => this.make(plain))
    }
  }

  private come(fault: Fault): void {
    if (fault.when === undefined) {
      this.make(fault)
      return
    }
    const target = this.moments.target(fault)
    if (target !== undefined) this.make(cameAbout(fault, target, this.now()))
  }

  private make(fault: Fault): void {
    if (this.isCalm && fault.forGood !== true) return
    if (this.plan.limiter?.admits(fault) === false) return
    if ('node' in fault && fault.node === this.target.service) {
      this.makeOnService(fault)
      return
    }
    const making = makingOf(fault, this.target.isServer)
    if (making === 'not made') {
      countIn(this.notMade, fault.kind)
      return
    }
    if (!this.apply(fault)) return
    this.countEffect(making === 'real' ? this.made : this.madeInstead, fault.kind)
  }

  private makeOnService(fault: Fault): void {
    if (isCrash(fault) && this.target.restartService?.() === true) {
      this.countEffect(this.made, 'rabbitmq-restart')
      return
    }
    const onLinks = onLinksOf(fault, this.target.ids)
    for (const one of onLinks?.faults ?? []) this.apply(one)
    if (onLinks === undefined) countIn(this.notMade, fault.kind)
    else this.countEffect(this.madeInstead, onLinks.as)
  }

  private countEffect(counts: Map<string, number>, kind: string): void {
    countIn(counts, kind)
    if (!this.firstFaultsMs.has(kind)) this.firstFaultsMs.set(kind, this.now())
  }

  /** Returns false if the target was already down. */
  private apply(fault: Fault): boolean {
    switch (fault.kind) {
      case 'kill':
      case 'power-loss':
      case 'crash-in-output':
      case 'crash-in-recovery':
        return this.target.crash(fault)
      case 'deploy':
        return this.target.deploy(fault)
      case 'stream-reset':
        this.reset(fault)
        return true
      case 'spawn':
        this.target.spawn(fault.index)
        return true
      case 'members':
        this.target.changeMembers(fault)
        return true
      default:
        if ('forMs' in fault) this.last(fault)
        return true
    }
  }

  private last(fault: Fault & { readonly forMs: Millis }): void {
    const endsAtMs = fault.forGood === true ? Infinity : Math.min(this.now() + fault.forMs, this.plan.calmAtMs)
    this.active.set(fault, endsAtMs)
    if (endsAtMs < Infinity) this.after(endsAtMs - this.now(), () => this.end(fault))
    this.changed(fault, true)
  }

  private end(fault: Fault): void {
    if (this.active.delete(fault)) this.changed(fault, false)
  }

  private changed(fault: Fault, isOn: boolean): void {
    if (fault.kind === 'pause') {
      if (isOn || !this.isHalted(fault.node)) this.target.halt(fault.node, isOn)
    }
    this.target.setActiveFaults(this.activeFaults())
  }

  isHalted(id: NodeId): boolean {
    return [...this.active.keys()].some((fault) => fault.kind === 'pause' && fault.node === id)
  }

  activeFaults(): readonly ActiveFault[] {
    const nowMs = this.now()
    // JSON cannot encode Infinity, so permanent faults get a duration longer than any run.
    return [...this.active].map(([fault, endsAtMs]) => ({ fault, leftMs: Math.min(endsAtMs - nowMs, 1e9) }))
  }

  private reset({ from, to }: Of<'stream-reset'>): void {
    for (const one of this.target.ids) {
      if (from !== undefined && !from.includes(one)) continue
      const peers = this.target.ids.filter((id) => id !== one && (to === undefined || to.includes(id)))
      this.target.reset(one, peers)
    }
  }

  /** Starts the recovery phase: ends all faults and restarts all nodes, except for permanent failures. */
  private calm(): void {
    this.isCalm = true
    for (const fault of this.active.keys()) if (fault.forGood !== true) this.end(fault)
    this.target.calm()
  }
}

function countIn(counts: Map<string, number>, kind: string): void {
  counts.set(kind, (counts.get(kind) ?? 0) + 1)
}
