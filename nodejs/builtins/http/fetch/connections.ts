import type { ProgramTimers } from '../../../host/timers.ts'
import { connectBy, type NetClasses } from '../../sockets/net.ts'
import { Connection } from './connection.ts'
import type { Asked, Exchange, Listener } from './exchange.ts'

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/

/** Whether `fetch` sends this host the headers that Node reserves for loopback hosts. */
export function isLoopback(hostname: string): boolean {
  return LOOPBACK.test(hostname)
}

/** The connection pool of `fetch`, by host and port. */
export class Connections {
  private readonly timers: ProgramTimers
  private readonly net: () => NetClasses
  private readonly httpsPortOf: (host: string) => number
  private readonly byHost = new Map<string, Connection[]>()

  constructor(timers: ProgramTimers, net: () => NetClasses, httpsPortOf: (host: string) => number) {
    this.httpsPortOf = httpsPortOf
    this.timers = timers
    this.net = net
  }

  ask(asked: Asked, listener: Listener): Exchange {
    const { host, isHttps } = asked
    return this.to(isHttps && !/:\d+$/.test(host) ? `${host}:${this.httpsPortOf(host)}` : host).ask(asked, listener)
  }

  private to(host: string): Connection {
    const open = this.byHost.get(host)?.filter((connection) => !connection.isClosed) ?? []
    let connection = open.find(({ isIdle }) => isIdle)
    if (connection === undefined) {
      const { hostname, port } = new URL(`http://${host}`)
      const options = {
        host: hostname.replace(/^\[|\]$/g, ''),
        port: Number(port || 80),
        keepAlive: true,
        keepAliveInitialDelay: 60_000,
      }
      connection = new Connection(connectBy(this.net().Socket, [options]), this.timers)
      open.push(connection)
    }
    this.byHost.set(host, open)
    return connection
  }
}
