/** The steps of a model, written without the model checker's code. Each step changes a clone of the whole state. */
import type { ClusterView } from '../../../../checks/property.ts'
import type { RandomModel } from './random-model.ts'

export interface Packet {
  readonly from: string
  readonly to: string
  readonly message: { readonly type: string }
}

type Output = Packet | 'write' | 'sync' | 'exit'

export interface Node {
  readonly id: string
  readonly role: string
  up: boolean
  hasExited: boolean
  incarnation: number
  state: unknown
  isArmed: boolean
  fired: number
  backlog: Output[]
  /** The successive values of the only file, from the durable one on. */
  disk: { values: (number | null)[]; written: number; isSyncing: boolean }
}

export interface State {
  readonly nodes: Node[]
  packets: Packet[]
  readonly operations: Record<number, { after: string[]; output?: unknown }>
  readonly memories: unknown[]
  readonly left: Record<'drops' | 'duplicates' | 'kills' | 'powerLosses', number>
  isViolated: boolean
}

export type Pick = <Item>(items: readonly Item[]) => Item

export function viewOf({ nodes }: State): ClusterView {
  return { nowMs: 0, nodes, node: (id) => nodes.find((node) => node.id === id) }
}

export function isOrdered({ bounds }: RandomModel, packet: Packet): boolean {
  return bounds.network === 'ordered' || isReliable(packet)
}

function isReliable({ from, to, message }: Packet): boolean {
  return message.type === 'stream' || from === to
}

export function initialState(model: RandomModel): State {
  const { drops, duplicates, kills, powerLosses } = model.bounds
  const state: State = {
    nodes: model.system.nodes.map(({ id, role }) => ({
      id,
      role,
      up: false,
      hasExited: false,
      incarnation: 0,
      state: undefined,
      isArmed: false,
      fired: 0,
      backlog: [],
      disk: { values: [null], written: 0, isSyncing: false },
    })),
    packets: [],
    operations: {},
    memories: model.system.properties.map((property) => (property.kind === 'always' ? property.memory() : undefined)),
    left: { drops, duplicates, kills, powerLosses },
    isViolated: false,
  }
  for (const node of state.nodes) new NaiveStep(model, state, (items) => items[0]!).start(node)
  return state
}

export class NaiveStep {
  private readonly model: RandomModel
  private readonly state: State
  private readonly pick: Pick

  constructor(model: RandomModel, state: State, pick: Pick) {
    this.model = model
    this.state = state
    this.pick = pick
  }

  /** Takes the step that `pick` chooses, if there is any. */
  take(): void {
    const { nodes, packets } = this.state
    const steps = [
      ...nodes.flatMap((node) => this.stepsOfNode(node)),
      ...packets.flatMap((packet) => this.stepsOfPacket(packet)),
    ]
    if (steps.length > 0) this.pick(steps)()
  }

  start(node: Node): void {
    node.up = true
    node.incarnation++
    this.handle(node, (ctx) => (node.state = this.machineOf(node).start(ctx)))
  }

  private machineOf(node: Node) {
    return this.model.system.nodes.find(({ id }) => id === node.id)!.machine()
  }

  private stepsOfNode(node: Node): (() => void)[] {
    if (!node.up) return node.hasExited ? [] : [() => this.start(node)]
    const { left } = this.state
    const { timeouts } = this.model.bounds
    const steps: (() => void)[] = []
    if (node.isArmed && node.fired < timeouts)
      steps.push(() => {
        node.isArmed = false
        if (timeouts < Infinity) node.fired++
        this.handle(node, (ctx) => this.machineOf(node).onTimer!(node.state, ctx, 'tick'))
      })
    if (node.disk.isSyncing) steps.push(() => this.handle(node, () => completeSync(node)))
    if (node.role !== 'server') return steps
    if (left.kills > 0)
      steps.push(() => {
        left.kills--
        this.handle(node, () => this.stop(node))
      })
    if (left.powerLosses > 0)
      steps.push(() => {
        left.powerLosses--
        this.handle(node, () => this.stop(node))
        node.disk = { values: [this.pick(node.disk.values)], written: 0, isSyncing: false }
      })
    return steps
  }

  private stepsOfPacket(packet: Packet): (() => void)[] {
    const { state, model } = this
    const isInOrder = isOrdered(model, packet)
    const head = state.packets.find((one) => isOrdered(model, one) && one.from === packet.from && one.to === packet.to)
    if (isInOrder && head !== packet) return []
    const node = state.nodes.find(({ id }) => id === packet.to)!
    const remove = (): void => void (state.packets = state.packets.filter((one) => one !== packet))
    /** Returns false if the node ignores a datagram, which then stays in flight. */
    const receive = (): boolean => {
      const before = JSON.stringify(state)
      const hasWritten = this.handle(node, (ctx) =>
        this.machineOf(node).onMessage(node.state, ctx, packet.from, packet.message),
      )
      return isInOrder || hasWritten || JSON.stringify(state) !== before
    }
    const steps: (() => void)[] = []
    if (node.up)
      steps.push(() => {
        const { packets } = state
        if (isInOrder || model.bounds.network !== 'duplicating') remove()
        if (!receive()) state.packets = packets
      })
    if (isReliable(packet)) return steps
    if (node.up && state.left.duplicates > 0)
      steps.push(() => {
        if (receive()) state.left.duplicates--
      })
    if (state.left.drops > 0)
      steps.push(() => {
        state.left.drops--
        remove()
      })
    return steps
  }

  /** Runs a handler, its outputs and the properties. Returns whether it wrote to the disk. */
  private handle(node: Node, handler: (ctx: never) => unknown): boolean {
    const versions = node.disk.values.length
    try {
      handler(this.contextOf(node) as never)
    } catch {
      this.state.isViolated = true
      this.stop(node)
    }
    const hasWritten = node.disk.values.length > versions
    while (node.backlog.length > 0 && !node.disk.isSyncing) this.execute(node, node.backlog.shift()!)
    const { state } = this
    for (const [index, property] of this.model.system.properties.entries()) {
      if (property.kind === 'always')
        state.isViolated ||= property.check(viewOf(state), state.memories[index], node) !== undefined
      if (property.kind === 'history')
        state.isViolated ||= property.check(Object.values(state.operations) as never, viewOf(state)).verdict !== 'ok'
    }
    return hasWritten
  }

  private contextOf(node: Node): object {
    const { operations } = this.state
    const listAnswered = (): string[] => Object.keys(operations).filter((id) => 'output' in operations[Number(id)]!)
    return {
      self: node.id,
      random: { pick: this.pick },
      send: (to: string, message: Packet['message']) => node.backlog.push({ from: node.id, to, message }),
      setTimer: () => (node.isArmed = true),
      cancelTimer: () => (node.isArmed = false),
      exit: () => node.backlog.push('exit'),
      history: {
        invoke: (id: number) => (operations[id] = { after: listAnswered() }),
        ok: (id: number, output: unknown) => (operations[id]!.output = output),
      },
      disk: {
        read: () => node.disk.values.slice(-1),
        sync: () => node.backlog.push('sync'),
        write: (_path: string, _offset: number, [value]: Uint8Array) => {
          node.disk.values.push(value!)
          node.backlog.push('write')
        },
      },
    }
  }

  private execute(node: Node, output: Output): void {
    const { syncs, network } = this.model.bounds
    if (output === 'write') node.disk.written++
    else if (output === 'sync' && syncs === 'immediate') completeSync(node)
    else if (output === 'sync') node.disk.isSyncing = node.disk.written > 0
    else if (output === 'exit') {
      node.hasExited = true
      this.stop(node)
    } else {
      const isInFlight = this.state.packets.some((packet) => JSON.stringify(packet) === JSON.stringify(output))
      if (!isInFlight || network !== 'duplicating' || isOrdered(this.model, output)) this.state.packets.push(output)
    }
  }

  private stop(node: Node): void {
    Object.assign(node, { up: false, state: undefined, isArmed: false, backlog: [] })
    node.disk.values.length = node.disk.written + 1
    node.disk.isSyncing = false
    const survives = (packet: Packet): boolean => !isReliable(packet) || ![packet.from, packet.to].includes(node.id)
    this.state.packets = this.state.packets.filter(survives)
  }
}

function completeSync(node: Node): void {
  node.disk = { values: node.disk.values.slice(node.disk.written), written: 0, isSyncing: false }
}
