import { isIP } from 'node:net'
import type { Address } from '../../../sim/machine/machine.ts'
import { formatAddress } from './address-text.ts'
import { MAX_NAME_BYTES } from '../../../sim/sockets/sizes.ts'

/** A node's URL scheme. With `https`, traffic between nodes also uses TLS. */
export type NodeScheme = 'http' | 'https'

const PORTS: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 }

/**
 * Returns a node URL in canonical form, such as `http://127.0.0.1:8080`. It is also the node's name, so it is limited
 * to 64 bytes. Throws a TypeError if it is invalid.
 */
export function parseNodeUrl(text: string, scheme: NodeScheme = 'http'): string {
  const url = urlOf(text)
  if (url?.protocol !== `${scheme}:`) {
    throw new TypeError(`"${text}" is not a valid node URL. Use the form ${scheme}://127.0.0.1:8080`)
  }
  const written = nodeUrl(addressIn(url), scheme)
  if (written.length > MAX_NAME_BYTES) {
    throw new TypeError(`"${text}" is too long: a node URL can have at most ${MAX_NAME_BYTES} characters`)
  }
  return written
}

export function nodeUrl(address: Address, scheme: NodeScheme): string {
  return `${scheme}://${formatAddress(address)}`
}

/** Returns the address in a node name, or undefined if the name is not a node URL. */
export function addressOfUrl(name: string): Address | undefined {
  const url = urlOf(name)
  return url === undefined ? undefined : addressIn(url)
}

/** Parses an HTTP(S) URL that has only a host and an optional port. */
function urlOf(text: string): URL | undefined {
  if (!URL.canParse(text)) return undefined
  const url = new URL(text)
  const isBare =
    url.pathname === '/' && url.search === '' && url.hash === '' && url.username === '' && url.password === ''
  return Object.hasOwn(PORTS, url.protocol) && isBare && url.port !== '0' ? url : undefined
}

function addressIn({ hostname, port, protocol }: URL): Address {
  const bare = hostname.startsWith('[') ? hostname.slice(1, -1) : hostname
  return { host: isIP(bare) === 6 ? bare : hostname, port: port === '' ? PORTS[protocol]! : Number(port) }
}
