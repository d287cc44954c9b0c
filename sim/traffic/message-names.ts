/** Names messages without their data. A name only spreads faults over the kinds of message, and decides no verdict. */

/** The part of a payload in which its kind is looked for. */
export const NAMED_BYTES = 120

/** The field that names the kind of a message, in JSON or in JSON within a string. */
export const TYPE_FIELD = /"(?:type|method|kind)\\?":\\?"([\w.:/-]{1,30})\\?"/
/** In other JSON, the first word in quotes is a key or the name of an event. It may follow the digits of a packet type. */
const FIRST_WORD = /^\d*[[{][^]*?"([a-z][a-z_]{1,24})"/i
/** A message such as `ping`, or the `2` of Engine.IO. Longer texts are data. */
const KEYWORD = /^(?:[a-z]{1,6}|\d)$/i

export function latin1Of(bytes: Uint8Array, maxBytes: number): string {
  return String.fromCharCode.apply(undefined, bytes.subarray(0, maxBytes) as unknown as number[])
}

export function nameOfText(start: string): string {
  return (TYPE_FIELD.exec(start) ?? FIRST_WORD.exec(start))?.[1] ?? KEYWORD.exec(start)?.[0] ?? ''
}

/** Most binary protocols begin with the type of the message. */
export function nameOfBytes(bytes: Uint8Array): string {
  return bytes.length === 0 ? '' : nameOfText(latin1Of(bytes, NAMED_BYTES)) || `0x${bytes[0]!.toString(16)}`
}
