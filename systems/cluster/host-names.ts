import type { HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address } from '../../sim/machine/machine.ts'

const LOOPBACK_NAMES: readonly string[] = ['localhost', '127.0.0.1', '[::1]']

/**
 * Restricts the Host header against DNS rebinding. Beyond loopback, the valid names are known only if the operator has
 * listed them, as for a container whose port is published on loopback.
 */
export function acceptedNames(
  listen: readonly Address[],
  allowedHosts: readonly string[] | undefined,
  ownNames: readonly string[] = [],
): Pick<HttpEdgeOptions, 'names'> {
  if (allowedHosts === undefined && !listen.every(isLoopback)) return {}
  return { names: [...LOOPBACK_NAMES, ...ownNames, ...(allowedHosts ?? [])] }
}
