import { UnavailableError } from '../../../runner/terminal/unavailable-error.ts'
import type { Address, Millis } from '../../../sim/machine/machine.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-book.ts'
import type { KnownCluster } from '../../../runtime/net/known-cluster.ts'
import { refusalOf } from '../../cluster/other-cluster.ts'
import { GATEWAY } from '../deployment.ts'

/** How long to wait for the first connection to the gateway. */
const CONNECT_TIMEOUT_MS: Millis = 5_000
const RECONNECT_TIMEOUT_MS: Millis = 60_000

/** Times out if the gateway stays unreachable. */
export class Patience {
  /** Rejects with an `UnavailableError` on timeout. */
  readonly over: Promise<never>
  hasConnected = false
  private isConnected = false
  private readonly say: (message: string) => void
  private readonly place: string
  private giveUp!: (error: Error) => void
  private timer: NodeJS.Timeout

  constructor(system: string, gateway: Address, say: (message: string) => void) {
    this.say = say
    this.place = formatAddress(gateway)
    this.over = new Promise((_, reject) => {
      this.giveUp = reject
    })
    this.over.catch(() => undefined)
    this.timer = this.wait(CONNECT_TIMEOUT_MS, noGateway(system, gateway))
  }

  noted(event: string): void {
    const isConnected = event === 'connected'
    // Every failed attempt is noted too, and must not restart the timer.
    if (isConnected === this.isConnected) return
    this.isConnected = isConnected
    this.hasConnected = true
    clearTimeout(this.timer)
    if (isConnected) return
    this.say('Lost the connection to the gateway. Reconnecting.')
    const message = `The gateway at ${this.place} is still unreachable. Run the same command again to resume.`
    this.timer = this.wait(RECONNECT_TIMEOUT_MS, message)
  }

  end(): void {
    clearTimeout(this.timer)
  }

  private wait(delayMs: Millis, message: string): NodeJS.Timeout {
    return setTimeout(() => this.giveUp(new UnavailableError(message)), delayMs)
  }
}

export function noGateway(system: string, gateway: Address): string {
  return `No gateway answers at ${formatAddress(gateway)}. Start it with petrel up ${system}, or pass --address. If it uses TLS, pass --directory with a copy of its configuration.`
}

/** Rejects if the gateway belongs to another cluster. */
export async function foreignGateway(cluster: KnownCluster | undefined): Promise<never> {
  throw new UnavailableError((await refusalOf(cluster, [GATEWAY])).text)
}
