import { lookup } from 'node:dns'
import { isIP } from 'node:net'
import type { Address, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type Carrier, isFromPlace } from '../../../sim/sockets/acceptance.ts'
import { Acquaintances } from '../../../sim/sockets/acquaintances.ts'

/** A host name is resolved again on its next use after this time. */
const LOOKUP_EVERY_MS: Millis = 10_000

interface Host {
  /** The resolved IP addresses. Empty until the first lookup completes. */
  addresses: readonly string[]
  lookedUpMs: number
}

/** Maps node ids to addresses, and resolves the host names in them. */
export class AddressBook {
  private readonly known: Acquaintances<Address>
  private readonly hosts = new Map<string, Host>()
  private readonly placeOf: (id: NodeId) => Address | undefined

  /** `placeOf` derives an address from a node id, such as a URL. */
  constructor(
    peers: Readonly<Record<NodeId, Address>>,
    mostOutsiders: number,
    placeOf: (id: NodeId) => Address | undefined = () => undefined,
  ) {
    this.known = new Acquaintances(mostOutsiders)
    this.placeOf = placeOf
    for (const [id, address] of Object.entries(peers)) this.introduce(id, address)
  }

  /** Resolves when the names of all peers have been looked up once. */
  async ready(): Promise<void> {
    const names = [...this.hosts.keys()].filter((name) => isIP(name) === 0)
    await Promise.all(names.map((name) => new Promise<void>((resolve) => this.lookUp(name, resolve))))
  }

  /** Adds a peer, if an address is given or can be derived from its id. */
  introduce(id: NodeId, given?: Address): void {
    const address = given ?? this.placeOf(id)
    this.known.introduce(id, address)
    if (address !== undefined && !this.hosts.has(address.host)) {
      const addresses = isIP(address.host) === 0 ? [] : [address.host]
      this.hosts.set(address.host, { addresses, lookedUpMs: -Infinity })
    }
  }

  isPeer(id: NodeId): boolean {
    return this.known.placeOfPeer(id) !== undefined
  }

  /** Returns the address of a peer or a cached outsider. */
  addressOf(id: NodeId): Address | undefined {
    return this.known.placeOf(id)
  }

  /** Returns a host's cached IP addresses, and refreshes them in the background if they are old. */
  numericOf(host: string): readonly string[] {
    const known = this.hosts.get(host)
    if (known === undefined) return isIP(host) === 0 ? [] : [host]
    if (isIP(host) === 0 && performance.now() - known.lookedUpMs > LOOKUP_EVERY_MS) this.lookUp(host)
    return known.addresses
  }

  /** Whether a source address is that of a peer. */
  isFrom(id: NodeId, source: Address, carrier: Carrier): boolean {
    const address = this.known.placeOfPeer(id)
    if (address === undefined) return false
    return this.numericOf(address.host).some((host) => isFromPlace({ host, port: address.port }, source, carrier))
  }

  /** Caches an outsider's address for replies. */
  learn(id: NodeId, source: Address): void {
    this.known.learn(id, source)
  }

  private lookUp(name: string, done?: () => void): void {
    const host = this.hosts.get(name)!
    host.lookedUpMs = performance.now()
    lookup(name, { all: true }, (error, found) => {
      if (error === null) host.addresses = found.map(({ address }) => address)
      done?.()
    })
  }
}
