import { isIP } from 'node:net'
import type { Interface } from '../../../sim/machine/kernel.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { socketError } from '../../host/errors.ts'
import type { Program } from '../../host/program.ts'

const OWN = /^(?:localhost|(?:::ffff:)?127(?:\.\d+){3}|::1|::|0\.0\.0\.0)$/
export const EVERYWHERE: ReadonlySet<string> = new Set(['::', '0.0.0.0'])
/** The prefix of an IPv4-mapped IPv6 address. */
export const MAPPED = '::ffff:'
export const LOOPBACK = '127.0.0.1'
/** The ephemeral port range of Linux. */
const FIRST_PORT = 32_768
const PORTS = 28_232
const NETWORK = '10.0.0.'

/** Maps between nodes, host names and IP addresses. A node's address follows from its index in the list of hosts. */
export class Addresses {
  private readonly program: Program
  private lastPort: number | undefined

  constructor(program: Program) {
    this.program = program
  }

  /** Resolves a host name or address to a node. Throws ENOTFOUND if there is none. */
  nodeOf(name: string): NodeId {
    const node = this.find(name)
    if (node === undefined) throw socketError('ENOTFOUND', 'getaddrinfo', { hostname: name })
    return node
  }

  find(name: string): NodeId | undefined {
    const { self, kernel } = this.program.ctx
    const host = name.replace(MAPPED, '')
    if (OWN.test(host)) return self
    const hosts = kernel.hosts()
    if (host.startsWith(NETWORK)) return hosts[Number(host.slice(NETWORK.length)) - 1]
    // Host names are case-insensitive, and URLs convert them to lower case.
    return hosts.find((id) => id === host) ?? hosts.find((id) => id.toLowerCase() === host.toLowerCase())
  }

  isBroadcast(host: string): boolean {
    return host === '255.255.255.255' || (host === `${NETWORK}255` && this.program.ctx.kernel.hosts().length < 255)
  }

  /** The network interface through which a host is reached. */
  interfaceOf(host: string): Interface {
    return OWN.test(host) ? 'loopback' : 'network'
  }

  /** Where `fetch` sends an `https:` URL without a port. A plain server on port 80 may stand in for one on 443. */
  httpsPortOf(host: string): number {
    const node = this.find(host)
    const listens = (port: number): boolean => node !== undefined && this.program.ctx.kernel.isListening(node, port)
    return listens(80) && !listens(443) ? 80 : 443
  }

  isLocal(address: string): boolean {
    return address === this.own || OWN.test(address)
  }

  get own(): string {
    return this.addressOf(this.program.ctx.self)
  }

  /** The address from which `node` reaches this node. As on Linux, it is that of the interface, even within a host. */
  sourceOf(node: NodeId, by: Interface): string {
    return node === this.program.ctx.self && by === 'loopback' ? LOOPBACK : this.addressOf(node)
  }

  /**
   * Allocates an ephemeral port. The sequence starts at random, so a restarted program is unlikely to reuse its ports.
   */
  nextPort(): number {
    this.lastPort ??= this.program.ctx.random.named('port').integer(0, PORTS - 1)
    this.lastPort = (this.lastPort + 1) % PORTS
    return FIRST_PORT + this.lastPort
  }

  addressOf(node: NodeId): string {
    return NETWORK + (this.program.ctx.kernel.hosts().indexOf(node) + 1)
  }

  /** Resolves a host name to an IP address. An address is returned unchanged. */
  lookUp(host: string): string {
    if (isIP(host) !== 0) return host
    return OWN.test(host) ? LOOPBACK : this.addressOf(this.nodeOf(host))
  }
}
