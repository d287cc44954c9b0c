import type { Gateway } from '../engine/driver.ts'

const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex')

/** Accepts an SSLRequest, which can only be the first message. */
export function postgresGateway(): Gateway {
  let start: Buffer | undefined = Buffer.alloc(0)
  return {
    request: (bytes) => {
      if (start === undefined) return { toServer: bytes }
      const received = (start = Buffer.concat([start, bytes]))
      if (received.length < SSL_REQUEST.length) return {}
      start = undefined
      return received.equals(SSL_REQUEST) ? { toClient: Buffer.from('S') } : { toServer: received }
    },
  }
}
