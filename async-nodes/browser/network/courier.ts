import type { Kernel, KernelEvent } from '../../../sim/machine/kernel.ts'
import type { WireRequest } from './pool.ts'

/** The first ephemeral port of Linux. */
const FIRST_PORT = 32_768

/** Sends, from the browser's own process, the `keepalive` requests that a page has left behind. Nobody reads the answer. */
export class Courier {
  private readonly outbox: WireRequest[] = []
  private readonly connecting = new Map<number, WireRequest>()
  private lastSocket = 0

  accept(request: WireRequest): void {
    this.outbox.push(request)
  }

  sendAll(kernel: Kernel): void {
    for (const request of this.outbox.splice(0)) {
      const socket = ++this.lastSocket
      this.connecting.set(socket, request)
      kernel.connect(socket, request.to.node, request.to.port, FIRST_PORT + socket, 'network')
    }
  }

  handle(kernel: Kernel, event: KernelEvent): void {
    if (event.kind === 'connected') kernel.write(event.socket, this.connecting.get(event.socket)!.bytes)
    else if (event.kind === 'data' || event.kind === 'ended' || event.kind === 'failed')
      if (this.connecting.delete(event.socket)) kernel.close(event.socket)
  }
}
