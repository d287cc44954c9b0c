import { sha1 as digestOf } from '@noble/hashes/legacy.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import { remembered } from '../remembered.ts'
import { utf8Length, writeUtf8 } from '../../sim/encoding/utf8.ts'

/**
 * SHA-1 as 40 hex digits. Used for key placement and for comparing data between trusted peers. It does not resist
 * deliberate collisions.
 */
export function sha1(bytes: Uint8Array): string {
  return bytesToHex(digestOf(bytes))
}

/** The SHA-1 of a string's UTF-8 bytes. Cached, because a request needs the position of its key several times. */
export const sha1OfText: (text: string) => string = remembered(
  (text) => {
    const bytes = new Uint8Array(utf8Length(text))
    writeUtf8(text, bytes, 0)
    return sha1(bytes)
  },
  { texts: 8_192, characters: 256 },
)
