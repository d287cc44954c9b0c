import type { Millis } from '../machine/machine.ts'

/** The limits of `hostMachine` that simulation applies too. */
export interface SimulatedLimits {
  readonly datagramBytes: number
  readonly frameBytes: number
  readonly outboxMessages: number
  readonly outboxBytes: number
  readonly outsiders: number
  readonly backoffMs: readonly [first: Millis, longest: Millis]
}

/** The options of `hostMachine` that decide which messages arrive. */
export interface Deployment {
  /** Clients have fixed addresses that every node knows, so their messages need not be `open`. Default: false. */
  readonly clientsArePeers?: boolean
  /** Nodes derive addresses from names with `placeOf`, so `ctx.introduce` needs no address. Default: false. */
  readonly namesAreAddresses?: boolean
  /** Nodes use mutual TLS, so datagrams travel over streams. Default: false. */
  readonly tls?: boolean
  readonly limits?: Partial<SimulatedLimits>
}
