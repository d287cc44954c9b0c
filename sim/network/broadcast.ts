import { encodePlain } from '../encoding/encoding.ts'
import { hashPlain } from '../encoding/hash.ts'
import type { PlainData, Tagged } from '../machine/machine.ts'

/**
 * Remembers what is known about the message that a node has just sent, so that its copies for other receivers need no
 * traversal. A copy has the same values in its fields. No handler runs meanwhile, so those values cannot have changed.
 */
export class Broadcast {
  private isOpen = false
  private message: Tagged | undefined
  private hash: number | undefined
  private bytes: number | undefined
  private encoding: Uint8Array | undefined

  /** Call this with true before a node's output is carried out, and with false afterwards. */
  setOpen(isOpen: boolean): void {
    this.isOpen = isOpen
    this.message = undefined
  }

  hashOf(message: Tagged): number {
    this.turnTo(message)
    return (this.hash ??= hashPlain(message, 0))
  }

  /** Throws a TypeError if the message is not plain data. Its receivers share the result, and must not change it. */
  encodingOf(message: Tagged): Uint8Array {
    this.turnTo(message)
    return (this.encoding ??= encodePlain(message as unknown as PlainData))
  }

  /** `measure` must give the same result for each copy. */
  sizeOf(message: Tagged, measure: (message: Tagged) => number): number {
    this.turnTo(message)
    return (this.bytes ??= measure(message))
  }

  private turnTo(message: Tagged): void {
    if (this.message !== undefined && isCopy(message, this.message)) return
    this.message = this.isOpen ? message : undefined
    this.hash = undefined
    this.bytes = undefined
    this.encoding = undefined
  }
}

function isCopy(message: Tagged, earlier: Tagged): boolean {
  if (message === earlier) return true
  if (message.type !== earlier.type) return false
  // An instance of a class cannot be encoded, whatever its fields.
  if (Object.getPrototypeOf(message) !== Object.getPrototypeOf(earlier)) return false
  const [fields, earlierFields] = [message, earlier] as unknown as readonly Record<string, unknown>[]
  const names = Object.keys(message)
  const hasSameValue = (name: string): boolean => name in earlier && Object.is(fields![name], earlierFields![name])
  return names.every(hasSameValue) && names.length === Object.keys(earlier).length
}
