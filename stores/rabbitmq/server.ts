import { flush } from '../../nodes/broker/log/log.ts'
import type { Kernel, KernelEvent, SignalEvent } from '../../sim/machine/kernel.ts'
import type { Context } from '../../sim/machine/machine.ts'
import type { ProcessKernel } from '../../sim/process/process-kernel.ts'
import {
  amqpDecoder,
  type AmqpMessage,
  encodeContent,
  encodeHeartbeat,
  encodeMethod,
  MAX_FRAME_BYTES,
} from '../../sim/protocols/amqp/frames.ts'
import { METHODS } from '../../sim/protocols/amqp/methods.ts'
import { type Field, fieldOf } from '../../sim/protocols/amqp/values.ts'
import { type Decoder } from '../../sim/protocols/decoder.ts'
import { type Baseline, canRestore, restore } from './baseline.ts'
import { Channel, type Send } from './channel.ts'
import { AmqpError, notModelled } from './errors.ts'
import { Model, type ModelTimer } from './model.ts'
import type { AmqpQueue } from './queue-options.ts'
import { concatBytes } from '../../sim/encoding/bytes.ts'

export type ServerTimer =
  | ModelTimer
  | 'expiry'
  | 'restore'
  | { readonly type: 'heartbeat' | 'timeout'; readonly socket: number }
export type ServerContext = Context<never, ServerTimer> & { readonly kernel: Kernel }

interface Peer {
  readonly socket: number
  readonly decoder: Decoder<AmqpMessage>
  /** A channel that the server has closed ignores methods until the client acknowledges that. */
  readonly channels: Map<number, Channel | 'closing'>
  phase: 'opening' | 'open' | 'closing'
  frameBytes: number
  heartbeatMs: number
}

/** A request to bring back a baseline. */
interface Restoration {
  readonly baseline: Baseline
  /** Undefined until it has been tried. */
  hasSucceeded?: boolean
}

const PORT = 5672
const MIN_FRAME_BYTES = 4096
const HANDSHAKE_TIMEOUT_MS = 10_000
const CLOSE_TIMEOUT_MS = 30_000
const MISSED_HEARTBEATS = 2
const TUNING = { channelMax: 2047, frameMax: MAX_FRAME_BYTES, heartbeat: 60 }
const CAPABILITIES = [
  'publisher_confirms',
  'basic.nack',
  'consumer_cancel_notify',
  'per_consumer_qos',
  'direct_reply_to',
]
const GREETING = {
  versionMinor: 9,
  mechanisms: 'PLAIN AMQPLAIN',
  locales: 'en_US',
  peerProperties: new Map<string, Field>([
    ['product', fieldOf('RabbitMQ')],
    ['version', fieldOf('3.10.8')],
    ['platform', fieldOf('Petrel model')],
    ['capabilities', { table: new Map(CAPABILITIES.map((name) => [name, fieldOf(true)])) }],
  ]),
}

/** Serves AMQP connections for one start of the node. */
export class Server {
  readonly model: Model
  private readonly ctx: ServerContext
  private readonly peers = new Map<number, Peer>()
  private readonly channels = new Map<string, Channel>()
  private restoration: Restoration | undefined
  private virtualHost: string | undefined

  constructor(ctx: ServerContext) {
    this.ctx = ctx
    this.model = new Model(ctx)
    ctx.kernel.listen(PORT)
    this.advance()
  }

  onKernel(event: KernelEvent | SignalEvent): void {
    if (event.kind === 'signal') return this.shutDown()
    if (event.kind === 'accepted') return this.accept(event.socket)
    const peer = 'socket' in event ? this.peers.get(event.socket) : undefined
    if (peer === undefined) return
    if (event.kind === 'data') this.receive(peer, event.bytes)
    else if (event.kind === 'ended' || event.kind === 'failed') this.disconnect(peer)
    this.advance()
  }

  onTimer(timer: ServerTimer): void {
    const { broker } = this.model
    if (timer === 'log') flush(broker)
    else if (timer === 'deliver') for (const name of broker.state.queues.keys()) broker.touched.add(name)
    else if (timer === 'restore') this.restore(this.restoration!)
    else if (timer === 'expiry') this.closeOverdueChannels()
    else {
      const peer = this.peers.get(timer.socket)!
      if (timer.type === 'timeout') this.disconnect(peer)
      else this.write(peer, encodeHeartbeat())
    }
    this.advance()
  }

  /** Call this from outside the node's handlers. The work follows in an event of the node, because it writes to its disk. */
  requestRestoration(baseline: Baseline): Restoration {
    this.restoration = { baseline }
    ;(this.ctx.kernel as ProcessKernel).wake('restore')
    return this.restoration
  }

  private restore(restoration: Restoration): void {
    const { broker } = this.model
    restoration.hasSucceeded = canRestore(broker, restoration.baseline)
    if (restoration.hasSucceeded) restore(broker, restoration.baseline)
    this.model.sync()
  }

  private accept(socket: number): void {
    const untuned = { frameBytes: MAX_FRAME_BYTES, heartbeatMs: 0 }
    this.peers.set(socket, { socket, decoder: amqpDecoder(), channels: new Map(), phase: 'opening', ...untuned })
    this.ctx.setTimer({ type: 'timeout', socket }, HANDSHAKE_TIMEOUT_MS)
  }

  private receive(peer: Peer, bytes: Uint8Array): void {
    for (const message of peer.decoder.push('client', bytes)) {
      this.advance()
      try {
        if (message.channel === 0) this.onConnectionMethod(peer, message)
        else if (peer.phase !== 'closing') this.onChannelMethod(peer, message)
      } catch (error) {
        if (!(error instanceof AmqpError)) throw error
        this.closeWith(error, peer, error.code < 500 ? message.channel : 0, message.name)
      }
      if (!this.peers.has(peer.socket)) return
    }
    if (peer.phase === 'open' && peer.heartbeatMs > 0)
      this.ctx.setTimer({ type: 'timeout', socket: peer.socket }, MISSED_HEARTBEATS * peer.heartbeatMs)
    if (!peer.decoder.isBroken) return
    if (peer.decoder.startOfNext('client') === 0) throw notModelled('protocols other than AMQP 0-9-1 without TLS')
    this.closeWith(new AmqpError(501, 'invalid frame'), peer, 0)
    this.disconnect(peer)
  }

  private onConnectionMethod(peer: Peer, { name, fields }: AmqpMessage): void {
    const send = this.sender(peer, 0)
    switch (name) {
      case 'heartbeat':
        return
      case 'protocol-header':
        return send('connection.start', GREETING)
      case 'connection.start-ok':
        return send('connection.tune', TUNING)
      case 'connection.tune-ok':
        if (fields.frameMax < MIN_FRAME_BYTES || fields.frameMax > MAX_FRAME_BYTES)
          throw new AmqpError(530, `frame_max must be between ${MIN_FRAME_BYTES} and ${MAX_FRAME_BYTES}`)
        peer.frameBytes = fields.frameMax
        peer.heartbeatMs = fields.heartbeat * 1000
        return
      case 'connection.open':
        if (peer.phase !== 'opening') return
        if ((this.virtualHost ??= fields.virtualHost) !== fields.virtualHost)
          throw notModelled('more than one virtual host')
        peer.phase = 'open'
        this.ctx.cancelTimer({ type: 'timeout', socket: peer.socket })
        return send('connection.open-ok')
      case 'connection.close':
        this.beginClosing(peer)
        return send('connection.close-ok')
      case 'connection.close-ok':
        return this.disconnect(peer)
      default:
        throw notModelled(name)
    }
  }

  private onChannelMethod(peer: Peer, message: AmqpMessage): void {
    const { channel: number, name } = message
    const channel = peer.channels.get(number)
    const send = this.sender(peer, number)
    if (channel === undefined) {
      if (name !== 'channel.open' || peer.phase !== 'open') throw new AmqpError(504, "expected 'channel.open'")
      if (number > TUNING.channelMax) throw new AmqpError(530, 'the number of channels has reached channel_max')
      peer.channels.set(number, new Channel(this.model, this.channels, peer.socket, number, send))
      send('channel.open-ok')
    } else if (channel === 'closing') {
      if (name === 'channel.close') send('channel.close-ok')
      if (name === 'channel.close-ok') peer.channels.delete(number)
    } else if (name === 'channel.close') {
      channel.close()
      peer.channels.delete(number)
      send('channel.close-ok')
    } else if (name === 'channel.open') throw new AmqpError(504, "second 'channel.open' seen")
    else channel.fromClient(message)
  }

  private advance(): void {
    const { ctx, model } = this
    let delayMs = model.advance() - ctx.wallClock
    for (const [client, reply] of model.replies.splice(0)) this.channels.get(client)?.fromBroker(reply)
    for (const { ackDeadlineMs } of this.channels.values()) delayMs = Math.min(delayMs, ackDeadlineMs - ctx.now)
    if (delayMs === Infinity) ctx.cancelTimer('expiry')
    else ctx.setTimer('expiry', Math.max(1, Math.ceil(delayMs)))
  }

  private closeOverdueChannels(): void {
    for (const peer of this.peers.values())
      for (const [number, channel] of peer.channels)
        if (channel !== 'closing' && channel.ackDeadlineMs <= this.ctx.now)
          this.closeWith(new AmqpError(406, `delivery acknowledgement on channel ${number} timed out`), peer, number)
  }

  /** Channel 0 stands for the whole connection. */
  private closeWith({ code, message }: AmqpError, peer: Peer, number: number, method = ''): void {
    const fields = { replyCode: code, replyText: message, methodId: METHODS[method]?.id ?? 0 }
    this.sender(peer, number)(number === 0 ? 'connection.close' : 'channel.close', fields)
    if (number === 0) return this.beginClosing(peer)
    const channel = peer.channels.get(number) as Channel
    channel.close()
    peer.channels.set(number, 'closing')
  }

  private beginClosing(peer: Peer): void {
    const { socket, channels } = peer
    peer.phase = 'closing'
    for (const channel of channels.values()) if (channel !== 'closing') channel.close()
    channels.clear()
    for (const [name, { queue }] of this.model.broker.state.queues)
      if ((queue as AmqpQueue).socket === socket) this.model.removeQueue(name)
    this.ctx.setTimer({ type: 'timeout', socket }, CLOSE_TIMEOUT_MS)
  }

  private disconnect(peer: Peer): void {
    const { socket } = peer
    this.beginClosing(peer)
    this.peers.delete(socket)
    for (const type of ['heartbeat', 'timeout'] as const) this.ctx.cancelTimer({ type, socket })
    this.ctx.kernel.close(socket)
  }

  private shutDown(): void {
    const error = new AmqpError(320, "broker forced connection closure with reason 'shutdown'")
    for (const peer of this.peers.values()) {
      if (peer.phase === 'open') this.closeWith(error, peer, 0)
      this.disconnect(peer)
    }
    this.model.sync()
    this.ctx.exit('shut down')
  }

  private sender(peer: Peer, channel: number): Send {
    return (method, fields, content) => {
      const contents = content === undefined ? [] : [encodeContent(channel, content, peer.frameBytes)]
      this.write(peer, concatBytes([encodeMethod(channel, method, fields), ...contents]))
    }
  }

  private write({ socket, heartbeatMs }: Peer, bytes: Uint8Array): void {
    this.ctx.kernel.write(socket, bytes)
    if (heartbeatMs > 0) this.ctx.setTimer({ type: 'heartbeat', socket }, heartbeatMs / 2)
  }
}
