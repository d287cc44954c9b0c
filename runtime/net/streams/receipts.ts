import type { Millis } from '../../../sim/machine/machine.ts'
import { FrameKind, frameOf, uint32, writeUint32 } from '../frames.ts'

const COUNT_BYTES = 4
/** How long a receipt waits for a reply that can carry it. Requests and replies then need no further packet. */
const RECEIPT_DELAY_MS: Millis = 1

/**
 * Tells each end of a connection how many of its messages the other has received, for `ctx.outboxLength`. A receipt is
 * a keep-alive that holds this count modulo 2^32. Each end opens with one.
 */
export class Receipts {
  private readonly onDue: () => void
  private sentCount = 0
  private confirmedCount = 0
  private receivedCount = 0
  private reportedCount = 0
  private waiting: NodeJS.Timeout | undefined

  /** `onDue` is called when a receipt has waited in vain for a message. */
  constructor(onDue: () => void) {
    this.onDue = onDue
  }

  /** The number of messages without a receipt. */
  get outstanding(): number {
    return (this.sentCount - this.confirmedCount) >>> 0
  }

  get isOwed(): boolean {
    return this.reportedCount !== this.receivedCount
  }

  sent(): void {
    this.sentCount++
  }

  received(): void {
    this.receivedCount++
    this.waiting ??= setTimeout(() => this.endWait(), RECEIPT_DELAY_MS)
  }

  /** Call with the content of each keep-alive. */
  heard(content: Uint8Array): void {
    if (content.length === COUNT_BYTES) this.confirmedCount = uint32(content, 0)
  }

  /** Returns the frame that confirms all messages so far. The caller must send it. */
  take(): Uint8Array {
    const content = new Uint8Array(COUNT_BYTES)
    writeUint32(content, 0, this.receivedCount)
    this.reportedCount = this.receivedCount
    return frameOf(FrameKind.alive, content)
  }

  stop(): void {
    clearTimeout(this.waiting)
  }

  private endWait(): void {
    this.waiting = undefined
    if (this.isOwed) this.onDue()
  }
}
