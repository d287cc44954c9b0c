import type { NodeId, Tagged } from '../../../sim/machine/machine.ts'
import type { Connection } from './connection.ts'

/** A message buffered during the first connection attempt. */
interface Kept {
  readonly frame: Uint8Array
  readonly message: Tagged
}

/** The state of the stream to one node, across reconnects. */
export interface Peer {
  readonly id: NodeId
  /** Messages are buffered while `connecting` (the first attempt) and dropped while `down`. */
  status: 'connecting' | 'up' | 'down'
  connection: Connection | undefined
  /** The pending outgoing connection attempt, if any. */
  dialling: Connection | undefined
  /** Whether that attempt has sent its hello. */
  hasGreeted: boolean
  incarnation: number
  kept: Kept[]
  attempts: number
  upSinceMs: number
  /** The number of consecutive short-lived connections. */
  breaks: number
  retry: NodeJS.Timeout | undefined
  /** When the current attempt began waiting for an injected partition to heal. */
  unansweredSinceMs: number | undefined
}

export function newPeer(id: NodeId): Peer {
  return {
    id,
    status: 'connecting',
    connection: undefined,
    dialling: undefined,
    hasGreeted: false,
    incarnation: 0,
    kept: [],
    attempts: 0,
    upSinceMs: 0,
    breaks: 0,
    retry: undefined,
    unansweredSinceMs: undefined,
  }
}
