import { Socket } from 'node:net'
import { isMongodbMessage, type Login, mongodbLogin, mysqlLogin, postgresLogin } from './handshakes.ts'
import type { DatabaseAddress } from './protocol.ts'

interface Connection {
  writes: number
  isMongodb?: boolean
  address?: DatabaseAddress | undefined
  path?: string | undefined
}

/** A login is among the first messages, after the negotiation of TLS. */
const MAX_HANDSHAKE_WRITES = 2

type Method = (this: Socket, ...parameters: unknown[]) => unknown

/** Calls `onUse` just before this thread sends anything to a database. It changes nothing that is sent. */
export function watchDatabases(onUse: (address: DatabaseAddress) => void): void {
  const connections = new WeakMap<Socket, Connection>()
  const prototype = Socket.prototype as unknown as Record<'connect' | 'write', Method>
  const { connect, write } = prototype

  prototype.connect = function (...parameters) {
    const [options] = parameters.flat() as (string | { path?: string | null } | undefined)[]
    const path = typeof options === 'string' ? options : options?.path
    connections.set(this, { writes: 0, path: path?.startsWith('/') === true ? path : undefined })
    return connect.apply(this, parameters)
  }

  prototype.write = function (...parameters) {
    const [chunk] = parameters
    if (!connections.has(this)) connections.set(this, { writes: 0 })
    const connection = connections.get(this)!
    if (ArrayBuffer.isView(chunk)) {
      const login = loginIn(connection, Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength))
      const host = connection.path ?? this.remoteAddress
      if (login !== undefined && host !== undefined)
        connection.address = { ...login, host, port: this.remotePort ?? 0, usesTls: 'encrypted' in this }
      const isHeartbeat = connection.isMongodb === true && login === undefined
      if (connection.address !== undefined && !isHeartbeat) onUse(connection.address)
    }
    return write.apply(this, parameters)
  }
}

function loginIn(connection: Connection, bytes: Buffer): Login | undefined {
  connection.isMongodb ??= isMongodbMessage(bytes)
  if (connection.isMongodb) return mongodbLogin(bytes)
  if (connection.writes++ >= MAX_HANDSHAKE_WRITES) return undefined
  return postgresLogin(bytes) ?? mysqlLogin(bytes)
}
