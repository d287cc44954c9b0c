import type { Tagged } from '../machine/machine.ts'
import { linkLimits } from '../network/link-limits.ts'
import type { Endpoint, TypeInfo } from '../network/network.ts'

/** The longest message of a datagram, whose header takes 18 bytes and its sender's name, and 4 for the length. */
const mostBytesOf = (sender: string): number => linkLimits.datagramBytes - 22 - sender.length

/**
 * Whether messages fit into datagrams. Many a message goes to several nodes, or is passed on as it came: such a one is
 * looked at once.
 */
export class DatagramLimit {
  /** The last message that fitted, and how long its sender's name was. */
  private fitting: Tagged | undefined
  private nameLength = 0

  holds({ id }: Endpoint, type: TypeInfo, message: Tagged): boolean {
    if (message === this.fitting && id.length <= this.nameLength) return true
    if (type.sizes.exceeds(message, mostBytesOf(id))) return false
    this.held(id, type, message)
    return true
  }

  /** It came in a datagram from there. */
  held(sender: string, type: TypeInfo, message: Tagged): void {
    // To ask its type is cheaper than to remember it.
    if (type.sizes.declared !== undefined) return
    this.fitting = message
    this.nameLength = sender.length
  }
}
