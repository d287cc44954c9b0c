import type { ConnectionLoss, HalfOpenConnection } from '../../sim/events/trace.ts'
import { moment, plural } from '../text/words.ts'
import { groupsOf } from './step.ts'

const CAUSES: Readonly<Record<ConnectionLoss['cause'], string>> = {
  'power loss': 'its host lost power, which closes no connections',
  'process ended': 'its process ended, and the close has not been received',
  closed: 'it closed its end, and the close has not been received',
  'timed out': 'its end timed out',
  reset: 'its end was reset',
  'idle drop': 'a firewall dropped the connection, or the network changed, and neither end was told',
}

/** Says who holds each half-open connection, since when and why. The connections of a pool share one entry. */
export function describeHalfOpen(connections: readonly HalfOpenConnection[]): readonly string[] {
  return groupsOf(connections, (connection) => JSON.stringify(connection)).flatMap((alike) => {
    const { holder, peer, port, isClient, atUs, cause, hasKeepAlive, hasUndeliveredData } = alike[0]!
    const [subject, pronoun] =
      alike.length === 1 ? ['a connection', 'it'] : [plural(alike.length, 'connection'), 'them']
    const route = isClient ? `to ${peer}:${port}` : `on port ${port} from ${peer}`
    const traffic = hasUndeliveredData ? 'what it has sent is still undelivered' : 'it is not sending'
    return [
      `${holder} holds ${subject} ${route}, which lost ${pronoun} at ${moment(atUs / 1000)}: ${CAUSES[cause]}`,
      `  ${holder} has not noticed: ${traffic}, and TCP keep-alive is ${hasKeepAlive ? 'on' : 'off'}`,
    ]
  })
}
