import { refuseExposure } from '../../runtime/host/host-machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { DeployedSystem } from './system/system.ts'
import { serversHere } from './configuration.ts'
import type { Layout } from './layout.ts'
import { serverOptions } from './server-options.ts'
import type { ServerWishes } from './system/options.ts'
import { isHere } from './setup/plan-addresses.ts'

const POLL_INTERVAL_MS: Millis = 500

/** The servers that can start on this host, and advice for each one that has lost its disk. */
export interface Startable {
  readonly servers: readonly NodeId[]
  readonly lost: ReadonlyMap<NodeId, string>
}

/**
 * Validates the configuration up front, so that an error is reported once rather than by every process. A server with a
 * lost disk does not keep the others from starting.
 */
export function startableHere(
  layout: Layout,
  system: DeployedSystem,
  among: readonly NodeId[],
  options: ServerWishes,
): Startable {
  const servers: NodeId[] = []
  const lost = new Map<NodeId, string>()
  let last: unknown
  for (const server of among) {
    try {
      refuseExposure(serverOptions(layout, system, server, options))
      servers.push(server)
    } catch (error) {
      if (!(error instanceof UsageError) || error.code !== 'no-disk') throw error
      last = error
      if (!system.membership.placesOf(layout, system, server).every(isHere)) continue
      const replacement = system.membership.replacementOf?.(layout, system, server)
      const advice = replacement === undefined ? '' : `. To replace it, run ${replacement}`
      lost.set(server, `has lost its disk and stays down${advice}`)
    }
  }
  if (servers.length === 0 && last !== undefined) throw last
  return { servers, lost }
}

/** Polls the configuration for added and removed servers. Returns a function that stops polling. */
export function watchServers(
  layout: Layout,
  system: DeployedSystem,
  started: readonly NodeId[],
  on: { readonly added: (server: NodeId) => void; readonly removed: (server: NodeId) => void },
): () => void {
  const known = new Set(started)
  const poll = (): void => {
    const now = configuredNow(layout, system)
    for (const server of now ?? []) {
      if (known.has(server) || !canStart(layout, system, server)) continue
      known.add(server)
      on.added(server)
    }
    for (const server of known) {
      if (now?.includes(server) !== false) continue
      known.delete(server)
      on.removed(server)
    }
  }
  const timer = setInterval(poll, POLL_INTERVAL_MS)
  return () => clearInterval(timer)
}

function canStart(layout: Layout, system: DeployedSystem, server: NodeId): boolean {
  try {
    serverOptions(layout, system, server)
    return true
  } catch (error) {
    if (error instanceof UsageError) return false
    throw error
  }
}

/** Undefined if the files are invalid, as they may be while someone edits them. */
function configuredNow(layout: Layout, system: DeployedSystem): readonly NodeId[] | undefined {
  try {
    return serversHere(layout, system)
  } catch (error) {
    if (error instanceof UsageError) return undefined
    throw error
  }
}
