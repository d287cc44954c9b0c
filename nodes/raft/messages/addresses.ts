import type { Address, NodeId } from '../../../sim/machine/machine.ts'

/**
 * The addresses of servers added at runtime. They are stored in configuration entries, so any server with the log can
 * reach them. Null marks a server that was later removed; its name is never reused. Initial members, and servers
 * reachable by name alone, are not listed.
 */
export type Addresses = Readonly<Record<NodeId, Address | null>>

/** Returns an object to spread, which omits `addresses` if it is undefined. */
export function withAddresses(addresses: Addresses | undefined): { readonly addresses?: Addresses } {
  return addresses === undefined ? {} : { addresses }
}

export function addressesWith(
  addresses: Addresses | undefined,
  server: NodeId,
  address: Address | undefined,
): Addresses | undefined {
  return address === undefined ? addresses : { ...addresses, [server]: address }
}

export function addressesWithout(addresses: Addresses | undefined, server: NodeId): Addresses | undefined {
  return addresses?.[server] === undefined ? addresses : { ...addresses, [server]: null }
}
