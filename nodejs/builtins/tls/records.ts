/** The messages of a simulated handshake. They begin as a TLS record does, and continue in JSON. */

/** The content type of a handshake, and the version that TLS 1.3 puts in its records. */
const PREFIX = Buffer.of(22, 3, 3)
const LENGTH_BYTES = 4
const HEAD_BYTES = PREFIX.length + LENGTH_BYTES

export interface ClientHello {
  readonly type: 'client hello'
  readonly servername: string | undefined
  readonly protocols: readonly string[]
}

export interface ServerHello {
  readonly type: 'server hello'
  /** Certificates in base64. */
  readonly chain: readonly string[]
  readonly protocol: string | false
  readonly clientCertificate: 'unwanted' | 'optional' | 'required'
}

export interface Finished {
  readonly type: 'finished'
  readonly chain: readonly string[]
}

/** The client and the server have no application protocol in common. */
export interface NoProtocol {
  readonly type: 'no protocol'
}

export type HandshakeRecord = ClientHello | ServerHello | Finished | NoProtocol

export function encodeRecord(record: HandshakeRecord): Uint8Array {
  const body = Buffer.from(JSON.stringify(record))
  const bytes = Buffer.concat([PREFIX, Buffer.alloc(LENGTH_BYTES), body])
  bytes.writeUInt32BE(body.length, PREFIX.length)
  return bytes
}

/** Undefined if the bytes do not begin with a record. The kernel never splits one. */
export function decodeRecord(bytes: Uint8Array): { record: HandshakeRecord; byteLength: number } | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  if (buffer.length < HEAD_BYTES || !PREFIX.equals(buffer.subarray(0, PREFIX.length))) return undefined
  const byteLength = HEAD_BYTES + buffer.readUInt32BE(PREFIX.length)
  if (byteLength > buffer.length) return undefined
  return { record: JSON.parse(buffer.toString('utf8', HEAD_BYTES, byteLength)) as HandshakeRecord, byteLength }
}
