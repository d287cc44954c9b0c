import { EventEmitter } from 'node:events'
import type { Program } from '../host/program.ts'
import { adopt } from '../host/realm/adopt.ts'

type Listener = (...items: unknown[]) => void
type EventListener = ((event: object) => void) | { handleEvent(event: object): void }
export type Transfer = Iterable<object> | { readonly transfer?: Iterable<object> } | null | undefined

/** A cloned message. Call it while the receiver is running, to get the value and transfer its ports. */
type Parcel = (receiver: Program) => unknown

const { structuredClone: clone } = globalThis
const openPorts = new WeakMap<Program, Set<SimulatedPort>>()

/** One end of a channel. As in Node, it delivers nothing until it has a listener, and then keeps its program alive. */
export class SimulatedPort extends EventEmitter {
  #other: SimulatedPort | undefined
  #owner!: Program
  readonly #wrapped = new Map<EventListener, Listener>()
  readonly #queue: Parcel[] = []
  #isStarted = false
  #isReferenced = false
  #isClosing = false
  #isClosed = false
  #handler: EventListener | null = null

  constructor(owner: Program) {
    super()
    this.#moveTo(owner)
    // A port in a message must be cloned as an empty object.
    for (const key of Object.keys(this)) Object.defineProperty(this, key, { enumerable: false })
  }

  static pair(one: Program, other: Program): readonly [SimulatedPort, SimulatedPort] {
    const [first, second] = [new SimulatedPort(one), new SimulatedPort(other)]
    first.#other = second
    second.#other = first
    return [first, second]
  }

  static pack(value: unknown, given?: Transfer): Parcel {
    const list = [...((given && (Symbol.iterator in given ? given : given.transfer)) ?? [])]
    const ports = list.filter((item) => item instanceof SimulatedPort)
    const transfer = list.filter((item) => !(item instanceof SimulatedPort)) as never[]
    const [box, marks] = clone([[value], ports as object[]] as const, { transfer })
    for (const port of ports) port.#detach()
    return (receiver) => {
      for (const port of ports) port.#moveTo(receiver)
      if (ports.length > 0) replaceIn(box, new Map(marks.map((mark, index) => [mark, ports[index]])))
      return adopt(box[0])
    }
  }

  /** `receiveMessageOnPort`. */
  static take(port: SimulatedPort): { message: unknown } | undefined {
    const parcel = port.#queue.shift()
    return parcel && { message: parcel(port.#owner) }
  }

  static send(from: SimulatedPort, to: SimulatedPort, parcel: Parcel): void {
    to.#queue.push(parcel)
    if (to.#isStarted) to.#schedule(from.#owner)
  }

  #detach(): void {
    this.removeAllListeners()
    this.unref()
    this.#isStarted = false
    openPorts.get(this.#owner)!.delete(this)
  }

  #moveTo(owner: Program): void {
    this.#owner = owner
    const ports = openPorts.get(owner) ?? new Set()
    if (!openPorts.has(owner)) owner.cleanups.push(() => ports.forEach((port) => port.close()))
    openPorts.set(owner, ports.add(this))
    this.on('removeListener', (event) => {
      if (event !== 'message' || this.listenerCount(event) > 0) return
      this.unref()
      this.#isStarted = false
    })
    this.on('newListener', (event) => {
      if (event !== 'message' || this.listenerCount(event) > 0) return
      this.ref()
      this.start()
    })
    if (this.#isClosing) this.#schedule(owner)
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    // `process.exit` unwinds the stack with an error, which a worker may catch and try to report.
    if (this.#owner.hasEnded) return
    const parcel = SimulatedPort.pack(value, transfer)
    if (this.#other !== undefined) SimulatedPort.send(this, this.#other, parcel)
  }

  #schedule(sender: Program): void {
    const owner = this.#owner
    const deliver = (): void => {
      if (!openPorts.get(owner)!.has(this)) return
      if (this.#isStarted && this.#queue.length > 0) this.emit('message', SimulatedPort.take(this)!.message)
      if (!this.#isClosing || this.#queue.length > 0) return
      this.#isClosed = true
      this.unref()
      openPorts.get(owner)!.delete(this)
      this.emit('close')
    }
    if (sender !== owner) owner.family.post(sender, owner, 'a message between threads or processes', deliver)
    else if (!owner.hasEnded)
      owner.family.members.find(({ program }) => program === owner)!.timers.setImmediate(deliver)
  }

  start(): void {
    if (this.#isStarted) return
    this.#isStarted = true
    this.#queue.forEach(() => this.#schedule(this.#owner))
  }

  close(done?: () => void): void {
    if (typeof done === 'function') this.once('close', done)
    this.#queue.length = 0
    for (const port of this.#other === undefined ? [this] : [this, this.#other]) {
      port.#other = undefined
      port.#isClosing = true
      port.#schedule(this.#owner)
    }
  }

  ref(): void {
    if (this.#isReferenced || this.#isClosed) return
    this.#owner.references++
    this.#isReferenced = true
  }

  unref(): void {
    if (this.#isReferenced) this.#owner.references--
    this.#isReferenced = false
  }

  hasRef(): boolean {
    return this.#isReferenced
  }

  get onmessage(): EventListener | null {
    return this.#handler
  }

  set onmessage(handler: EventListener | null) {
    if (this.#handler !== null) this.removeEventListener('message', this.#handler)
    this.#handler = handler
    if (handler !== null) this.addEventListener('message', handler)
  }

  addEventListener(type: string, listener: EventListener, options?: { readonly once?: boolean }): void {
    if (this.#wrapped.has(listener)) return
    const wrapped: Listener = (data) => {
      const event = { type, data, target: this, currentTarget: this }
      if (options?.once === true) this.removeEventListener(type, listener)
      if (typeof listener === 'function') Reflect.apply(listener, this, [event])
      else listener.handleEvent(event)
    }
    this.#wrapped.set(listener, wrapped)
    this.on(type, wrapped)
  }

  removeEventListener(type: string, listener: EventListener): void {
    const wrapped = this.#wrapped.get(listener)
    if (wrapped !== undefined) this.removeListener(type, wrapped)
    this.#wrapped.delete(listener)
  }
}

function replaceIn(root: object, replacements: ReadonlyMap<unknown, unknown>): void {
  const objects = new Set([root])
  for (const object of objects)
    for (const [key, value] of object instanceof Map ? object : Object.entries(object)) {
      if (!replacements.has(value)) {
        if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) objects.add(value as object)
      } else if (object instanceof Map) object.set(key, replacements.get(value))
      else Reflect.set(object, key as string, replacements.get(value))
    }
}

/** The open channels of each process, which its threads share. */
const broadcasts = new WeakMap<Program, Set<SimulatedBroadcast>>()

class SimulatedBroadcast extends SimulatedPort {
  readonly name: string
  readonly #all: Set<SimulatedBroadcast>

  constructor(program: Program, name: unknown) {
    super(program)
    let main = program
    while (main.isThread) main = main.parent!
    this.name = String(name)
    this.#all = broadcasts.get(main) ?? new Set()
    broadcasts.set(main, this.#all.add(this))
    this.ref()
  }

  override postMessage(value: unknown): void {
    if (!this.#all.has(this)) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError')
    for (const other of this.#all)
      if (other !== this && other.name === this.name) SimulatedPort.send(this, other, SimulatedPort.pack(value))
  }

  override close(): void {
    this.#all.delete(this)
    super.close()
  }
}

/** The global classes for messages within a process. */
export function messageChannelOf(program: Program): Readonly<Record<string, unknown>> {
  function MessageChannel(this: object): void {
    const [port1, port2] = SimulatedPort.pair(program, program)
    Object.assign(this, { port1, port2 })
  }
  class BroadcastChannel extends SimulatedBroadcast {
    constructor(name: unknown) {
      super(program, name)
    }
  }
  return { MessageChannel, MessagePort: SimulatedPort, BroadcastChannel }
}
