/** Where bytes become text. Petrel's own inputs are UTF-8, and a document is in the encoding that it declares. */
import { UsageError } from '../validation/usage-error.ts'

declare const TextDecoder: new (
  encoding?: string,
  options?: { readonly fatal: boolean },
) => { readonly encoding: string; decode(bytes?: Uint8Array, options?: { readonly stream: boolean }): string }

const BYTE_ORDER_MARKS = [
  { start: [0xef, 0xbb, 0xbf], encoding: 'utf-8' },
  { start: [0xff, 0xfe], encoding: 'utf-16le' },
  { start: [0xfe, 0xff], encoding: 'utf-16be' },
]

/** Decodes an input of Petrel, such as a configuration or a journey, and drops its byte order mark. `name` is for errors. */
export function decodeInput(bytes: Uint8Array, name: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch (cause) {
    throw new UsageError(
      'not-utf-8',
      `${name} is not UTF-8 text. If it is in UTF-16 or Windows-1252, save it as UTF-8.`,
      { cause },
    )
  }
}

/**
 * Decodes a document as the WHATWG Encoding Standard does. A byte order mark decides the encoding. Without one, the first
 * known label does, and UTF-8 is the default. Invalid bytes become U+FFFD.
 */
export function decodeDocument(bytes: Uint8Array, ...labels: readonly (string | undefined)[]): string {
  const decoder = new TextDecoder(markedEncoding(bytes) ?? labels.find(isKnownEncoding))
  return decoder.decode(bytes)
}

/** The encoding that a byte order mark declares, if the bytes begin with one. */
export function markedEncoding(bytes: Uint8Array): string | undefined {
  return BYTE_ORDER_MARKS.find(({ start }) => start.every((byte, index) => bytes[index] === byte))?.encoding
}

export function isKnownEncoding(label: string | undefined): label is string {
  try {
    return label !== undefined && new TextDecoder(label).encoding !== ''
  } catch {
    // The constructor refuses an unknown label.
    return false
  }
}
