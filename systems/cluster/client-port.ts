import type { Address } from '../../sim/machine/machine.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import { HttpEdge } from '../../runtime/http/http-edge.ts'
import { ANYBODY } from '../../runtime/http/policy.ts'
import type { AnyRoute, HttpAnswer } from '../../runtime/http/routes.ts'
import type { StreamListener, StreamTransport } from '../../runtime/net/streams/stream-transport.ts'
import type { NodeEdge } from './system/system.ts'

/** The status is that of the other internal routes, which do not exist on this port. */
const NEEDS_KEY: HttpAnswer = { status: 404, body: { error: 'on this port, that request needs the cluster key' } }

/** A separate port for clients. It serves no node-to-node streams, and no internal routes except `forKeyHolder`. */
export function clientPort(
  address: Address,
  { forKeyHolder, ...edge }: NodeEdge,
  listen: StreamTransport['listen'],
): PeerService {
  const needsKey = ({ right }: AnyRoute): boolean => forKeyHolder !== undefined && right === forKeyHolder.right
  const http = new HttpEdge({
    ...edge,
    names: [address.host, ...(edge.names ?? [])],
    routes: edge.routes.filter((route) => !isInternal(route) || needsKey(route)),
    admit: async (request, route, response) => {
      if (needsKey(route) && !(await forKeyHolder!.isSigned(request))) return NEEDS_KEY
      return edge.admit?.(request, route, response) ?? ANYBODY
    },
  })
  return servedAt(address, http, listen)
}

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

function isInternal({ right = 'internal:unnamed' }: AnyRoute): boolean {
  return right.startsWith('internal:')
}
