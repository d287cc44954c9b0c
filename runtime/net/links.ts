import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { carrierOf } from '../../sim/sockets/acceptance.ts'
import { Datagrams } from './datagrams.ts'
import type { LinkContext } from './link-context.ts'
import { ListenError } from './addresses/listen-error.ts'
import type { Outgoing } from './outgoing.ts'
import { tcp, type StreamTransport } from './streams/stream-transport.ts'
import { Streams } from './streams/streams.ts'

const MAX_TRIES = 8

/** The actual bound address for each configured address. */
export interface Listening {
  readonly datagrams: readonly Address[]
  readonly streams: readonly Address[]
}

/** A node's networking: one UDP socket per address, and the streams. */
export class Links {
  readonly datagrams: Datagrams
  readonly streams: Streams
  private readonly context: LinkContext

  constructor(context: LinkContext, transport: StreamTransport = tcp) {
    this.context = context
    this.datagrams = new Datagrams(context)
    this.streams = new Streams(context, transport)
  }

  /** Starts listening. Datagrams and streams use the same port number, which is chosen automatically if it is 0. */
  async open(listen: readonly Address[]): Promise<Listening> {
    await this.context.book.ready()
    try {
      return await this.listen(listen, MAX_TRIES)
    } catch (error) {
      await this.close(false)
      throw error
    }
  }

  /** A free TCP port may be taken for UDP. If the port was chosen automatically, tries another. */
  private async listen(listen: readonly Address[], tries: number): Promise<Listening> {
    const streams = await this.streams.open(listen)
    try {
      return { streams, datagrams: this.streams.isAuthenticated ? [] : await this.datagrams.open(streams) }
    } catch (error) {
      const isTaken = error instanceof ListenError && error.code === 'EADDRINUSE'
      if (!isTaken || tries === 0 || listen.every(({ port }) => port !== 0)) throw error
      await Promise.all([this.streams.closeListeners(), this.datagrams.close()])
      return this.listen(listen, tries - 1)
    }
  }

  send(to: NodeId, transport: 'datagram' | 'stream', outgoing: Outgoing): void {
    const { streams, context } = this
    if (carrierOf(transport, streams.isAuthenticated) === 'datagram') this.datagrams.send(to, outgoing)
    else if (transport === 'stream') streams.send(to, outgoing)
    // A datagram may be lost, so it must not be what overflows the outbox and breaks the stream.
    else if (2 * streams.unsentTo(to) >= context.limits.outboxMessages) context.drops.count('stream is congested', to)
    else streams.send(to, outgoing)
  }

  /** Closes all sockets. A graceful close flushes pending output first. */
  async close(gracefully: boolean): Promise<void> {
    if (gracefully) this.datagrams.flush()
    await Promise.all([this.streams.close(gracefully), this.datagrams.close()])
  }
}
