import { SWITCHING_PROTOCOLS } from '../../sim/protocols/http-lines.ts'
import type { Connection } from './connections.ts'
import type { Exchange } from './exchange.ts'
import { groupsOf, type Socket } from './step.ts'

/** Numbers the WebSockets between each client and server, so that a report can tell a leaked one from its successor. */
export function numberSockets(
  exchanges: ReadonlyMap<Connection, readonly Exchange[]>,
): ReadonlyMap<Connection, Socket> {
  const isUpgrade = ({ response }: Exchange): boolean => response?.status === SWITCHING_PROTOCOLS
  const upgraded = [...exchanges.keys()].filter((connection) => exchanges.get(connection)!.some(isUpgrade))
  const sockets = new Map<Connection, Socket>()
  for (const ofPair of groupsOf(upgraded, ({ client, server }) => JSON.stringify([client.node, server.node])))
    for (const [index, connection] of ofPair.entries()) {
      const openedAt = connection.client.sent[0]!.at.order
      const stillOpen = ofPair
        .slice(0, index)
        .flatMap((earlier, place) => (isOpenAt(earlier, openedAt) ? place + 1 : []))
      sockets.set(connection, { client: connection.client.node, number: index + 1, stillOpen })
    }
  return sockets

  /** A client that has sent a close frame has given the socket up, although its connection may linger. */
  function isOpenAt(connection: Connection, order: number): boolean {
    const { sent, ended } = connection.client
    const sentBytes = [...sent].reverse().find(({ at }) => at.order < order)?.end ?? 0
    const hasSentClose = exchanges
      .get(connection)!
      .some(({ request }) => request.type === 'close-frame' && request.from === 'client' && request.end <= sentBytes)
    return !hasSentClose && (ended?.at.order ?? Infinity) > order
  }
}
