import { seconds } from '../../explore/run/recovery.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { ActionRecord } from '../run/actions.ts'
import type { Outgoing } from '../run/connection-log.ts'
import type { Finding } from './finding.ts'
import { kindOfRequest } from './message-words.ts'

const BEACON_ADVICE = 'If nothing needs the response, send the request with keepalive: true or as a beacon.'
const OPT_OUT = 'If connections cannot die silently where this code runs, set maxSilenceMs: false.'

/** A connection that has died without a reset. */
export interface DeadConnection {
  readonly node: SimulatedNode
  readonly incarnation: number
  readonly peer: SimulatedNode
  readonly socket: Outgoing
  readonly socketId: number
  /** Where the client opened it, or made its request. */
  readonly site: () => string | undefined
  /** From when the client expects something of it. Undefined while it lies unused in a pool. */
  waitsFromMs: Millis | undefined
  noticedAtMs?: Millis
  /** Set once the client has sent a close frame without an action having asked for that. */
  closing?: Closing
  /** Whether the client has opened it, or made its request, again. */
  isReplaced: boolean
}

interface Closing {
  readonly atMs: Millis
  /** When the client got its close event. */
  closedAtMs?: Millis
  /** Whether the client has reconnected only after that event. */
  wasAwaited?: boolean
}

export function describeSilence(dead: DeadConnection, maxSilenceMs: Millis, actions: Iterable<ActionRecord>): Finding {
  const { node, socket, site, waitsFromMs, noticedAtMs, closing } = dead
  const what = socket.stage === 'other protocol' ? 'a reply' : socket.request
  const place = site() === undefined ? '' : `, at ${site()}`
  const connection = `a dead connection to ${socket.to} (${what}${place}), silent since ${seconds(waitsFromMs!)}`
  const kind = `${node.role} waits for ${closing?.wasAwaited === true ? 'the close event of ' : ''}${kindOfRequest(what, actions)}`
  const rule = `A client must notice within ${maxSilenceMs} ms (maxSilenceMs).`
  if (closing?.wasAwaited === true)
    return {
      shape: `${node.role} waits for the close event of a dead connection`,
      kind,
      summary: `${node.id} waited until ${seconds(noticedAtMs!)} for the close event of ${connection}`,
      nodes: [node.id],
      because: [
        `It called close() at ${seconds(closing.atMs)}, but a dead peer never answers a close frame.`,
        `${rule} Reconnect without waiting for the close event.`,
      ],
    }
  const isRequest = socket.stage === 'requested' || socket.stage === 'answered'
  const waits = noticedAtMs === undefined ? 'still waits' : `waited until ${seconds(noticedAtMs)}`
  return {
    shape: `${node.role} waits on a dead connection`,
    kind,
    summary: `${node.id} ${waits} on ${connection}`,
    nodes: [node.id],
    because: [`${rule} Give it a heartbeat or a timeout that ends it.`, ...(isRequest ? [BEACON_ADVICE] : []), OPT_OUT],
  }
}
