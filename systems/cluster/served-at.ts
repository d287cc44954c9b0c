import type { PeerService } from '../../runtime/host/services.ts'
import type { HttpEdge } from '../../runtime/http/http-edge.ts'
import type { StreamListener, StreamTransport } from '../../runtime/net/streams/stream-transport.ts'
import type { Address } from '../../sim/machine/machine.ts'

/** Serves HTTP on the connections of a transport, such as TLS. */
export function servedAt(
  address: Address,
  http: HttpEdge,
  listen: StreamTransport['listen'],
): PeerService & Pick<HttpEdge, 'address'> {
  let listener: StreamListener | undefined
  return {
    get address() {
      return listener?.address
    },
    attach: (host) => http.attach(host),
    start: async (deliver) => {
      await http.start(deliver)
      listener = await listen(address, (socket) => http.accept(socket))
    },
    receive: (message) => http.receive(message),
    onRefused: (reason) => http.onRefused(reason),
    drain: (timeoutMs) => http.drain(timeoutMs),
    stop: async () => {
      await Promise.all([listener?.close(), http.stop()])
    },
  }
}
