import type { Socket } from 'node:net'
import type { Millis } from '../../../sim/machine/machine.ts'

export interface NewcomerLimits {
  /** The maximum number of connections that have not sent anything yet. */
  readonly silent: number
  /** The timeout for a connection's first byte. */
  readonly silentMs: Millis
}

export const newcomerLimits: NewcomerLimits = { silent: 256, silentMs: 3_000 }

/** New connections whose protocol is unknown until their first byte arrives. */
export class Newcomers {
  private readonly limits: NewcomerLimits
  private readonly silent = new Set<Socket>()

  constructor(limits: NewcomerLimits = newcomerLimits) {
    this.limits = limits
  }

  /** Peeks at a socket's first byte and passes it to `onFirst`. The byte stays in the stream. */
  hear(socket: Socket, onFirst: (byte: number) => void): void {
    const { silent, limits } = this
    if (silent.size >= limits.silent) {
      socket.destroy()
      return
    }
    silent.add(socket)
    // The setImmediate lets data that arrived during a slow handler be read before the timeout applies.
    const timeout = setTimeout(() => setImmediate(() => silent.has(socket) && socket.destroy()), limits.silentMs)
    const forget = (): void => {
      clearTimeout(timeout)
      silent.delete(socket)
    }
    const onError = (): void => void socket.destroy()
    socket.once('close', forget)
    socket.on('error', onError)
    socket.once('data', (chunk: Buffer) => {
      forget()
      socket.off('close', forget)
      // Put the chunk back for the socket's next owner.
      socket.pause()
      socket.unshift(chunk)
      onFirst(chunk[0]!)
      socket.off('error', onError)
      process.nextTick(() => socket.resume())
    })
  }

  /** Closes the connections that have sent nothing yet. */
  close(): void {
    for (const socket of this.silent) socket.destroy()
  }
}
