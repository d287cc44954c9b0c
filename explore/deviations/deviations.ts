import { Kind } from '../../sim/events/trace.ts'
import type { Fault, FaultNow, MessageName } from '../../sim/faults/faults.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { EventObserver, World } from '../../sim/world.ts'
import type { AllowedDeviations } from './allowed.ts'
import { type Model, RESTART_MS } from './model.ts'
import { type OpenFault, type Schedule, withFault, withStart } from './schedule.ts'

/** What the finder needs to know about the run that it observes. */
export interface ObservedRun {
  readonly world: World
  /** The decisions so far. */
  readonly schedule: Schedule
  canStartOperation(): boolean
}

interface SentMessage {
  readonly name: MessageName
  readonly sentUs: number
}

interface DeliveredMessage extends SentMessage {
  readonly arrivedUs: number
}

/** Observes a run, and lists each schedule that follows it up to some step and deviates there. */
export class DeviationFinder implements EventObserver {
  readonly found: Schedule[] = []
  private readonly run: ObservedRun
  private readonly model: Model
  private readonly allowed: AllowedDeviations
  /** By the number of the message. */
  private readonly sent: SentMessage[] = []
  private readonly duplicable: DeliveredMessage[] = []
  /** What has been offered at the current time. Several steps can share a time, and no fault falls between them. */
  private readonly offered = new Set<string>()
  private offeredAtUs = -1

  constructor(run: ObservedRun, model: Model) {
    const { world } = run
    this.run = run
    this.model = model
    this.allowed = model.allowed
    world.eventObserver = this
    world.network.onName = (name) => (this.sent[world.messages] = { name, sentUs: world.nowUs })
  }

  recorded(kind: number, node: SimulatedNode | undefined, _cause: number, _body: unknown, number = 0): void {
    const isStep = kind === Kind.deliver || kind === Kind.timer || kind === Kind.synced
    if (!isStep || node === undefined) return
    const message = kind === Kind.deliver ? this.sent[number] : undefined
    if (message !== undefined) this.addFaultsOfMessage(message, node)
    const beforeUs = this.run.world.nowUs - 1
    // Earlier steps belong to the runs that this one was derived from.
    if (beforeUs <= this.run.schedule.decidedUntilUs) return
    this.addCrashes(node, beforeUs)
    this.addEarlyOperation(beforeUs)
    const isOutsideInput = kind === Kind.timer ? node.role !== 'client' : message !== undefined
    if (isOutsideInput) this.addPause(node, beforeUs)
    if (message === undefined) return
    const sender = this.run.world.node(message.name.from)
    this.addPartition(sender, node, beforeUs)
    this.addPartition(node, sender, beforeUs)
  }

  /** Adds the deviations that need no step: a crash of any node, and a late copy of any datagram. */
  addDeviationsAtRest(atUs: number): void {
    for (const node of this.run.world.nodes) this.addCrashes(node, atUs)
    for (const message of this.duplicable) this.addDuplicate(message, atUs)
  }

  private addFaultsOfMessage(message: SentMessage, receiver: SimulatedNode): void {
    const { allowed } = this
    const { world, schedule } = this.run
    const { name, sentUs } = message
    const sender = world.node(name.from)
    const hasFault = schedule.faults.some((fault) => 'message' in fault && isSameMessage(fault.message, name))
    if (hasFault || allowed.isSpared(sender.role) || allowed.isSpared(receiver.role)) return
    const arrivedUs = world.nowUs
    const carrier = world.delivery.sockets.carrierOf(world.network.typeNamed(name.type))
    const delivered = { name, sentUs, arrivedUs }
    if (carrier === 'datagram') this.duplicable.push(delivered)
    if (arrivedUs <= schedule.decidedUntilUs) return

    const maxDelayUs = Math.min(allowed.maxDelayUs(carrier), this.timeLeftUs(arrivedUs))
    const mayLose = carrier === 'datagram' && allowed.hasRoom('drops', schedule.faults)
    const open =
      maxDelayUs > 0 ? { sinceUs: arrivedUs, latestEndUs: arrivedUs + maxDelayUs, mustEnd: !mayLose } : undefined
    const slower = (byUs: number): FaultNow => ({ kind: 'slow-message', message: name, byMs: byUs / 1000 })
    if (mayLose) this.add({ kind: 'lost-message', message: name }, sentUs, arrivedUs, open)
    else if (open !== undefined) this.add(slower(maxDelayUs), sentUs, arrivedUs, open)
    if (open === undefined && allowed.latencySpanUs > 0) this.add(slower(allowed.latencySpanUs), sentUs, arrivedUs)
    if (carrier === 'datagram') this.addDuplicate(delivered, arrivedUs + 1)
  }

  private addDuplicate({ name, sentUs, arrivedUs }: DeliveredMessage, atUs: number): void {
    const { allowed } = this
    const afterUs = atUs - arrivedUs
    const isInTime = afterUs <= Math.max(1, allowed.latencySpanUs, allowed.maxDelayUs('datagram'))
    if (isInTime && allowed.hasRoom('duplicates', this.run.schedule.faults))
      this.add({ kind: 'doubled-message', message: name, afterMs: afterUs / 1000 }, sentUs, atUs)
  }

  /** A kill keeps all unsynced writes. A power loss loses all of them, or only the last. */
  private addCrashes({ id, role, up, disk }: SimulatedNode, atUs: number): void {
    const { allowed } = this
    const { faults } = this.run.schedule
    if (!up || role === 'client' || !this.isFirstOffer(`crash ${id}`, atUs)) return
    const crash = { node: id, restartAfterMs: Math.min(RESTART_MS, allowed.maxOutageUs / 1000) }
    const mayKill = allowed.mayHit('kill', role) && allowed.hasRoom('kills', faults)
    const mayLosePower = allowed.mayHit('power-loss', role) && allowed.hasRoom('powerLosses', faults)
    const { unsyncedWrites } = disk
    const addPowerLoss = (keptWrites: number): void =>
      this.add({ kind: 'power-loss', ...crash, keptWrites }, atUs, atUs)
    if (mayKill) this.add({ kind: 'kill', ...crash }, atUs, atUs)
    else if (mayLosePower) addPowerLoss(unsyncedWrites)
    if (mayLosePower && unsyncedWrites > 0) addPowerLoss(0)
    if (mayLosePower && unsyncedWrites > 1) addPowerLoss(unsyncedWrites - 1)
  }

  private addEarlyOperation(atUs: number): void {
    const { run } = this
    if (!run.canStartOperation() || !this.isFirstOffer('operation', atUs)) return
    this.found.push({ ...withStart(run.schedule, atUs), deviations: run.schedule.deviations + 1 })
  }

  private addPause({ id, role }: SimulatedNode, atUs: number): void {
    if (!this.allowed.mayPause(role) || !this.isFirstOffer(`pause ${id}`, atUs)) return
    this.addOutage((forMs) => ({ kind: 'pause', node: id, forMs }), atUs)
  }

  /** Cuts a node off from the other servers. Clients still reach it, unless it is the only server. */
  private addPartition(node: SimulatedNode, peer: SimulatedNode, atUs: number): void {
    const { allowed } = this
    if (!allowed.mayPartition || node.role === 'client' || allowed.isSpared(node.role)) return
    const others = this.run.world.nodes.filter((one) => one !== node && !allowed.isSpared(one.role))
    const servers = others.filter(({ role }) => role !== 'client')
    const rest = servers.length > 0 ? servers : others
    if (!rest.includes(peer) || !this.isFirstOffer(`partition ${node.id}`, atUs)) return
    const groups = [[node.id], rest.map(({ id }) => id)]
    this.addOutage((forMs) => ({ kind: 'partition', groups, forMs }), atUs)
  }

  private addOutage(lasting: (forMs: number) => FaultNow, atUs: number): void {
    const forUs = Math.min(this.allowed.maxOutageUs, this.timeLeftUs(atUs))
    if (forUs > 0)
      this.add(lasting(forUs / 1000), atUs, atUs, { sinceUs: atUs, latestEndUs: atUs + forUs, mustEnd: false })
  }

  private add(fault: FaultNow, faultAtUs: number, decidedAtUs: number, open?: Omit<OpenFault, 'index'>): void {
    const { schedule } = this.run
    const numbered = { ...fault, id: schedule.faults.length + 1, atMs: faultAtUs / 1000 } as Fault
    this.found.push(withFault(schedule, numbered, decidedAtUs, open))
  }

  private timeLeftUs(atUs: number): number {
    return 1000 * this.model.plan.calmAtMs - atUs
  }

  private isFirstOffer(key: string, atUs: number): boolean {
    if (atUs !== this.offeredAtUs) this.offered.clear()
    this.offeredAtUs = atUs
    return this.offered.size < this.offered.add(key).size
  }
}

function isSameMessage(left: MessageName, right: MessageName): boolean {
  const isSameLink = left.from === right.from && left.to === right.to
  return (
    isSameLink && left.type === right.type && left.identity === right.identity && left.occurrence === right.occurrence
  )
}
