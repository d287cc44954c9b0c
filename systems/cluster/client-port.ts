import type { Address } from '../../sim/machine/machine.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import { HttpEdge, type HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import type { StreamListener, StreamTransport } from '../../runtime/net/streams/stream-transport.ts'

/** A separate port for clients. It serves neither node-to-node streams nor internal routes. */
export function clientPort(
  address: Address,
  edge: Omit<HttpEdgeOptions, 'listen'>,
  listen: StreamTransport['listen'],
): PeerService {
  const routes = edge.routes.filter(({ right = 'internal:unnamed' }) => !right.startsWith('internal:'))
  const http = new HttpEdge({ ...edge, routes })
  let listener: StreamListener | undefined
  return {
    attach: (host) => http.attach(host),
    start: async (deliver) => {
      await http.start(deliver)
      listener = await listen(address, (socket) => http.accept(socket))
    },
    receive: (message) => http.receive(message),
    stop: async () => {
      await Promise.all([listener?.close(), http.stop()])
    },
  }
}
