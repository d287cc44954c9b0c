import type http from 'node:http'
import real from 'node:https'
import type tls from 'node:tls'
import type { Sandbox } from '../../host/sandbox.ts'
import { callable } from '../ancestor.ts'
import { simulated } from '../refused.ts'
import type { NetClasses } from '../sockets/net.ts'
import type { Network } from '../sockets/network.ts'
import { secureServerOf } from '../tls/tls-server.ts'

/** The program's own modules, and its network. */
interface Modules {
  readonly http: typeof http
  readonly tls: typeof tls
  readonly network: Network
}

/** `node:https`: the program's `node:http` over its `node:tls`. */
export function httpsOf(modules: Modules, sandbox: Sandbox): object {
  const { Agent, Server } = sandbox.classesOf(httpsClasses, modules)
  const request = (target: unknown, ...more: unknown[]): http.ClientRequest => {
    const options = { _defaultAgent: https.globalAgent, ...more.find((item) => typeof item === 'object') }
    return Reflect.construct(modules.http.ClientRequest, [target, options, more.at(-1)]) as http.ClientRequest
  }
  const https = simulated('https', real, {
    Agent,
    Server,
    globalAgent: new Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }),
    createServer: (...items: unknown[]) => new Server(...items),
    request,
    get: (target: unknown, ...more: unknown[]) => request(target, ...more).end(),
  }) as typeof real
  return https
}

function httpsClasses(modules: () => Modules): { Agent: typeof http.Agent; Server: NetClasses['Server'] } {
  class Agent extends modules().http.Agent {
    defaultPort = 443
    protocol = 'https:'

    /** Connections with different certificates or authorities must not share a pool. */
    override getName(options?: real.RequestOptions): string {
      return real.Agent.prototype.getName.call(this, options)
    }

    override createConnection(options: object): tls.TLSSocket {
      return modules().tls.connect(options)
    }
  }
  const network = (): Network => modules().network
  const Server = secureServerOf(modules().http.Server as never, modules().tls.TLSSocket as never, network, 'https')
  return { Agent: callable(Agent), Server }
}
