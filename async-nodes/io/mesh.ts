import { MESH_PORT } from '../../sim/machine/kernel.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { IoHost } from './host.ts'
import { Link } from './link.ts'
import { startServer } from './server.ts'
import { RoleSocket } from './sockets.ts'

/** These are short, so that a mesh is usually whole again before the planned end of a run. */
const REDIAL_MS = { first: 100, max: 1600 }
const KEEP_ALIVE_MS = 1000

/** Keeps a connection to each of `earlierPeers`, and accepts those of the later ones. */
export function joinMesh(
  host: IoHost,
  earlierPeers: readonly NodeId[],
  listener: (socket: RoleSocket) => unknown,
): void {
  const accepted = new Map<NodeId, Link>()
  const onLink = (link: Link): void => {
    // The peer has given up its earlier connection, which may still be half open at this end.
    accepted.get(link.peer)?.fail('ECONNRESET')
    accepted.set(link.peer, link)
    listener(new RoleSocket(link))
  }
  const dial = (peer: NodeId, delayMs: number): void => {
    const link = Link.dial(host, new URL(`ws://${peer}:${MESH_PORT}`), { keepAliveMs: KEEP_ALIVE_MS })
    const socket = new RoleSocket(link)
    let waitMs = delayMs
    const redial = (): void => dial(peer, Math.min(REDIAL_MS.max, 2 * waitMs))
    socket.addEventListener('open', () => {
      waitMs = REDIAL_MS.first
      listener(socket)
    })
    socket.addEventListener('close', () => void host.program.wake(redial, waitMs))
  }
  startServer(host, { onLink, isExpected: () => false }, MESH_PORT)
  for (const peer of earlierPeers) dial(peer, REDIAL_MS.first)
}
