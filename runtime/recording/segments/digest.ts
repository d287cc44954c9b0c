import { encodeForNow } from '../../../sim/encoding/encoding.ts'
import { hashPlain, mix, mixText } from '../../../sim/encoding/hash.ts'
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { timerKey } from '../../../sim/encoding/timer-key.ts'
import type { EncodedMessage, Output } from '../../host/incarnation/input-tap.ts'
import { crc32 } from '../../../sim/encoding/checksum.ts'

/** Recordings store an output's kind as an index into this list, so only append to it. */
export const OUTPUT_KINDS = [
  'send',
  'timer',
  'cancel',
  'note',
  'introduce',
  'exit',
  'write',
  'truncate',
  'rename',
  'remove',
  'sync',
  'history',
] as const satisfies readonly Output['kind'][]

const FEW_BYTES = 1_024
const MAX_NAMES = 1_000

/** Computes digests of handler outputs. A broadcast message is hashed only once. */
export class Digests {
  private encoded: EncodedMessage | undefined
  private digest = 0
  /** Cached digests of timer, node and file names, which repeat often. */
  private readonly names = new Map<string, number>()

  /** Throws a TypeError for a message that cannot be encoded. */
  of(output: Output): number {
    switch (output.kind) {
      case 'send':
        return this.ofSend({ bytes: encodeForNow(output.message as unknown as PlainData), offset: 0 }, output.to)
      case 'timer':
      case 'cancel':
        return typeof output.timer === 'string' ? this.ofName(output.timer) : mixText(2, timerKey(output.timer)) >>> 0
      case 'write':
        return mix(mix(this.ofName(output.path), output.offset ?? -1), digestFrom(output.bytes, 0)) >>> 0
      default:
        return digestOf(output)
    }
  }

  /** Hashes the wire encoding, which is canonical and so is the same in a replay. */
  ofSend(encoded: EncodedMessage, to: NodeId): number {
    if (encoded !== this.encoded) {
      this.digest = digestFrom(encoded.bytes, encoded.offset)
      this.encoded = encoded
    }
    return mix(this.digest, this.ofName(to)) >>> 0
  }

  /** Releases the cached message. */
  forget(): void {
    this.encoded = undefined
  }

  private ofName(name: string): number {
    let digest = this.names.get(name)
    if (digest === undefined) {
      digest = mixText(2, name) >>> 0
      if (this.names.size < MAX_NAMES) this.names.set(name, digest)
    }
    return digest
  }
}

/** Returns a 32-bit digest of one of the less common outputs. */
function digestOf(output: Exclude<Output, { readonly kind: 'send' | 'write' | 'timer' | 'cancel' }>): number {
  switch (output.kind) {
    case 'note':
      return hashPlain(output.detail, mixText(3, output.event))
    case 'introduce':
      return hashPlain(output.address, mixText(4, output.peer))
    case 'exit':
      return mixText(5, output.reason) >>> 0
    case 'truncate':
      return mix(mixText(7, output.path), output.length) >>> 0
    case 'rename':
      return mixText(mixText(8, output.path), output.to) >>> 0
    case 'remove':
      return mixText(9, output.path) >>> 0
    case 'sync':
      return 0
    case 'history':
      return hashPlain(output.detail, mix(mixText(10, output.step), output.operation))
  }
}

/** Hashes the result of a disk read. */
export function digestOfBytes(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 1 : digestFrom(bytes, 0)
}

/** Hashes the bytes from an offset. Most inputs are too short to be worth a native call. */
function digestFrom(bytes: Uint8Array, offset: number): number {
  const { length } = bytes
  let hash = mix(11, length - offset)
  if (length - offset > FEW_BYTES) return mix(hash, crc32(bytes, offset)) >>> 0
  let index = offset
  for (; index + 4 <= length; index += 4)
    hash = mix(hash, bytes[index]! | (bytes[index + 1]! << 8) | (bytes[index + 2]! << 16) | (bytes[index + 3]! << 24))
  for (; index < length; index++) hash = mix(hash, bytes[index]!)
  return hash >>> 0
}

/** Hashes the result of a file listing. */
export function digestOfPaths(paths: readonly string[]): number {
  return hashPlain(paths as PlainData, 0)
}
