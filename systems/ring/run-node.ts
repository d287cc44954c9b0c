import { entriesOf } from '../../runtime/disk/protect-folder.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import type { Log } from '../../runtime/log/log.ts'
import { endWithSupervisor } from '../../runtime/supervisor/parent-watchdog.ts'
import type { Layout } from '../cluster/layout.ts'
import { starting } from '../cluster/run-node.ts'
import type { NodeRun } from '../cluster/system/membership.ts'
import type { NodeFlags } from '../cluster/system/options.ts'
import { isInsideContainer } from '../compose/inside.ts'
import { findRing } from './find-ring.ts'
import { hasRun } from './first-start.ts'
import { nodesHere } from './node-files.ts'
import { ownKeyFile } from './open-node.ts'
import { idleAfterLeaving, isMarkedAsLeft, markAsLeft } from './removed-container.ts'
import type { OpenSystem } from './system.ts'
import { refuseFolder } from './watched-folder.ts'

/** A joining node warns after this long without a response from its seeds. */
const ALONE_MS = 5_000

/** Runs a node, after it has looked for its ring. Resolves to undefined if it has left the ring on request. */
export async function runRingNode(system: OpenSystem, node: NodeRun): Promise<HostEnd | undefined> {
  const { layout, self, flags, log } = node
  const { dataDirectory } = node.server
  refuseFolder(system, flags, [dataDirectory])
  warnOfFirstStartFlags(system, node)
  const containerHealth = isInsideContainer() ? flags.metrics : undefined
  if (containerHealth !== undefined && isMarkedAsLeft(dataDirectory)) {
    await idleAfterLeaving(self, containerHealth, log)
    return undefined
  }
  const server = (await rejoins(system, node.server, layout, flags, log)) ? node.reload() : node.server
  const seeds = layout === undefined ? Object.keys(server.peers ?? {}) : []
  const alone = warnIfAlone(system, seeds, log)
  const end = await node.run(server, (event, detail) => {
    if (system.isLeftOut?.(event) === true) return
    log.info({ note: event, detail }, system.sentence(event, detail) ?? event)
    if (system.hasJoined(event)) clearTimeout(alone)
  })
  if (end.how !== 'exit' || !system.hasLeft(end.reason)) return end
  if (containerHealth !== undefined) {
    markAsLeft(dataDirectory)
    await idleAfterLeaving(self, containerHealth, log)
  }
  return undefined
}

function warnOfFirstStartFlags(system: OpenSystem, { server, flags, log }: NodeRun): void {
  if (flags.tokens !== undefined && entriesOf(server.dataDirectory).length > 0)
    log.warn({ option: '--tokens' }, '--tokens has no effect on a node that is already a member of its ring')
  if (flags.newCluster === true && hasRun(system, server.dataDirectory))
    log.warn(
      { option: '--new-cluster' },
      'remove --new-cluster from this command, or the node creates a second cluster if it loses its data',
    )
}

/** Warns once if the node has not joined. The node keeps trying, because its seeds may not have started yet. */
function warnIfAlone(system: OpenSystem, seeds: readonly string[], log: Log): NodeJS.Timeout | undefined {
  if (seeds.length === 0) return undefined
  const names = seeds.join(', ')
  const seed = system.scheme === 'https' ? 'seed with the same key' : 'seed'
  const message = `has not joined a ring yet: no ${seed} has responded at ${names}. The URL must match the seed's --host. Retrying`
  return setTimeout(() => log.warn({ seeds }, message), ALONE_MS).unref()
}

/** Whether a node without seeds turns out to have a ring already. A standalone node has no layout. */
async function rejoins(
  system: OpenSystem,
  server: HostOptions,
  layout: Layout | undefined,
  { key, role, newCluster = false }: NodeFlags,
  log: Log,
): Promise<boolean> {
  const nodes = layout && nodesHere(layout, system)
  const seeds = nodes?.find(({ url }) => url === server.self)?.seeds ?? Object.keys(server.peers ?? {})
  if (role === 'gateway' || seeds.some((seed) => seed !== server.self)) return false
  const keyFile = layout?.keyFile ?? key ?? ownKeyFile(server.dataDirectory)
  const others = nodes?.map(({ url }) => url).filter((url) => url !== server.self)
  // Exit with the supervisor, because the search for a ring can wait indefinitely. There is nothing to clean up.
  endWithSupervisor(() => undefined)
  return starting(
    server,
    findRing({ system, server, keyFile, configured: others, mayCreate: layout !== undefined || newCluster, log }),
  )
}
