/** What both the definitions of the command line and the clients of systems need. */
import { parseAddress } from '../../runtime/net/addresses/address-text.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

/** Parses `host:port`. A port alone binds to the loopback interface. */
export function parseListenAddress(option: string): (text: string) => Address {
  return (text) => {
    try {
      return parseAddress(/^\d+$/.test(text) ? `127.0.0.1:${text}` : text)
    } catch {
      throw new UsageError(
        'bad-address',
        `${option} ${text}: expected a port, such as 8080, or an address, such as 0.0.0.0:8080.`,
      )
    }
  }
}

/** The first client whose configuration `petrel setup` writes. */
export const DEFAULT_CLIENT = 'c1'
