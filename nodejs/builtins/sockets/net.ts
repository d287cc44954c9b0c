import real from 'node:net'
import { checkType } from '../../host/arguments.ts'
import type { Sandbox } from '../../host/sandbox.ts'
import { callable } from '../ancestor.ts'
import { simulated } from '../refused.ts'
import { checkedAttemptTimeoutMs } from './connect.ts'
import type { Network } from './network.ts'
import { normalizeArguments } from './ports.ts'
import { SimulatedServer } from './server.ts'
import { SimulatedSocket, type SocketOptions } from './socket.ts'

/** `node:net` on the simulated network. */
export function netOf(network: Network, sandbox: Sandbox): object {
  const { Socket, Server } = netClassesOf(network, sandbox)
  const connect = (...items: unknown[]): SimulatedSocket => connectBy(Socket, items)
  const { defaults } = network
  return simulated(
    'net',
    real,
    {
      Socket,
      Stream: Socket,
      BlockList: real.BlockList,
      SocketAddress: real.SocketAddress,
      Server,
      connect,
      createConnection: connect,
      createServer: (...items: unknown[]) => new Server(...items),
      _normalizeArgs: normalizeArguments,
      getDefaultAutoSelectFamily: () => defaults.autoSelectFamily,
      setDefaultAutoSelectFamily: (value: boolean) => {
        checkType(value, 'value', 'boolean')
        defaults.autoSelectFamily = value
      },
      getDefaultAutoSelectFamilyAttemptTimeout: () => defaults.attemptTimeoutMs,
      setDefaultAutoSelectFamilyAttemptTimeout: (value: number) => {
        defaults.attemptTimeoutMs = checkedAttemptTimeoutMs(value, 'value')
      },
    },
    ['isIP', 'isIPv4', 'isIPv6'],
  )
}

export interface NetClasses {
  readonly Socket: new (options?: SocketOptions) => SimulatedSocket
  readonly Server: new (...items: unknown[]) => SimulatedServer
}

export function netClassesOf(network: Network, sandbox: Sandbox): NetClasses {
  return sandbox.classesOf(netClasses, network)
}

function netClasses(network: () => Network): NetClasses {
  const Socket = callable(
    class Socket extends SimulatedSocket {
      constructor(options?: SocketOptions) {
        super(network(), options)
      }
    },
  )
  const Server = callable(
    class Server extends SimulatedServer {
      constructor(...items: unknown[]) {
        super(network(), (options) => new Socket(options), items)
      }
    },
  )
  return { Socket, Server }
}

export function connectBy(Socket: NetClasses['Socket'], items: readonly unknown[]): SimulatedSocket {
  const [options, connected] = normalizeArguments<SocketOptions>(items)
  const socket = new Socket(options)
  if (options.timeout) socket.setTimeout(options.timeout)
  // Instrumentation that wraps `connect` expects Node's normalized form.
  return socket.connect([options, connected])
}
