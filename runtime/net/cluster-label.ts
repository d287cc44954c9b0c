import type { NodeId } from '../../sim/machine/machine.ts'

export const LABEL_STATUSES = ['new', 'proposed', 'final'] as const

/** The cluster that a node belongs to. See `ClusterIdentity` for the statuses. */
export interface ClusterLabel {
  /** 32 hexadecimal digits. */
  readonly id: string
  readonly status: (typeof LABEL_STATUSES)[number]
}

/** Decides which nodes the links may exchange messages with. */
export interface ClusterGate {
  readonly label: ClusterLabel
  /** A client has no label. */
  readonly admits: (from: NodeId, label: ClusterLabel | undefined) => boolean
}

export const LABEL_BYTES = 17
export const OTHER_CLUSTER = 'another cluster'

/**
 * The status (1 byte) and the id (16). A label takes the place of the first message of a datagram or stream.
 */
export function encodeLabel({ id, status }: ClusterLabel): Uint8Array {
  return Buffer.from(`0${LABEL_STATUSES.indexOf(status)}${id}`, 'hex')
}

export function decodeLabel(bytes: Uint8Array): ClusterLabel | undefined {
  const status = bytes.length === LABEL_BYTES ? LABEL_STATUSES[bytes[0]!] : undefined
  return status && { id: Buffer.from(bytes).toString('hex', 1), status }
}
