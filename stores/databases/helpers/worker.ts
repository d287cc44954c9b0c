/** The helper thread, which owns the real sockets. */
import type { Calls, Engine, Host } from '../external/host.ts'
import { loadHost } from './hosts.ts'

const hosts = new Map<string, Host>()
const engines = new Map<number, Engine>()
let lastId = 0

export const calls: Calls = {
  async openHost(request) {
    const host = await loadHost(request)
    hosts.set(request.owner, host)
    return host.version
  },
  closeHost: (owner) => hosts.get(owner)!.close(),
  async createEngine(owner, options) {
    engines.set(++lastId, await hosts.get(owner)!.createEngine(options))
    return lastId
  },
  send: (id, request) => engines.get(id)!.send(request),
  reset: (id, seed, time) => engines.get(id)!.reset(seed, time),
  restart: (id, how, time) => engines.get(id)!.restart(how, time),
  closeEngine: (id) =>
    engines
      .get(id)!
      .close()
      .finally(() => engines.delete(id)),
}
