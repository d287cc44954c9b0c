import { ANY_PORT, MESH_PORT } from '../../sim/machine/kernel.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import { type Definition, hasActions, type ResolvedRole } from '../definition.ts'
import { NEWCOMER } from '../layout.ts'

/** Follows which roles serve and which talk, to find a client that has a server and sends it nothing. */
export class Contacts implements TrafficObserver {
  /** The roles and services that have listened on a port. */
  private readonly servers = new Set<string>()
  /** The roles that have sent a request or a message to another node, or received one. */
  private readonly talkers = new Set<string>()
  /** For each role, the first port that it has found closed. */
  private readonly closedPorts = new Map<string, string>()
  private readonly world: World

  constructor(world: World) {
    this.world = world
    world.traffic!.observers.push(this)
  }

  listened({ role }: SimulatedNode, port: number): void {
    if (port !== MESH_PORT) this.servers.add(role)
  }

  connects({ role }: SimulatedNode, peer: SimulatedNode, port: number): void {
    const { connections } = this.world.kernels
    const isWrongPort =
      connections.isListening(peer) && ![port, ANY_PORT].some((one) => connections.isListening(peer, one))
    if (isWrongPort && !this.closedPorts.has(role)) this.closedPorts.set(role, `port ${port} of ${peer.id}`)
  }

  stepped({ type, node, peer }: Step): void {
    if (peer === undefined || type === 'connect' || node.id === NEWCOMER || peer.id === NEWCOMER) return
    this.talkers.add(node.role).add(peer.role)
  }

  /** Describes each client that is silent both here and in the run without faults. */
  listGaps({ roles }: Definition, usual: Contacts): readonly string[] {
    const servers = [...usual.servers].sort()
    const talks = (name: string): boolean => this.talkers.has(name) || usual.talkers.has(name)
    // One tab may talk to the server for all the others of its profile.
    const isSilent = (role: ResolvedRole): boolean =>
      !roles.some(
        (one) => (one === role || (role.browser !== undefined && one.browser === role.browser)) && talks(one.name),
      )
    const clients = servers.length === 0 ? [] : roles.filter(({ name }) => !servers.includes(name))
    const hasOtherClient = clients.some(({ name }) => talks(name))
    const shouldTalk = (role: ResolvedRole): boolean => {
      if (role.page !== undefined || usual.closedPorts.has(role.name)) return true
      if (!hasActions(role)) return !servers.some(talks)
      // A tab's origin is its server. Any other node may work locally, beside the client for which the server is there.
      return role.browser !== undefined || !hasOtherClient
    }
    return clients
      .filter((role) => shouldTalk(role) && isSilent(role))
      .map(({ name }) => {
        const closed = usual.closedPorts.get(name)
        const advice =
          closed === undefined
            ? 'Make sure that its actions get past any login or validation, and use the right address.'
            : `Nothing listens on ${closed}, to which it connects. For a tab, set the port in the url of its role.`
        return `${name} sent nothing to ${servers.join(' or ')}. ${advice}`
      })
  }
}
