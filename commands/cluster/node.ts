import type { Address, PlainData } from '../../sim/machine/machine.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { jsonLog } from '../../runtime/log/json-log.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { endWithoutReaders } from '../../runner/terminal/output.ts'
import { defaultDirectory, layoutOf, type Layout } from '../../apps/cluster/layout.ts'
import { serverOptions } from '../../apps/cluster/server-options.ts'
import { FileKeeper } from '../../apps/cluster/members/file-keeper.ts'
import { nodeByItself, type OwnWords, refuseOwnWords } from '../../apps/cluster/node-by-itself.ts'
import type { ServerWishes } from '../../apps/cluster/server-wishes.ts'
import { type Log, silentLog } from '../../runtime/log/log.ts'
import { systemOf } from '../../apps/index.ts'
import type { AnySystem, NodeRole, OpenSystem } from '../../apps/cluster/system/system.ts'
import { type TlsOptions, tlsWishes } from './tls-options.ts'
import { refuseFolder } from './watched-folder.ts'
import { exitCodeAfter, runNode, starting } from './run-node.ts'
import { markingRealData } from '../../apps/cluster/bug-guard.ts'
import { usesTls, withTlsScheme } from '../../apps/cluster/tls.ts'
import { findRing } from '../../apps/cluster/ring/find-ring.ts'
import { nodesHere } from '../../apps/cluster/ring/node-files.ts'
import { ownKeyFile } from '../../apps/cluster/open-node.ts'
import { endWithSupervisor } from '../../runtime/supervisor/parent-watchdog.ts'

/** After so long a node that is to join says that nobody has answered. */
const ALONE_MS = 5_000

export interface NodeOptions extends OwnWords, TlsOptions {
  readonly directory?: string
  /** Where `/metrics` and `/healthz` are. */
  readonly metrics?: Address
  readonly bug?: string
  /** Whose files it keeps findable. */
  readonly folder?: string
  readonly role?: NodeRole
  /** The folder to record it in. */
  readonly record?: string
}

/** One server of a system in this process, until it is asked to end. Its log is on standard error, an object a line. */
export async function nodeCommand(name: string, id: string | undefined, options: NodeOptions): Promise<number> {
  const bundled = await systemOf(name)
  const plain = options.bug === undefined ? bundled : await bundled.withBugs()
  const layout = layoutOf(options.directory ?? defaultDirectory(name))
  const system = withTlsScheme(plain, id === undefined ? options.key !== undefined : usesTls(layout))

  let log = silentLog
  const { clientListen: _, ...others } = options
  const wishes = {
    ...others,
    ...tlsWishes(system, options),
    // The log is named after the node, which is known later.
    log: {
      info: (fields, sentence) => log.info(fields, sentence),
      warn: (fields, sentence) => log.warn(fields, sentence),
      error: (fields, sentence) => log.error(fields, sentence),
    } satisfies Log,
    onProblem: (sentence: string) => log.error({ recording: options.record }, sentence),
  }
  const makeServer = (): HostOptions =>
    id === undefined ? nodeByItself(system, wishes) : configured(system, id, wishes)
  let server = makeServer()
  refuseFolder(system, options, [server.dataDirectory])
  const self = id ?? server.self
  log = await jsonLog(self)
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
  const end = await runNode({ ...hosted, log, onNote }, options.metrics)
  await keeper?.close()
  endWithoutReaders()
  if (end.how === 'exit' && system.membership === 'open' && system.hasLeft(end.reason)) return ExitCode.pass
  return exitCodeAfter(self, end)
}

/** A node that is to join says once that it is still alone; it goes on asking, as its seeds may be yet to start. */
function warnIfAlone(system: AnySystem, seeds: readonly string[], log: Log): NodeJS.Timeout | undefined {
  if (seeds.length === 0) return undefined
  const names = seeds.join(', ')
  const seed = system.membership === 'open' && system.scheme === 'https' ? 'seed with the same key' : 'seed'
  const sentence = `has not joined a ring yet: no ${seed} has responded at ${names}. The URL must match the seed's --host. Retrying`
  return setTimeout(() => log.warn({ seeds }, sentence), ALONE_MS).unref()
}

/** Whoever started it, as `petrel up` does, looks after the files of all. */
function keeperOf(system: AnySystem, { directory }: NodeOptions, log: Log): FileKeeper | undefined {
  if (system.membership === 'open' || process.channel !== undefined) return undefined
  return new FileKeeper(layoutOf(directory ?? defaultDirectory(system.name)), system, (sentence) =>
    log.warn({}, sentence),
  )
}

/** Whether a node without seeds turns out to have a ring already. A standalone node has no layout. */
async function rejoins(
  system: OpenSystem,
  server: HostOptions,
  layout: Layout | undefined,
  { key, role }: NodeOptions,
  log: Log,
): Promise<boolean> {
  const nodes = layout && nodesHere(layout, system)
  const seeds = nodes?.find(({ url }) => url === server.self)?.seeds ?? Object.keys(server.peers ?? {})
  if (role === 'gateway' || seeds.some((seed) => seed !== server.self)) return false
  const keyFile = layout?.keyFile ?? key ?? ownKeyFile(server.dataDirectory)
  const others = nodes?.map(({ url }) => url).filter((url) => url !== server.self)
  // The search can wait indefinitely, and has nothing to shut down.
  endWithSupervisor(() => undefined)
  return starting(server, findRing({ system, server, keyFile, configured: others, log }))
}

function configured(
  system: AnySystem,
  id: string,
  options: Omit<NodeOptions, keyof TlsOptions> & ServerWishes,
): HostOptions {
  refuseOwnWords(options)
  return serverOptions(layoutOf(options.directory ?? defaultDirectory(system.name)), system, id, options)
}

function sentenceFor(system: AnySystem, event: string, detail: PlainData): string {
  return (system.membership === 'open' ? system.sentence(event, detail) : undefined) ?? event
}
