import type { PeerService } from '../../runtime/host/services.ts'
import { HttpEdge } from '../../runtime/http/http-edge.ts'
import { ANYBODY } from '../../runtime/http/policy.ts'
import type { AnyRoute, HttpAnswer } from '../../runtime/http/routes.ts'
import type { StreamTransport } from '../../runtime/net/streams/stream-transport.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { servedAt } from '../cluster/served-at.ts'
import type { NodeEdge } from './system.ts'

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

function isInternal({ right = 'internal:unnamed' }: AnyRoute): boolean {
  return right.startsWith('internal:')
}
