import { Attempts, retransmitDelayUs, type AttemptHost } from './attempts.ts'
import { EventKind } from '../events/event-queue.ts'
import type { MessageFate } from './forks.ts'
import { draw, mix } from '../random/mix.ts'
import type { Endpoint, Network } from '../network/network.ts'
import { SILENCE_US, Silence } from './silence.ts'
import { endOf, newLine, newPipe, passAtOnce, type End, type Line, type Pipe, type Segment } from '../network/pipe.ts'
import { countBreaks } from '../sockets/reconnection.ts'

/** How a process ended, which determines how many of its in-flight messages still arrive. */
export type Ending = 'in good order' | 'killed' | 'without power'

/** The parts of the world that streams use. */
export interface StreamHost extends AttemptHost {
  /** Whether a node has an address for another, and whether a connection to that address would be accepted. */
  isPeer(node: number, other: number): boolean
  canDial(node: number, other: number): boolean
  /** The effect of a fork (a manual change to the run) on the message that is about to arrive, if any. */
  forkOfSegment(number: number): MessageFate | undefined
  dropped(from: Endpoint, to: Endpoint, body: unknown, number: number, cause: number, reason: string): void
  delivered(from: Endpoint, to: Endpoint, body: unknown, number: number, cause: number): void
  peerChanged(node: Endpoint, peer: Endpoint, status: 'up' | 'down'): void
}

/**
 * Ordered, reliable streams between pairs of nodes. The first message opens the connection. When it breaks, in-flight
 * messages are lost, both ends are notified, and they reconnect with backoff. An end also closes the connection if it
 * receives nothing, not even a keep-alive, for too long.
 */
export class Streams {
  private readonly host: StreamHost
  private readonly network: Network
  private readonly attempts: Attempts
  private readonly silence: Silence
  private readonly lines = new Map<number, Line>()
  private pipeCount = 0
  /** Numbers the arrival events, so that superseded ones can be ignored. */
  private wakes = 0

  constructor(host: StreamHost, network: Network) {
    this.host = host
    this.network = network
    this.attempts = new Attempts(host, network, (line, isAnswered) => {
      line.isDialled = line.ends.some((end) => this.dialsRight(line, end))
      if (isAnswered && (line.isDialled || !host.sockets.areEnforced)) this.connect(line)
      else this.attemptFailed(line)
    })
    this.silence = new Silence(host, network, (pipe) => {
      if (pipe.isEnding) this.notifyDown(pipe)
      else this.cut(pipe.line, pipe.to)
    })
  }

  /** Dispatches a stream event. */
  carryOut(kind: number, number: number, body: unknown): void {
    if (kind === EventKind.stream) this.arrive(body as Pipe, number)
    else if (kind === EventKind.probe) this.attempts.probe(body as Line, number)
    else if (kind === EventKind.silence) this.silence.check(body as Pipe)
    else if (kind === EventKind.peerUp) this.listen(body as Pipe)
    else if ('segments' in (body as Pipe | End)) this.notifyDown(body as Pipe)
    else this.notifyFailure(body as End)
  }

  // ── Sending ──────────────────────────────────────────────────────────────────────────────────────────────────

  send(from: Endpoint, to: Endpoint, segment: Segment): void {
    const line = this.lineOf(from, to)
    const end = endOf(line, from)
    const { kept, out } = end
    const { outboxMessages, outboxBytes } = this.host.sockets.limits
    // A run without the socket rules lets any end connect. Its connection counts once an end that could dial uses it.
    line.isDialled ||= this.host.canDial(from.index, to.index)
    if (end.status === 'down') this.drop(from, to, segment, 'stream is down')
    else if (out === undefined) {
      this.ensureConnecting(line, end)
      kept.push(segment)
      if (kept.length > outboxMessages) this.giveUp(from, to)
    } else {
      this.put(out, segment)
      // Disconnect a peer that cannot keep up. Dropping a single message would leave an undetectable gap.
      if (out.segments.length > outboxMessages || out.bytes > outboxBytes) this.giveUp(from, to)
    }
  }

  /** Breaks the stream, or fails the connection attempt, because a message could not be sent. */
  giveUp(from: Endpoint, to: Endpoint): void {
    const line = this.lineOf(from, to)
    const end = endOf(line, from)
    this.ensureConnecting(line, end)
    if (end.status === 'up') this.cut(line, from)
    else if (end.status === 'connecting') this.abandon(line, end)
  }

  /**
   * For a held message: returns a function that reports whether the current connection has survived. Returns undefined
   * if the stream is already down.
   */
  hold(from: Endpoint, to: Endpoint): (() => boolean) | undefined {
    const line = this.lineOf(from, to)
    const end = endOf(line, from)
    this.ensureConnecting(line, end)
    const { breaks } = end
    return end.status === 'down' ? undefined : () => end.breaks === breaks
  }

  /** Whether a node has a connection to another that it would have on sockets too. */
  isConnected(from: Endpoint, to: Endpoint): boolean {
    const line = this.lines.get(pairOf(from, to))
    return line?.isDialled === true && endOf(line, from).status === 'up'
  }

  outboxLength(from: Endpoint, to: Endpoint): number {
    const line = this.lines.get(pairOf(from, to))
    if (line === undefined) return 0
    const { kept, out } = endOf(line, from)
    return (out?.segments ?? kept).length
  }

  /** The stream state of every pair of nodes that has communicated. */
  get all(): Iterable<Line> {
    return this.lines.values()
  }

  private put(pipe: Pipe, segment: Segment): void {
    const { luck, bytes, delayUs } = segment
    const latencyUs = this.network.streamLatencyUs(pipe.from, pipe.to, luck, this.host.nowUs, bytes, segment)
    pipe.lastArrivalUs = Math.max(pipe.lastArrivalUs, this.host.nowUs + latencyUs + delayUs)
    segment.atUs = pipe.lastArrivalUs
    segment.narrowedUs = this.network.narrowedUs
    pipe.segments.push(segment)
    pipe.bytes += bytes
    this.schedule(pipe)
  }

  // ── Receiving ────────────────────────────────────────────────────────────────────────────────────────────────

  private schedule(pipe: Pipe): void {
    const next = pipe.segments[0]
    if (next !== undefined && pipe.awaited === 0) this.wake(pipe, Math.max(next.atUs, this.host.nowUs), next.cause)
  }

  wake(pipe: Pipe, atUs: number, cause: number): void {
    pipe.awaited = ++this.wakes
    this.push(atUs, EventKind.stream, pipe, cause, pipe.awaited)
  }

  /** Delivers the pipe's next segment, unless this event has been superseded. */
  private arrive(pipe: Pipe, event: number): void {
    if (pipe.awaited !== event) return
    pipe.awaited = 0
    if (pipe.isShut || (!pipe.isHere && this.stalls(pipe))) return
    pipe.stalledSinceUs = -1
    pipe.heardUs = this.host.nowUs
    // The receiver gets `up` before any message, and may crash while handling it.
    if (!this.listen(pipe) || pipe.segments.length === 0 || this.applyFork(pipe)) return
    const segment = pipe.segments.shift()!
    pipe.bytes -= segment.bytes
    if (pipe.segments.length > 0) this.schedule(pipe)
    else if (pipe.isEnding) this.endLater(pipe)
    this.host.delivered(pipe.from, pipe.to, segment.body, segment.number, segment.cause)
  }

  /** Returns true if the link is blocked. The segment then waits until it reopens. */
  private stalls(pipe: Pipe): boolean {
    if (!this.network.isBlocked(pipe.from, pipe.to)) return false
    if (pipe.stalledSinceUs < 0) pipe.stalledSinceUs = this.host.nowUs
    const next = pipe.segments[0]
    if (next !== undefined && !next.clogged && this.network.isClogged(pipe.from, pipe.to)) {
      next.clogged = true
      this.network.onEffect('clog')
    }
    return true
  }

  /** Returns true if a fork delays the next message, or drops it and thereby breaks the stream. */
  private applyFork(pipe: Pipe): boolean {
    const laterByUs = this.host.forkOfSegment(pipe.segments[0]!.number)?.laterByUs ?? 0
    if (laterByUs === Infinity) this.cut(pipe.line)
    else if (laterByUs > 0) {
      pipe.segments[0]!.atUs = this.host.nowUs + laterByUs
      this.schedule(pipe)
    }
    return laterByUs > 0
  }

  // ── Peer notifications ───────────────────────────────────────────────────────────────────────────────────────

  /** Reports `up` to the receiver if it has not seen this connection yet. Returns whether the pipe is still open. */
  private listen(pipe: Pipe): boolean {
    const end = endOf(pipe.line, pipe.to)
    if (pipe.isShut || end.heard === pipe) return !pipe.isShut
    this.notifyFailure(end)
    // Report the end of the previous connection first.
    if (end.heard !== undefined) this.notifyDown(end.heard)
    if (pipe.isShut) return false
    end.heard = pipe
    this.host.peerChanged(pipe.to, pipe.from, 'up')
    return !pipe.isShut
  }

  /** Shuts the pipe and reports `down` to its receiver. */
  private notifyDown(pipe: Pipe): void {
    if (!this.listen(pipe)) return
    this.shut(pipe)
    const end = endOf(pipe.line, pipe.to)
    end.heard = undefined
    // An outsider that has been introduced since the break is dialled after all.
    if (end.status === 'new' && this.host.isPeer(end.node.index, end.peer.index)) {
      end.status = 'down'
      this.tryAgain(pipe.line, Math.max(1, pipe.line.failures))
    }
    this.host.peerChanged(pipe.to, pipe.from, 'down')
  }

  /** Reports `down` for a failed connection attempt, unless that has been done. */
  private notifyFailure(end: End): void {
    if (!end.owesDown) return
    end.owesDown = false
    this.host.peerChanged(end.node, end.peer, 'down')
  }

  /** Removes the pipe and drops its remaining segments. */
  private shut(pipe: Pipe): void {
    const { from, to, line } = pipe
    pipe.isShut = true
    line.pipes = line.pipes.filter((one) => one !== pipe)
    for (const segment of pipe.segments.splice(0)) this.drop(from, to, segment, 'stream broke')
  }

  // ── Link and process changes ─────────────────────────────────────────────────────────────────────────────────

  /** Updates stalled pipes, timeouts and connection attempts after a link or a process has changed state. */
  linksChanged(): void {
    for (const line of this.lines.values()) {
      for (const pipe of line.pipes) {
        this.reconsider(pipe)
        this.silence.reconsider(pipe)
      }
      this.attempts.reconsider(line)
    }
  }

  /** Resumes delivery if the pipe's link has recovered. */
  private reconsider(pipe: Pipe): void {
    const { nowUs } = this.host
    if (pipe.segments.some(({ narrowedUs }) => narrowedUs > 0)) this.hurry(pipe)
    if (pipe.stalledSinceUs >= 0 && pipe.awaited === 0 && !this.network.isBlocked(pipe.from, pipe.to)) {
      // A clog releases its data immediately, but data lost in a partition must be retransmitted.
      const waitedUs = pipe.segments[0]?.clogged === true ? 0 : nowUs - pipe.stalledSinceUs
      this.wake(pipe, nowUs + retransmitDelayUs(this.network.seed, pipe.key, waitedUs), 0)
    }
  }

  /** Once no bandwidth fault affects the link, its backlog passes immediately. */
  private hurry(pipe: Pipe): void {
    if (this.network.narrowest(pipe.from, pipe.to) < Infinity) return
    passAtOnce(pipe, this.host.nowUs + this.network.leastLatencyUs(pipe.from, pipe.to))
    const next = pipe.segments[0]!
    if (pipe.awaited > 0) this.wake(pipe, Math.max(next.atUs, this.host.nowUs), next.cause)
  }

  // ── Connecting ───────────────────────────────────────────────────────────────────────────────────────────────

  /** Starts connecting, unless this process has already connected or tried to. */
  private ensureConnecting(line: Line, end: End): void {
    if (end.status !== 'new') return
    end.status = 'connecting'
    end.hasDialledRight = this.host.canDial(end.node.index, end.peer.index)
    line.failures = 0
    this.attempts.begin(line)
  }

  /**
   * Call before a node changes a peer's address. A pending attempt keeps the earlier one. A real process can
   * dial later than it planned to, so half of the attempts that are due count as not yet begun.
   */
  keepDialledAddress(node: Endpoint, peer: Endpoint): void {
    const line = this.lines.get(pairOf(node, peer))
    if (line === undefined || line.attemptBeganUs >= this.host.nowUs) return
    const end = endOf(line, node)
    if (end.status !== 'down' || draw(mix(this.network.seed, line.attempt), 7) % 2 === 0) return
    end.hasDialledRight = this.dialsRight(line, end)
    end.dialledAttempt = line.attempt
  }

  private dialsRight(line: Line, { status, hasDialledRight, dialledAttempt, node, peer }: End): boolean {
    if (status !== 'connecting' && status !== 'down') return false
    const isDecided = status === 'connecting' || dialledAttempt === line.attempt
    return isDecided ? hasDialledRight === true : this.host.canDial(node.index, peer.index)
  }

  /** Drops the messages that were waiting for the connection, notifies their senders and retries. */
  private attemptFailed(line: Line, ends = line.ends): void {
    for (const end of ends) {
      if (end.status !== 'connecting') continue
      this.lose(end)
      end.status = 'down'
      end.owesDown = true
      this.host.queue.pushLinkEvent(this.host.nowUs, EventKind.peerDown, end.node, end.peer, end)
    }
    this.tryAgain(line, line.failures + 1)
  }

  /** Ends one node's attempt. */
  private abandon(line: Line, end: End): void {
    const accepted = this.acceptEarly(line, end)
    if (accepted !== undefined) this.finish(accepted, 0, this.closeArrivalUs(accepted))
    this.attemptFailed(line, [end])
  }

  /** The peer may already have accepted an attempt that ends now. It then sees a connection without messages. */
  private acceptEarly(line: Line, end: End): Pipe | undefined {
    const { nowUs } = this.host
    const { node, peer } = end
    const isPending = line.attemptBeganUs < nowUs && this.dialsRight(line, end) && !this.network.isBlocked(node, peer)
    const isListening = this.host.isUp(peer.index) && endOf(line, peer).status !== 'connecting'
    if (!isPending || !isListening || draw(mix(this.network.seed, nowUs), 6) % 2 === 1) return undefined
    const pipe = newPipe(line, end, ++this.pipeCount, nowUs)
    line.pipes.push(pipe)
    this.push(nowUs, EventKind.peerUp, pipe, 0)
    return pipe
  }

  private connect(line: Line): void {
    line.attempt++
    line.upSinceUs = this.host.nowUs
    // Discard earlier connections that their receiver never saw.
    for (const pipe of line.pipes) if (endOf(line, pipe.to).heard !== pipe) this.shut(pipe)
    for (const end of line.ends) {
      end.status = 'up'
      end.out = newPipe(line, end, ++this.pipeCount, this.host.nowUs)
      line.pipes.push(end.out)
      // A separate event, so that a paused node is notified when it resumes.
      this.push(this.host.nowUs, EventKind.peerUp, end.out, 0)
      for (const segment of end.kept.splice(0)) this.put(end.out, segment)
    }
  }

  /** Reconnects if either end has lost a connection or is waiting for one. */
  private tryAgain(line: Line, failures: number): void {
    line.failures = failures
    if (this.host.sockets.areEnforced) for (const end of line.ends) this.forgetOutsider(end)
    if (line.ends.some(isWaiting)) this.attempts.begin(line)
    else line.attempt++
  }

  /** An end does not wait for a node that it has no address for. That node must connect again by itself. */
  private forgetOutsider(end: End): void {
    if (end.status === 'down' && !this.host.isPeer(end.node.index, end.peer.index)) end.status = 'new'
  }

  /** The failures with which reconnecting starts after the current connection has broken. */
  private countFailuresAtBreak(line: Line): number {
    const { shortConnections = 0, upSinceUs = 0 } = line
    line.shortConnections = countBreaks(shortConnections, (this.host.nowUs - upSinceUs) / 1000)
    return line.shortConnections
  }

  // ── Disconnecting ────────────────────────────────────────────────────────────────────────────────────────────

  /** Breaks the connection of two nodes, if it is up. True if it was. */
  reset(from: Endpoint, to: Endpoint): boolean {
    const line = this.lines.get(pairOf(from, to))
    if (line?.ends[0]!.out === undefined) return false
    this.cut(line)
    return true
  }

  /** Closes the connection on which a node has refused a message, and discards the messages that follow that one. */
  close(node: Endpoint, peer: Endpoint): void {
    const line = this.lineOf(node, peer)
    const pipe = endOf(line, node).heard!
    if (!pipe.isEnding) this.cut(line, node)
    else this.finish(pipe, 0, this.host.nowUs)
  }

  /** Breaks the connection. `by` is the node that closed it, which is notified immediately. */
  private cut(line: Line, by?: Endpoint): void {
    for (const pipe of line.pipes.filter(({ isEnding }) => !isEnding)) {
      // Data that has reached the host of a paused process is still delivered when it resumes.
      const waits = this.host.isPaused(pipe.to.index) && pipe.stalledSinceUs < 0
      const left = waits ? pipe.segments.filter(({ atUs }) => atUs <= this.host.nowUs).length : 0
      pipe.isHere = left > 0
      this.finish(pipe, left, pipe.to === by ? this.host.nowUs : this.closeArrivalUs(pipe))
    }
    for (const end of line.ends) this.disconnect(end)
    this.tryAgain(line, this.countFailuresAtBreak(line))
  }

  /**
   * Closes the streams of a process that has ended. After a power loss or across a blocked link, peers notice only by
   * timeout. All in-flight messages arrive after a graceful exit, and a random prefix of them otherwise.
   */
  crash(node: Endpoint, ending: Ending): void {
    for (const line of this.lines.values()) {
      if (!line.ends.some((end) => end.node.index === node.index)) continue
      const end = endOf(line, node)
      if (end.status === 'connecting') this.acceptEarly(line, end)
      for (const pipe of line.pipes) {
        if (pipe.to.index === node.index) this.shut(pipe)
        else if (!pipe.isEnding) this.finishAfter(pipe, ending)
      }
      const wasUp = line.ends[0]!.out !== undefined
      for (const one of line.ends) if (one.out !== undefined) this.disconnect(one)
      this.lose(end)
      Object.assign(end, { status: 'new', heard: undefined, owesDown: false })
      this.tryAgain(line, wasUp ? this.countFailuresAtBreak(line) : Math.max(1, line.failures))
    }
  }

  private finishAfter(pipe: Pipe, ending: Ending): void {
    const { length } = pipe.segments
    const isSilent = ending === 'without power'
    const some = isSilent && pipe.stalledSinceUs >= 0 ? 0 : draw(mix(this.network.seed, pipe.key), 5) % (length + 1)
    const endsAtUs = isSilent ? this.silence.lastHeardUs(pipe) + SILENCE_US : this.closeArrivalUs(pipe)
    this.finish(pipe, ending === 'in good order' ? length : some, endsAtUs)
  }

  /** When the receiver learns that the sender has disconnected. Across a blocked link, that takes a timeout. */
  private closeArrivalUs(pipe: Pipe): number {
    const { nowUs } = this.host
    if (this.network.isBlocked(pipe.from, pipe.to)) return Math.max(nowUs, this.silence.lastHeardUs(pipe) + SILENCE_US)
    return nowUs + this.network.streamLatencyUs(pipe.from, pipe.to, mix(this.network.seed, pipe.key), nowUs, 0)
  }

  /** Closes the pipe for writing and keeps only its first `left` segments. */
  private finish(pipe: Pipe, left: number, endsAtUs: number): void {
    pipe.isEnding = true
    pipe.endsAtUs = endsAtUs
    for (const segment of pipe.segments.splice(left)) this.drop(pipe.from, pipe.to, segment, 'stream broke')
    if (left === 0) this.endLater(pipe)
  }

  private endLater(pipe: Pipe): void {
    this.push(Math.max(pipe.endsAtUs, this.host.nowUs), EventKind.peerDown, pipe, 0)
  }

  private disconnect(end: End): void {
    end.out = undefined
    end.status = 'down'
    end.breaks++
  }

  /** Drops the messages that were waiting for a connection. */
  private lose(end: End): void {
    for (const segment of end.kept.splice(0)) this.drop(end.node, end.peer, segment, 'stream broke')
    end.breaks++
  }

  // ── Resuming from saved state ────────────────────────────────────────────────────────────────────────────────

  /** Restores a connection that the node believes to be up. With `isBroken`, the node will later get `down`. */
  goOn(node: Endpoint, peer: Endpoint, isBroken: boolean): void {
    const line = this.lineOf(node, peer)
    if (line.attempt === 0) this.connect(line)
    line.isDialled = true
    const end = endOf(line, node)
    end.heard = line.pipes.find(({ to }) => to.index === node.index)
    if (isBroken && end.out !== undefined) this.cut(line)
  }

  private lineOf(from: Endpoint, to: Endpoint): Line {
    const pair = pairOf(from, to)
    let line = this.lines.get(pair)
    if (line === undefined) this.lines.set(pair, (line = newLine(from, to)))
    return line
  }

  /** Queues an event for the pipe's receiver. */
  private push(atUs: number, kind: number, pipe: Pipe, cause: number, number = 0): void {
    this.host.queue.push(atUs, kind, pipe.to.index, 0, pipe.from.index, number, cause, pipe)
  }

  private drop(from: Endpoint, to: Endpoint, { body, number, cause }: Segment, reason: string): void {
    this.host.dropped(from, to, body, number, cause, reason)
  }
}

/** Whether an end wants a connection that it does not have. */
function isWaiting({ status }: End): boolean {
  return status === 'down' || status === 'connecting'
}

function pairOf(a: Endpoint, b: Endpoint): number {
  return a.index < b.index ? a.index * 65536 + b.index : b.index * 65536 + a.index
}
