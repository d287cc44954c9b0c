import { isIP } from 'node:net'
import type { ProgramTimers } from '../../../host/timers.ts'
import type { SimulatedSocket } from '../../sockets/socket.ts'
import { Connection } from './connection.ts'
import type { Asked, Exchange, Listener } from './exchange.ts'

export type Connect = (options: object, isHttps: boolean) => SimulatedSocket

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/

/** Whether `fetch` sends this host the headers that Node reserves for loopback hosts. */
export function isLoopback(hostname: string): boolean {
  return LOOPBACK.test(hostname)
}

/** The connection pool of `fetch`, by scheme, host and port. */
export class Connections {
  private readonly timers: ProgramTimers
  private readonly connect: Connect
  private readonly httpsPortOf: (host: string) => number
  private readonly byOrigin = new Map<string, Connection[]>()

  constructor(timers: ProgramTimers, connect: Connect, httpsPortOf: (host: string) => number) {
    this.httpsPortOf = httpsPortOf
    this.timers = timers
    this.connect = connect
  }

  ask(asked: Asked, listener: Listener): Exchange {
    const { host, isHttps } = asked
    const hostAndPort = isHttps && !/:\d+$/.test(host) ? `${host}:${this.httpsPortOf(host)}` : host
    return this.to(hostAndPort, isHttps === true).ask(asked, listener)
  }

  private to(host: string, isHttps: boolean): Connection {
    const origin = `${isHttps ? 'https' : 'http'}://${host}`
    const open = this.byOrigin.get(origin)?.filter((connection) => !connection.isClosed) ?? []
    let connection = open.find(({ isIdle }) => isIdle)
    if (connection === undefined) {
      const { hostname, port } = new URL(`http://${host}`)
      const name = hostname.replace(/^\[|\]$/g, '')
      const options = {
        host: name,
        servername: isHttps && isIP(name) === 0 ? name : undefined,
        port: Number(port || 80),
        keepAlive: true,
        keepAliveInitialDelay: 60_000,
      }
      connection = new Connection(this.connect(options, isHttps), this.timers)
      open.push(connection)
    }
    this.byOrigin.set(origin, open)
    return connection
  }
}
