/**
 * A canonical binary encoding of plain data: equal data gives equal bytes, and the decoder rejects any other form.
 * Object fields are sorted by code unit. Maps and Sets keep their insertion order, which is significant.
 *
 * Each value is a one-byte tag followed by its payload. Lengths are varints (LEB128), and numbers are big-endian.
 */
export { encodeEntries, encodeForNow, encodeHead, encodePlain } from './encoder.ts'
export { decodeBetween, decodePlain, DecodeError } from './decoder.ts'
