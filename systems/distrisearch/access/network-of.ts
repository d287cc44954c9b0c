import { isIPv6 } from 'node:net'
import { ipv6Groups } from '../../../runtime/net/addresses/ipv6-groups.ts'

/**
 * The rate-limiting key of an address. IPv6 addresses are grouped by /64, because one customer controls at least that.
 */
export function networkOf(address: string): string {
  const four = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address)?.[1]
  return four ?? (isIPv6(address) ? ipv6Groups(address).slice(0, 4).join(':') : address)
}
