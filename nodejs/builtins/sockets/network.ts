import type { Duplex } from 'node:stream'
import type { Program } from '../../host/program.ts'
import type { ProgramTimers } from '../../host/timers.ts'
import type { Addresses } from './addresses.ts'

export interface Resolved {
  readonly address: string
  readonly family: number
}

export interface SocketAddress {
  readonly address: string
  readonly family: string
  readonly port: number
}

/** `dns.lookup`, or a program's replacement for it. */
export type Lookup = (
  host: string,
  options: object | number,
  done: (error: Error | null, answer?: string | readonly Resolved[], family?: number) => void,
) => void

/** What all sockets of a program share. */
export interface Network {
  readonly program: Program
  readonly timers: ProgramTimers
  readonly addresses: Addresses
  /** The open sockets. */
  readonly sockets: Set<Duplex>
  /** The ports on which the program listens. */
  readonly ports: Set<number>
  readonly servers: Set<{ close(done: () => void): unknown }>
  /** The resource types of the handles that are open and referenced. */
  readonly handles: Map<object, string>
  readonly defaults: { autoSelectFamily: boolean; attemptTimeoutMs: number }
  readonly lookup: Lookup
}

export function networkOf(
  program: Program,
  timers: ProgramTimers,
  addresses: Addresses,
  dns: () => { lookup: Lookup },
): Network {
  return {
    program,
    timers,
    addresses,
    sockets: new Set(),
    ports: program.family.ports,
    servers: new Set(),
    handles: new Map(),
    defaults: { autoSelectFamily: true, attemptTimeoutMs: 250 },
    // Looked up on each call, because packages replace `dns.lookup`.
    lookup: (...items) => dns().lookup(...items),
  }
}

export function socketAddress(address: string, port: number): SocketAddress {
  return { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port }
}
