import { isIP } from 'node:net'

/**
 * The TLS options that name the host of a URL, which a shared proxy needs to choose its certificate. Node sends no name
 * unless it is given one, and RFC 6066 does not allow an address.
 */
export function serverNameOf({ hostname }: URL): { readonly servername?: string } {
  const isAddress = isIP(hostname.replace(/^\[|\]$/g, '')) !== 0
  return isAddress ? {} : { servername: hostname }
}
