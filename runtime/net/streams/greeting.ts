import type { NodeId } from '../../../sim/machine/machine.ts'
import { frameOf, FrameKind } from '../frames.ts'
import { headerOf, seal, unseal } from '../header.ts'
import type { LinkContext } from '../link-context.ts'
import { encodeLabel } from '../cluster-label.ts'

const DIALS_BYTES = 6

/** The handshake that each end sends first: a header and the sender's count of connection attempts. */
export interface Greeting {
  readonly from: NodeId
  readonly incarnation: number
  readonly hasLabel: boolean
  /** Distinguishes an abandoned connection attempt from a newer one. */
  readonly dials: number
}

/** Encodes and decodes handshakes for one incarnation. */
export class Greetings {
  private readonly context: LinkContext

  constructor(context: LinkContext) {
    this.context = context
  }

  /** Builds a hello or welcome frame. */
  frame(kind: number, dials: number, withLabel = true): Uint8Array {
    const { self, incarnation, cluster } = this.context
    const label = withLabel ? cluster?.label : undefined
    const header = headerOf(self, incarnation, label !== undefined)
    const content = new Uint8Array(header.length + DIALS_BYTES)
    const view = new DataView(content.buffer)
    view.setUint16(header.length, Math.floor(dials / 2 ** 32))
    view.setUint32(header.length + 2, dials >>> 0)
    seal(content, header)
    const frame = frameOf(kind, content)
    return label === undefined ? frame : Buffer.concat([frame, frameOf(FrameKind.message, encodeLabel(label))])
  }

  /** Parses a greeting, or returns a fixed error reason. */
  read(content: Uint8Array): Greeting | string {
    const header = unseal(content)
    if (typeof header === 'string') return header
    if (content.length !== header.end + DIALS_BYTES) return 'cut short'
    const view = new DataView(content.buffer, content.byteOffset, content.byteLength)
    const dials = view.getUint16(header.end) * 2 ** 32 + view.getUint32(header.end + 2)
    const { from, incarnation, hasLabel } = header
    return { from, incarnation, hasLabel, dials }
  }
}
