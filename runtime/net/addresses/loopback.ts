import type { Address } from '../../../sim/machine/machine.ts'
import { formatAddress } from './address-text.ts'

export function isLoopback({ host }: Address): boolean {
  return host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host)
}

/** The warning for a node without TLS that listens on these addresses; undefined if no other host can reach it. */
export function plaintextWarning(listening: readonly Address[]): string | undefined {
  const exposed = listening.filter((address) => !isLoopback(address))
  if (exposed.length === 0) return undefined
  return `Listening on ${exposed.map(formatAddress).join(', ')} without TLS: anyone who can reach this address can read and change data. Set the cluster up with --tls, or pass the tls option to hostMachine.`
}
