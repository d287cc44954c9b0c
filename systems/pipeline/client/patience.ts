import { UnavailableError } from '../../../runner/terminal/unavailable-error.ts'
import type { Address, Millis } from '../../../sim/machine/machine.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import type { KnownCluster } from '../../../runtime/net/known-cluster.ts'
import { refusalOf } from '../../cluster/other-cluster.ts'
import { GATEWAY } from '../deployment.ts'
import { chooseNoticeDelayMs } from '../../cluster/deadline.ts'

/** How long to wait for the first connection to the gateway. */
const CONNECT_TIMEOUT_MS: Millis = 5_000
const RECONNECT_TIMEOUT_MS: Millis = 60_000

/** Times out if the gateway stays unreachable, unless the command has a deadline of its own. */
export class Patience {
  /** Rejects with an `UnavailableError` on timeout. */
  readonly over: Promise<never>
  hasConnected = false
  private isConnected = false
  private readonly say: (message: string) => void
  private readonly place: string
  private giveUp!: (error: Error) => void
  private timer: NodeJS.Timeout | undefined
  private readonly notice: NodeJS.Timeout
  private readonly hasDeadline: boolean

  constructor(system: string, gateway: Address, say: (message: string) => void, timeoutMs?: Millis) {
    this.say = say
    this.hasDeadline = timeoutMs !== undefined
    this.notice = scheduleGatewayNotice(gateway, say, timeoutMs)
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
    this.end()
    if (isConnected) return
    this.say('Lost the connection to the gateway. Reconnecting.')
    const message = `The gateway at ${this.place} is still unreachable. Run the same command again to resume.`
    this.timer = this.wait(RECONNECT_TIMEOUT_MS, message)
  }

  end(): void {
    clearTimeout(this.notice)
    clearTimeout(this.timer)
  }

  private wait(delayMs: Millis, message: string): NodeJS.Timeout | undefined {
    if (this.hasDeadline) return undefined
    return setTimeout(() => this.giveUp(new UnavailableError(message)), delayMs)
  }
}

export function scheduleGatewayNotice(
  gateway: Address,
  say: (message: string) => void,
  timeoutMs?: Millis,
): NodeJS.Timeout {
  const message = `Waiting: the gateway at ${formatAddress(gateway)} does not respond.`
  return setTimeout(() => say(message), chooseNoticeDelayMs(timeoutMs))
}

export function noGateway(system: string, gateway: Address): string {
  return `No gateway answers at ${formatAddress(gateway)}. Start it with petrel up ${system}, or pass --address. If it uses TLS, pass --directory with a copy of its configuration.`
}

/** Rejects if the gateway belongs to another cluster. */
export async function foreignGateway(cluster: KnownCluster | undefined): Promise<never> {
  throw new UnavailableError((await refusalOf(cluster, [GATEWAY])).text)
}
