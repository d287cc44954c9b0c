import type { Address } from '../../../sim/machine/machine.ts'
import { formatAddress } from './address-text.ts'

/** Thrown if an address cannot be bound. */
export class ListenError extends Error {
  override readonly name = 'ListenError'
  readonly address: Address
  /** The system error code, such as `EADDRINUSE`. */
  readonly code: string | undefined

  constructor(address: Address, code: string | undefined) {
    super(`${formatAddress(address)} ${describeCode(code)}`)
    this.address = address
    this.code = code
  }
}

/** Converts the `error` event of a failed bind or listen. */
export function listenError(address: Address, error: NodeJS.ErrnoException): ListenError {
  return new ListenError(address, error.code ?? error.message)
}

function describeCode(code: string | undefined): string {
  switch (code) {
    case 'EADDRINUSE':
      return 'is already in use; stop the other process, or choose another port'
    case 'EADDRNOTAVAIL':
      return 'is not an address of this host; use one such as 127.0.0.1'
    case 'EACCES':
      return 'cannot be used: permission denied (EACCES); use port 1024 or higher'
    case 'ENOTFOUND':
      return 'cannot be used: unknown host'
    default:
      return `cannot be used: ${code}`
  }
}
