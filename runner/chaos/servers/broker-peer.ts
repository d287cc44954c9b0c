import type { NodeId, Random } from '../../../sim/machine/machine.ts'
import { rabbitMq } from '../../../runtime/broker/rabbitmq.ts'
import type { PeerService, PeerServices } from '../../../runtime/host/services.ts'
import type { NetworkOptions } from '../../../explore/scenario/scenario.ts'
import { type ActiveFault, InjectedLinkFaults } from './injected-link-faults.ts'
import type { RabbitMqNode } from '../rabbitmq/borrowed-broker.ts'
import { type Declared, withOwnNames } from '../rabbitmq/own-names.ts'
import { Relay, type RelayedLink } from '../rabbitmq/relay.ts'

/** The node's side of its link to RabbitMQ. */
export interface OwnSide {
  readonly self: NodeId
  readonly links: InjectedLinkFaults
  readonly network: NetworkOptions
  readonly luck: Random
}

const AMQP_PORT = 5_672
const LOOPBACK = '127.0.0.1'
/** Expires the queues that a killed command leaves behind. No run leaves a queue unused for this long. */
const EXPIRY_MS = 1_800_000

/** One node's connection to RabbitMQ, through a relay that injects the planned link faults. */
export class BrokerPeer {
  readonly services: PeerServices
  private readonly broker: RabbitMqNode
  private readonly back: InjectedLinkFaults
  private readonly relays = new Set<Relay>()

  /**
   * `links` covers the node's outgoing traffic. RabbitMQ cannot inject faults, so the return direction is added here.
   */
  constructor(
    broker: RabbitMqNode,
    { self, links, network, luck: random }: OwnSide,
    onDeclare: (declared: Declared) => void,
  ) {
    this.broker = broker
    this.back = new InjectedLinkFaults(broker.node, network, random)
    this.services = { [broker.node]: this.service(linkTo(links, broker.node), linkTo(this.back, self), onDeclare) }
  }

  setActiveFaults(active: readonly ActiveFault[]): void {
    this.back.setActiveFaults(active)
  }

  reset(peers: readonly NodeId[]): void {
    if (peers.includes(this.broker.node)) this.breakOff()
  }

  /** Breaks all of the node's connections to RabbitMQ. */
  breakOff(): void {
    for (const relay of this.relays) relay.reset()
  }

  private service(outbound: RelayedLink, back: RelayedLink, onDeclare: (declared: Declared) => void): PeerService {
    const { url, prefix } = this.broker
    let running: { readonly relay: Relay; readonly broker: PeerService } | undefined
    return {
      start: async (deliver) => {
        const relay = new Relay(addressOf(url), outbound, back)
        const relayed = new URL(url)
        relayed.hostname = LOOPBACK
        relayed.port = String(await relay.listen())
        const broker = await rabbitMq(relayed.href, { expiryMs: EXPIRY_MS })
        running = { relay, broker: withOwnNames(broker, prefix, onDeclare) }
        this.relays.add(relay)
        await running.broker.start(deliver)
      },
      receive: (message) => running!.broker.receive(message),
      stop: async () => {
        if (running === undefined) return
        await running.broker.stop()
        running.relay.close()
        this.relays.delete(running.relay)
      },
    }
  }
}

function linkTo(links: InjectedLinkFaults, peer: NodeId): RelayedLink {
  return { holdMs: () => links.frame(peer), bytesPerSecond: () => links.bytesPerSecond(peer) }
}

function addressOf(url: string): { readonly host: string; readonly port: number } {
  const { hostname, port } = new URL(url)
  return { host: hostname.replace(/^\[|\]$/g, ''), port: port === '' ? AMQP_PORT : Number(port) }
}
