import type { Address, PlainData } from '../../sim/machine/machine.ts'
import { entriesOf } from '../../runtime/disk/protect-folder.ts'
import { type HostOptions, refuseExposure } from '../../runtime/host/host-machine.ts'
import { jsonLog } from '../../runtime/log/json-log.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { endWithoutReaders } from '../../runner/terminal/output.ts'
import { defaultDirectory, layoutOf, type Layout, protectLayout } from '../../systems/cluster/layout.ts'
import { serverOptions } from '../../systems/cluster/server-options.ts'
import { FileKeeper } from '../../systems/cluster/members/file-keeper.ts'
import { nodeByItself, type OwnWords } from '../../systems/cluster/node-by-itself.ts'
import type { ServerWishes } from '../../systems/cluster/server-wishes.ts'
import { type Log, silentLog } from '../../runtime/log/log.ts'
import { systemOf } from '../../systems/index.ts'
import type { AnySystem, NodeRole, OpenSystem } from '../../systems/cluster/system/system.ts'
import { type TlsOptions, tlsWishes } from './tls-options.ts'
import { refuseFolder } from './watched-folder.ts'
import { exitCodeAfter, runNode, starting } from './run-node.ts'
import { markingRealData } from '../../systems/cluster/bug-guard.ts'
import { usesTls, withTlsScheme } from '../../systems/cluster/tls.ts'
import { findRing } from '../../systems/cluster/ring/find-ring.ts'
import { nodesHere } from '../../systems/cluster/ring/node-files.ts'
import { ownKeyFile } from '../../systems/cluster/open-node.ts'
import { endWithSupervisor } from '../../runtime/supervisor/parent-watchdog.ts'
import { refuseContainers } from '../../systems/compose/published.ts'
import { isInsideContainer } from '../../systems/compose/inside.ts'
import { idleAfterLeaving, isMarkedAsLeft, markAsLeft } from './removed-container.ts'
import { hasRun } from '../../systems/cluster/first-start.ts'

/** A joining node warns after this long without a response from its seeds. */
const ALONE_MS = 5_000

export interface NodeOptions extends OwnWords, TlsOptions {
  readonly directory?: string
  /** The address for `/metrics` and `/healthz`. */
  readonly metrics?: Address
  readonly bug?: string
  /** The folder to watch and index. */
  readonly folder?: string
  readonly role?: NodeRole
  readonly allowedHosts?: readonly string[]
  readonly insecure?: boolean
  /** The folder for the recording. */
  readonly record?: string
}

/** Runs one server in this process until it is stopped. It logs JSON lines to standard error. */
export async function nodeCommand(name: string, id: string | undefined, options: NodeOptions): Promise<number> {
  const bundled = await systemOf(name)
  const plain = options.bug === undefined ? bundled : await bundled.withBugs()
  const layout = layoutOf(options.directory ?? defaultDirectory(name))
  if (id !== undefined) refuseContainers(layout, ['up', id])
  const system = withTlsScheme(plain, id === undefined ? options.key !== undefined : usesTls(layout))

  let log = silentLog
  const { clientListen: _, ...others } = options
  const wishes = {
    ...others,
    ...tlsWishes(options),
    // Forwards lazily, because the logger needs the node name, which is not known yet.
    log: {
      info: (fields, message) => log.info(fields, message),
      warn: (fields, message) => log.warn(fields, message),
      error: (fields, message) => log.error(fields, message),
    } satisfies Log,
    onProblem: (message: string) => log.error({ recording: options.record }, message),
  }
  const makeServer = (): HostOptions =>
    id === undefined ? nodeByItself(system, wishes) : configured(system, id, wishes)
  let server = makeServer()
  refuseExposure(server)
  if (id !== undefined) protectLayout(layout)
  refuseFolder(system, options, [server.dataDirectory])
  const self = id ?? server.self
  log = await jsonLog(self)
  const hasData = entriesOf(server.dataDirectory).length > 0
  if (options.tokens !== undefined && hasData)
    log.warn({ option: '--tokens' }, '--tokens has no effect on a node that is already a member of its ring')
  if (options.newCluster === true && system.membership === 'open' && hasRun(system, server.dataDirectory))
    log.warn(
      { option: '--new-cluster' },
      'remove --new-cluster from this command, or the node creates a second cluster if it loses its data',
    )
  const containerHealth = isInsideContainer() ? options.metrics : undefined
  if (containerHealth !== undefined && isMarkedAsLeft(server.dataDirectory))
    return idleAfterLeaving(self, containerHealth, log)
  if (
    system.membership === 'open' &&
    (await rejoins(system, server, id === undefined ? undefined : layout, options, log))
  )
    server = makeServer()
  const seeds = Object.keys((id === undefined ? server.peers : undefined) ?? {})
  const alone = warnIfAlone(system, seeds, log)
  const keeper = keeperOf(system, options, log)
  const onNote = (event: string, detail: PlainData): void => {
    if (system.membership === 'open' && system.isLeftOut?.(event) === true) return
    log.info({ note: event, detail }, sentenceFor(system, event, detail))
    keeper?.noted(event)
    if (system.membership === 'open' && system.hasJoined(event)) clearTimeout(alone)
  }
  const hosted = options.bug === undefined ? markingRealData(server) : server
  const end = await runNode({ ...hosted, log, onNote }, options.metrics, options.allowedHosts)
  await keeper?.close()
  const hasLeft = end.how === 'exit' && system.membership === 'open' && system.hasLeft(end.reason)
  if (hasLeft && containerHealth !== undefined) {
    markAsLeft(server.dataDirectory)
    await idleAfterLeaving(self, containerHealth, log)
  }
  endWithoutReaders()
  return hasLeft ? ExitCode.pass : exitCodeAfter(self, end)
}

/** Warns once if the node has not joined. The node keeps trying, because its seeds may not have started yet. */
function warnIfAlone(system: AnySystem, seeds: readonly string[], log: Log): NodeJS.Timeout | undefined {
  if (seeds.length === 0) return undefined
  const names = seeds.join(', ')
  const seed = system.membership === 'open' && system.scheme === 'https' ? 'seed with the same key' : 'seed'
  const message = `has not joined a ring yet: no ${seed} has responded at ${names}. The URL must match the seed's --host. Retrying`
  return setTimeout(() => log.warn({ seeds }, message), ALONE_MS).unref()
}

/** A supervised node needs no FileKeeper: its parent, such as `petrel up`, maintains the files of all nodes. */
function keeperOf(system: AnySystem, { directory }: NodeOptions, log: Log): FileKeeper | undefined {
  if (system.membership === 'open' || process.channel !== undefined) return undefined
  return new FileKeeper(layoutOf(directory ?? defaultDirectory(system.name)), system, (message) =>
    log.warn({}, message),
  )
}

/** Whether a node without seeds turns out to have a ring already. A standalone node has no layout. */
async function rejoins(
  system: OpenSystem,
  server: HostOptions,
  layout: Layout | undefined,
  { key, role, newCluster = false }: NodeOptions,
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

function configured(
  system: AnySystem,
  id: string,
  options: Omit<NodeOptions, keyof TlsOptions> & ServerWishes,
): HostOptions {
  return serverOptions(layoutOf(options.directory ?? defaultDirectory(system.name)), system, id, options)
}

function sentenceFor(system: AnySystem, event: string, detail: PlainData): string {
  return (system.membership === 'open' ? system.sentence(event, detail) : undefined) ?? event
}
