import { refuseExposure } from '../../../runtime/host/host-machine.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { AnySystem, System } from '../system/system.ts'
import { configuredHere, readServer, serversHere } from '../configuration.ts'
import type { Layout } from '../layout.ts'
import { replacementOf, serverOptions } from '../server-options.ts'
import type { ServerWishes } from '../server-wishes.ts'
import { foundersOf, isSameSet } from '../setup/founders.ts'
import { isHere } from './new-server.ts'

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
  system: AnySystem,
  among: readonly NodeId[],
  options: ServerWishes,
): Startable {
  if (system.membership === 'fixed') checkSingleCluster(layout, system)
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
      if (!readServer(layout, system, server).listen.every(isHere)) continue
      lost.set(server, `has lost its disk and stays down. To replace it, run ${replacementOf(layout, system, server)}`)
    }
  }
  if (servers.length === 0 && last !== undefined) throw last
  return { servers, lost }
}

/**
 * Throws if the folder mixes the files of two setups, which would run as two clusters that mistake each other for one.
 */
function checkSingleCluster(layout: Layout, system: System): void {
  const [first, ...others] = configuredHere(layout, system).filter(({ state }) => state !== 'removed')
  const other = others.find((file) => !isSameSet(foundersOf(file), foundersOf(first!)))
  if (first === undefined || other === undefined) return
  throw new UsageError(
    'two-set-ups',
    `${layout.configuration} mixes two clusters: ${first.node} belongs to one created with ${foundersOf(first).join(', ')}, and ${other.node} to one created with ${foundersOf(other).join(', ')}. Remove the files of the cluster you do not need.`,
  )
}

/** Polls the configuration for added and removed servers. Returns a function that stops polling. */
export function watchServers(
  layout: Layout,
  system: AnySystem,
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

function canStart(layout: Layout, system: AnySystem, server: NodeId): boolean {
  try {
    serverOptions(layout, system, server)
    return true
  } catch (error) {
    if (error instanceof UsageError) return false
    throw error
  }
}

/** Undefined if the files are invalid, as they may be while someone edits them. */
function configuredNow(layout: Layout, system: AnySystem): readonly NodeId[] | undefined {
  try {
    return serversHere(layout, system)
  } catch (error) {
    if (error instanceof UsageError) return undefined
    throw error
  }
}
