import type { HalfOpenConnection } from '../events/trace.ts'
import type { Socket } from './connection.ts'

/** Every close leaves a connection half-open while its last packet is on the way, which takes less than this. */
const CLOSING_US = 1_000_000

/** Lists the open sockets whose other end is gone without their knowledge. */
export function findHalfOpen(sockets: readonly Socket[], nowUs: number): readonly HalfOpenConnection[] {
  return sockets.flatMap(({ id, node, port, flows, keepAlive, hasSeenEnd }) => {
    const loss = flows?.out.to.loss
    if (flows === undefined || loss === undefined || hasSeenEnd === true) return []
    const isSilent = loss.cause === 'power loss' || loss.cause === 'idle drop'
    if (!isSilent && nowUs - loss.atUs < CLOSING_US) return []
    return {
      ...loss,
      holder: node.id,
      peer: flows.out.to.node.id,
      port,
      isClient: id > 0,
      hasKeepAlive: keepAlive !== undefined,
      hasUndeliveredData: flows.out.bytes > 0,
    }
  })
}
