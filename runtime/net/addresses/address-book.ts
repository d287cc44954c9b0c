import { lookup } from 'node:dns'
import { isIP, type LookupFunction } from 'node:net'
import type { Address, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type Carrier, isFromPlace } from '../../../sim/sockets/acceptance.ts'
import { Acquaintances } from '../../../sim/sockets/acquaintances.ts'

/** A host name is resolved again on its next use after this time. */
const LOOKUP_EVERY_MS: Millis = 10_000
/** How long a starting node waits for its first lookups. A working name server answers well within this time. */
const FIRST_LOOKUPS_MS: Millis = 250

interface Host {
  /** The resolved IP addresses. Empty until the first lookup completes. */
  addresses: readonly string[]
  lookedUpMs: number
  /** The lookup in flight. Node runs only two at once, so a name server that hangs must not get one for each attempt. */
  pending?: Promise<Error | null> | undefined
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

  /** Looks up the names of all peers. Waits only briefly, because the name of a dead peer can take long to fail. */
  async ready(): Promise<void> {
    const names = [...this.hosts.keys()].filter((name) => isIP(name) === 0)
    if (names.length === 0) return
    const lookups = Promise.all(names.map((name) => this.lookUp(name)))
    await new Promise<unknown>((resolve) => {
      const late = setTimeout(resolve, FIRST_LOOKUPS_MS)
      void lookups.then(resolve).finally(() => clearTimeout(late))
    })
  }

  /** Resolves a peer's name for a connection. It answers from the cache, which it refreshes for the next attempt. */
  readonly lookUpForDial: LookupFunction = (name, { all }, answer) => {
    const host = this.hosts.get(name)!
    const refreshing = this.lookUp(name)
    const known = host.addresses.length > 0 ? Promise.resolve(null) : refreshing
    const respond = (error: Error | null): void => {
      const found = host.addresses.map((address) => ({ address, family: isIP(address) }))
      if (error !== null || all === true) answer(error, found)
      else answer(null, found[0]!.address, found[0]!.family)
    }
    void known.then(respond)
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
    if (isIP(host) === 0 && performance.now() - known.lookedUpMs > LOOKUP_EVERY_MS) void this.lookUp(host)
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

  private lookUp(name: string): Promise<Error | null> {
    const host = this.hosts.get(name)!
    host.pending ??= new Promise((resolve) =>
      lookup(name, { all: true }, (error, found) => {
        if (error === null) host.addresses = found.map(({ address }) => address)
        host.lookedUpMs = performance.now()
        host.pending = undefined
        resolve(error)
      }),
    )
    return host.pending
  }
}
