import type { AlwaysProperty } from '../../checks/property.ts'
import type { AnyMachine, ClientContext, NodeId, Tagged } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { Packet, RuleVerdict } from '../../sim/delivery/rules.ts'
import { Kind } from '../../sim/events/trace.ts'
import { World, type WorldOptions } from '../../sim/world.ts'
import { noteInWords, Teller, type Words } from './transcript-teller.ts'
import type { Command } from './transcript.ts'

/** The message latency. Syncs are instant unless the disk was slowed down. */
const HOP_MS = 1
const FOREVER_MS = 1e9
const MAX_ROUNDS = 200

/**
 * A world driven by transcript commands. Messages between servers are held until a command delivers, drops or
 * duplicates them. Each delivery takes 1 ms, and client requests and replies are instant. Every event and every
 * violated property is printed.
 *
 *     fire n1 election                 fire the timer now, regardless of its deadline
 *     deliver n1>n2,n3 AppendEntries   deliver held messages of these links and types (default: all)
 *     drop, duplicate                  like deliver, but drop or duplicate the messages
 *     stabilize                        deliver repeatedly until no messages remain
 *     pass 1000                        advance by 1000 ms, firing timers but delivering nothing
 *     run 1000                         advance by 1000 ms, delivering everything and printing only notes
 *     kill n1, lose-power n1, restart n1
 *     wipe n1                          restart with an empty disk
 *     slow-disk n1                     keep writes from becoming durable until the next restart
 *     cut n1,n2 n3                     partition the groups
 *     cut n1>n2                        block one direction
 *     heal                             remove all cuts
 */
export class TranscriptWorld {
  readonly world: World
  private readonly teller: Teller
  private readonly heard: (client: NodeId, message: Tagged) => void
  private held: Packet[] = []
  /** A packet is dropped if any of these predicates matches it. */
  private cuts: ((packet: Packet) => boolean)[] = []
  /** True while messages are delivered automatically. */
  private flowing = false
  private readonly notes: string[] = []
  private seenEvents = 0
  private restarts = 0

  /** `heard` is called with each message sent to a client. */
  constructor(
    options: Pick<WorldOptions, 'seed' | 'protocol' | 'nodes'>,
    words: Words,
    properties: readonly AlwaysProperty[],
    heard: (client: NodeId, message: Tagged) => void = () => {},
  ) {
    this.heard = heard
    this.teller = new Teller(words, properties)
    this.world = new World({
      ...options,
      network: { latencyMs: [HOP_MS, HOP_MS], loss: 0, duplication: 0 },
      syncMs: [0, 0],
      trace: true,
      observe: (node) => this.observe(node),
    })
    // Disables buggify, so no rare code path is forced.
    this.world.calm = true
    this.world.rule((packet) => this.judge(packet))
    this.advance(0)
  }

  /** Executes a system-independent command and returns its output. Returns undefined for any other command. */
  execute({ name, words, options }: Command): readonly string[] | undefined {
    const [first = '', second = ''] = words
    const perform: (() => void) | undefined = {
      fire: () => this.fire(first, second),
      deliver: () => this.deliver(words),
      drop: () => this.drop(words),
      duplicate: () => this.duplicate(words),
      stabilize: () => this.stabilize(words),
      pass: () => this.advance(millis(first)),
      run: () => this.flow(millis(first)),
      kill: () => this.world.inject({ kind: 'kill', node: this.server(first).id }),
      'lose-power': () => this.losePower(first),
      restart: () => this.restart(first, 'kept'),
      wipe: () => this.restart(first, 'empty'),
      'slow-disk': () => this.slowDisk(first),
      cut: () => this.cut(words),
      heal: () => void (this.cuts = []),
    }[name]
    if (perform === undefined) return undefined
    if (options.size > 0) throw new Error(`${name} has no options`)
    perform()
    this.advance(0)
    return this.tell()
  }

  /** Returns the output since the last call. */
  tell(): readonly string[] {
    return [...this.teller.take(), ...this.notes.splice(0)]
  }

  /** All servers, including those that are down. */
  get servers(): readonly SimulatedNode[] {
    return this.world.nodes.filter(({ role }) => role === 'server')
  }

  /** Delivers a client request immediately. */
  ask(client: NodeId, server: NodeId, message: Tagged): void {
    if (this.world.find(client) === undefined) {
      const machine: AnyMachine = { start: () => ({}), onMessage: () => {} }
      this.world.spawn({ id: client, role: 'client', machine: () => machine })
      this.advance(0)
    }
    this.say(client, this.server(server).id, message)
    this.advance(0)
  }

  /** Fires an armed timer now, regardless of its deadline. */
  private fire(id: NodeId, timer: string): void {
    const node = this.server(id)
    const armed = [...node.timers.values()].filter(({ deadlineUs }) => deadlineUs >= 0).map(({ key }) => key)
    if (!node.up || !armed.includes(timer)) {
      throw new Error(`${id} has no timer "${timer}" armed, but ${armed.join(', ') || 'none'}`)
    }
    this.world.record(Kind.timer, node, undefined, timer, 0, 0, 0, timer)
    this.world.handle(node, (machine, context) => {
      ;(context as ClientContext<Tagged, string>).cancelTimer(timer)
      machine.onTimer!(node.state, context, timer)
    })
  }

  /** Delivers the selected messages one at a time, letting each receiver finish before the next. */
  private deliver(words: readonly string[]): void {
    for (const chosen of this.take(this.chosen(words))) {
      this.world.release((packet) => packet === chosen)
      this.advance(HOP_MS)
    }
  }

  private drop(words: readonly string[]): void {
    for (const { from, to, message } of this.take(this.held.filter(choice(words)))) {
      this.teller.loses(from, to, message)
    }
  }

  /** The copies are queued after the messages already held. */
  private duplicate(words: readonly string[]): void {
    for (const { from, to, message } of this.chosen(words)) this.say(from, to, message)
  }

  /** Delivers the selected messages, including those sent in response, until none remain. */
  private stabilize(words: readonly string[]): void {
    for (let round = 0; round === 0 || this.held.some(choice(words)); round++) {
      if (round === MAX_ROUNDS) throw new Error(`messages bring forth messages, still after ${MAX_ROUNDS} rounds`)
      this.deliver(words)
    }
  }

  /** Advances time and delivers all messages, starting with the held ones. Prints only notes, with timestamps. */
  private flow(forMs: number): void {
    this.flowing = true
    this.held = []
    this.world.release()
    this.advance(forMs)
    this.flowing = false
    this.teller.take()
  }

  private losePower(id: NodeId): void {
    const torn = (): number => this.world.effects.get('torn-write') ?? 0
    const before = torn()
    this.world.inject({ kind: 'power-loss', node: this.server(id).id })
    this.tellNews()
    if (torn() > before) this.teller.say('a write is torn')
  }

  private restart(id: NodeId, disk: 'kept' | 'empty'): void {
    const node = this.server(id)
    if (node.up) throw new Error(`${id} is up`)
    node.slowSyncByUs = 0
    this.world.processes.startIn(node, 0, { cause: ++this.restarts, disk })
  }

  /** Keeps the node's writes from becoming durable until its next restart. */
  private slowDisk(id: NodeId): void {
    const { world } = this
    world.inject({ kind: 'slow-sync', node: this.server(id).id, byMs: FOREVER_MS, forMs: FOREVER_MS })
  }

  /**
   * `cut n1,n2 n3` partitions the groups, and `cut n1>n2` blocks one direction. Messages in flight on those links are
   * dropped.
   */
  private cut(words: readonly string[]): void {
    if (words.length === 0) throw new Error('say between whom')
    const links = words.filter((word) => word.includes('>'))
    const groups = words.filter((word) => !word.includes('>')).map((group) => group.split(','))
    for (const id of groups.flat()) this.server(id)
    if (links.length > 0) this.cuts.push(choice(links))
    this.cuts.push(({ from, to }) => {
      const one = groups.findIndex((group) => group.includes(from))
      const other = groups.findIndex((group) => group.includes(to))
      return one >= 0 && other >= 0 && one !== other
    })
    this.held = this.held.filter((packet) => !this.isCut(packet))
  }

  private isCut(packet: Packet): boolean {
    return this.cuts.some((cuts) => cuts(packet))
  }

  private server(id: NodeId): SimulatedNode {
    const node = this.servers.find((server) => server.id === id)
    if (node === undefined) throw new Error(`"${id}" is no server; ${this.servers.map((one) => one.id).join(', ')} are`)
    return node
  }

  /** Throws if no held message matches, since the transcript would then mislead its reader. */
  private chosen(words: readonly string[]): readonly Packet[] {
    const chosen = this.held.filter(choice(words))
    if (chosen.length === 0) throw new Error('no such message waits')
    return chosen
  }

  private take(packets: readonly Packet[]): ReadonlySet<Packet> {
    const chosen = new Set(packets)
    this.held = this.held.filter((packet) => !chosen.has(packet))
    return chosen
  }

  private say(from: NodeId, to: NodeId, message: Tagged): void {
    this.world.handle(this.world.node(from), (_machine, context) =>
      (context as ClientContext<Tagged>).send(to, message),
    )
  }

  private judge(packet: Packet): RuleVerdict {
    const { from, to, message } = packet
    const sender = this.world.node(from)
    if (sender.role === 'client') return { delayMs: 0 }
    this.tellNews()
    this.teller.facts(sender)
    const lost = this.isCut(packet)
    this.teller.sends(to, message, lost)
    if (lost) return 'drop'
    if (this.world.node(to).role === 'client') {
      this.heard(to, message)
      return 'drop'
    }
    if (this.flowing) return { delayMs: HOP_MS }
    this.held.push(packet)
    return 'hold'
  }

  private observe(node: SimulatedNode): void {
    const { world } = this
    this.tellNews()
    if (node.role !== 'server') return
    this.teller.changed(node, { nowMs: world.nowMs, nodes: world.nodes, node: (id) => world.find(id) })
  }

  /** Prints the trace events since the last call. */
  private tellNews(): void {
    const { events } = this.world.trace!
    for (; this.seenEvents < events.length; this.seenEvents++) {
      const event = events[this.seenEvents]!
      if (event.node !== undefined && this.world.node(event.node).role === 'client') continue
      this.teller.event(event)
      if (!this.flowing) continue
      for (const { event: note, detail } of event.notes) {
        this.notes.push(`${(event.atUs / 1000).toFixed(1)} ms, ${event.node}: ${noteInWords(note, detail)}`)
      }
    }
  }

  /** Processes all events that are due within `forMs`. */
  private advance(forMs: number): void {
    const { world } = this
    const untilMs = world.nowMs + forMs
    while (world.queue.length > 0 && world.queue.nextAtUs <= untilMs * 1000) {
      world.step()
      this.tellNews()
    }
    world.run(untilMs)
    this.tellNews()
  }
}

function millis(word: string): number {
  if (!/^\d+$/.test(word)) throw new Error('say for how many milliseconds')
  return Number(word)
}

/** Builds a packet filter: `n1>n2,n3` selects by link and `RequestVote` by type. No words means all packets. */
function choice(words: readonly string[]): (packet: Packet) => boolean {
  const links = words.filter((word) => word.includes('>')).map((word) => word.split('>').map((side) => side.split(',')))
  const types = words.filter((word) => !word.includes('>'))
  const matches = (side: readonly string[] | undefined, id: NodeId): boolean =>
    side?.includes('*') === true || side?.includes(id) === true
  return ({ from, to, message }) =>
    (links.length === 0 || links.some(([senders, receivers]) => matches(senders, from) && matches(receivers, to))) &&
    (types.length === 0 || types.includes(message.type))
}
