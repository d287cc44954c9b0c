import { isIP } from 'node:net'
import type { Address } from '../../../sim/machine/machine.ts'

/** Converts an IPv4-mapped IPv6 address to plain IPv4. */
export function numericHost(address: string): string {
  return address.startsWith('::ffff:') && isIP(address.slice(7)) === 4 ? address.slice(7) : address
}

/** `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** Parses `127.0.0.1:7001`, `[::1]:7001` or `node.example:7001`. Throws for any other form. */
export function parseAddress(text: string): Address {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^\s:[\]]+)):(\d{1,5})$/.exec(text)
  const port = Number(match?.[3])
  const host = match?.[1] ?? match?.[2]
  if (host === undefined || port > 65_535 || (match?.[1] !== undefined && isIP(host) !== 6)) {
    throw new TypeError(`"${text}" is not a valid address. Use 127.0.0.1:7001, [::1]:7001 or node.example:7001`)
  }
  return { host, port }
}
