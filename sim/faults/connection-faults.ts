import type { Millis, NodeId } from '../machine/machine.ts'

/** The statuses with which a proxy answers in place of a server. */
export const GATEWAY_STATUSES = [429, 502, 503, 504] as const
/** The codes with which a proxy or a server that restarts closes a WebSocket. */
export const GATEWAY_CLOSE_CODES = [1000, 1001, 1012] as const

/** The connections from each client in `from` to each server in `to`. An omitted side means all nodes. */
interface ClientsAndServers {
  readonly from?: readonly NodeId[]
  readonly to?: readonly NodeId[]
}

/** What a deployment does to the HTTP and WebSocket connections of async nodes. Other scenarios ignore these faults. */
export type ConnectionFault = { readonly atMs: Millis } &
  /** A proxy answers the requests that are pending, and all that are sent while the fault lasts. */
  (
    | ({
        readonly kind: 'http-error'
        readonly status: (typeof GATEWAY_STATUSES)[number]
        readonly forMs: Millis
      } & ClientsAndServers)
    /** A proxy closes WebSockets with this code, and ends event streams. */
    | ({ readonly kind: 'clean-close'; readonly code: (typeof GATEWAY_CLOSE_CODES)[number] } & ClientsAndServers)
    /** The connections that the node has opened carry nothing more, and are never reset. New ones work. */
    | { readonly kind: 'dead-connection'; readonly node: NodeId }
  )

export const GATEWAY_FAULT_KINDS = ['http-error', 'clean-close'] as const
export const CONNECTION_FAULT_KINDS = [
  ...GATEWAY_FAULT_KINDS,
  'dead-connection',
] as const satisfies readonly ConnectionFault['kind'][]
