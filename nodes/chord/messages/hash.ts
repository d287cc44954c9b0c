import { sha1OfText } from '../../ring/sha1.ts'
import { type Identify, MAX_BITS, powerOfTwo } from './identifiers.ts'

/** The number of hex digits in 32 bits. */
const DIGITS = 8

/** Hashes text to the first `bits` bits of its SHA-1 (Stoica et al. 2003, section 4.2). `salt` varies the layout. */
export function sha1Identifier(bits: number, salt = ''): Identify {
  const unit = powerOfTwo(MAX_BITS - bits)
  return (text) => Math.floor(parseInt(sha1OfText(salt + text).slice(0, DIGITS), 16) / unit)
}
