import type { IncomingMessage } from 'node:http'
import { hostname } from 'node:os'
import { numericHost } from './address-text.ts'

const LOOPBACK_NAMES: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1'])

export const OTHER_HOST =
  'the Host header does not match this node; use its address, or list the name in --allowed-hosts'

/**
 * Whether a request names this host: by loopback, by the host's own name, by the address at which it arrived, or by one
 * of `names`. A page that has pointed its own domain at this address (DNS rebinding) sends that domain instead.
 */
export function namesThisHost({ headers, socket }: IncomingMessage, names: readonly string[]): boolean {
  const asked = bare((headers.host ?? '').replace(/:\d+$/, ''))
  if (LOOPBACK_NAMES.has(asked) || names.some((name) => bare(name) === asked)) return true
  return asked === numericHost(socket.localAddress ?? '-') || asked === bare(hostname())
}

function bare(name: string): string {
  return name.replace(/^\[(.*)\]$/, '$1').toLowerCase()
}
