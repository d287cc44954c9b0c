import type { Tagged } from '../machine/machine.ts'
import type { Endpoint, TypeInfo } from '../network/network.ts'
import { maxDatagramPayloadBytes } from '../sockets/sizes.ts'

/**
 * Checks that messages fit into a datagram. The last result is cached, because messages are often broadcast or
 * forwarded unchanged.
 */
export class DatagramLimit {
  /** Caches the last message that passed the size check, and the length of its sender's name. */
  private fitting: Tagged | undefined
  private nameLength = 0
  private readonly datagramBytes: number

  constructor(datagramBytes: number) {
    this.datagramBytes = datagramBytes
  }

  holds({ id }: Endpoint, type: TypeInfo, message: Tagged): boolean {
    if (message === this.fitting && id.length <= this.nameLength) return true
    if (type.sizes.exceeds(message, maxDatagramPayloadBytes(id, this.datagramBytes))) return false
    this.held(id, type, message)
    return true
  }

  /** Records that the message fits into a datagram from this sender. */
  held(sender: string, type: TypeInfo, message: Tagged): void {
    // Computing a declared size is cheaper than caching it.
    if (type.sizes.declared !== undefined) return
    this.fitting = message
    this.nameLength = sender.length
  }
}
