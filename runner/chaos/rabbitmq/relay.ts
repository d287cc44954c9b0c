import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import type { Address, Millis } from '../../../sim/machine/machine.ts'

/** The delay and bandwidth of one direction of a link, evaluated for each chunk. */
export interface RelayedLink {
  readonly holdMs: () => Millis
  readonly bytesPerSecond: () => number
}

/** The bytes buffered per direction before the sender is paused. */
const MAX_HELD_BYTES = 4 * 1024 * 1024

/**
 * A loopback TCP proxy that injects link faults between a node and an external service. Closing a connection is delayed
 * like data, so a partitioned service does not notice that its client has gone.
 */
export class Relay {
  private readonly service: Address
  private readonly there: RelayedLink
  private readonly back: RelayedLink
  private readonly server: Server
  private readonly sockets = new Set<Socket>()

  constructor(service: Address, there: RelayedLink, back: RelayedLink) {
    this.service = service
    this.there = there
    this.back = back
    this.server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => this.accept(socket))
  }

  /** Starts listening and resolves to the port. */
  listen(): Promise<number> {
    return new Promise((resolve, reject) => {
      this.server.once('error', reject)
      this.server.listen(0, '127.0.0.1', () => resolve((this.server.address() as AddressInfo).port))
    })
  }

  /** Breaks all connections. */
  reset(): void {
    for (const socket of this.sockets) socket.destroy()
  }

  close(): void {
    this.reset()
    this.server.close()
  }

  private accept(near: Socket): void {
    const far = connect({ ...this.service, noDelay: true, allowHalfOpen: true })
    for (const socket of [near, far]) {
      this.sockets.add(socket)
      socket.on('close', () => this.sockets.delete(socket))
    }
    forward(near, far, this.there)
    forward(far, near, this.back)
  }
}

function forward(from: Socket, to: Socket, link: RelayedLink): void {
  const held: { readonly dueMs: Millis; readonly bytes: number; readonly act: () => void }[] = []
  let heldBytes = 0
  let dueMs = 0
  let timer: NodeJS.Timeout | undefined
  const releaseDue = (): void => {
    timer = undefined
    while (held.length > 0 && held[0]!.dueMs <= performance.now()) {
      const { bytes, act } = held.shift()!
      heldBytes -= bytes
      act()
    }
    if (heldBytes < MAX_HELD_BYTES && from.isPaused()) from.resume()
    if (held.length > 0) timer = setTimeout(releaseDue, held[0]!.dueMs - performance.now())
  }
  const hold = (bytes: number, act: () => void): void => {
    dueMs = Math.max(dueMs, performance.now() + link.holdMs()) + (bytes * 1_000) / link.bytesPerSecond()
    held.push({ dueMs, bytes, act })
    heldBytes += bytes
    if (heldBytes >= MAX_HELD_BYTES) from.pause()
    timer ??= setTimeout(releaseDue, dueMs - performance.now())
  }
  from.on('data', (chunk) => hold(chunk.length, () => to.write(chunk)))
  from.on('end', () => hold(0, () => to.end()))
  from.on('error', () => undefined)
  // An abrupt close also reaches the other end only after the link's delay.
  from.on('close', () => hold(0, () => to.destroy()))
  to.on('close', () => clearTimeout(timer))
}
