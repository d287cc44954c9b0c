import { resolve as resolvePath } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { isSetUp } from '../../systems/cluster/configuration.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import { type LogLine, noteOf } from '../../systems/cluster/log-line.ts'
import { type Startable, startableHere, watchServers } from '../../systems/cluster/start-servers.ts'
import { ProcessCluster } from '../../systems/cluster/process-cluster.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { endWithoutReaders, print, warn } from '../../runner/terminal/output.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { lockUp } from './lock-up.ts'
import { type TlsOptions, tlsWishes } from './tls-options.ts'
import { changeWords, tell, tellLine, tellLog, type Words } from './server-lines.ts'
import { usesTls, withTls } from '../../systems/cluster/tls.ts'
import { refuseContainers, runsInContainers } from '../../systems/compose/published.ts'
import { describeClusterUse } from '../../systems/compose/next-steps.ts'
import type { UpFlags } from '../../systems/cluster/system/options.ts'
import type { UpSteps } from '../../systems/cluster/system/membership.ts'
import { printable } from '../../systems/cluster/printable.ts'
import { type ClusterFlags, openCluster } from './open-cluster.ts'
import { serversFor } from './up-servers.ts'

export interface UpOptions extends ClusterFlags, UpFlags, Omit<TlsOptions, 'clientListen'> {
  readonly nodes?: number
  readonly parameters?: string
  readonly basePort?: number
  readonly restart: boolean
  readonly tls?: boolean
  readonly insecure?: boolean
  /** The folder to record all servers in. */
  readonly record?: string
  readonly verbose?: boolean
}

/** Runs a system as local processes until interrupted, setting it up first if necessary. */
export async function upCommand(name: string, options: UpOptions): Promise<number> {
  const { system: plain, layout } = await openCluster(name, options)
  refuseRestoreInContainers(layout, plain, options)
  refuseContainers(layout, ['up'])
  const system = systemAt(layout, plain, options)
  const steps = system.membership.upSteps(layout, system, options)
  const interruption = listenForInterruption()
  const { unlock } = await lockUp(layout, steps.use)
  try {
    const servers = await serversFor(layout, system, steps, options)
    steps.prepare()
    for (const warning of (await system.listWarnings?.()) ?? []) warn(warning)
    const startable = startableHere(layout, system, servers, { ...options, ...tlsWishes(options) })
    return await keepUp(layout, system, steps, startable, options, interruption.signal)
  } finally {
    unlock()
  }
}

function refuseRestoreInContainers(layout: Layout, system: DeployedSystem, { restore }: UpOptions): void {
  if (restore === undefined || !runsInContainers(layout)) return
  const advice = system.membership.backupsOf?.(system)?.describeRestore?.(layout, restore, true)
  if (advice !== undefined) throw new UsageError('in-containers', advice)
}

function systemAt(layout: Layout, system: DeployedSystem, { tls = false }: UpOptions): DeployedSystem {
  const hasTls = usesTls(layout) || system.membership.hasOwnTls(system)
  if (tls && !hasTls && isSetUp(layout)) {
    throw new UsageError(
      'no-tls',
      `${layout.directory} was set up without TLS. Use another --directory, or run petrel setup again with --tls --force.`,
    )
  }
  return withTls(system, tls || hasTls)
}

async function keepUp(
  layout: Layout,
  system: DeployedSystem,
  steps: UpSteps,
  { servers, lost }: Startable,
  options: UpOptions,
  signal: AbortSignal,
): Promise<number> {
  const left = new Set(servers)
  const width = Math.max(...servers.map((id) => id.length))
  let isEnding = false
  const { promise: nothingLeft, resolve: allDown } = Promise.withResolvers<void>()
  const say = (server: NodeId, words: Words | undefined): void => {
    if (words !== undefined && !isEnding) tell(width, server, words)
  }
  const lose = (server: NodeId): void => {
    left.delete(server)
    if (left.size === 0) allDown()
  }
  const observer = steps.observe?.({
    servers,
    say: (server, colour, text) => say(server, { colour, text }),
    stop: allDown,
  })
  const cluster = new ProcessCluster({
    layout,
    system: system.name,
    isCleanExitFinal: system.membership.isCleanExitFinal,
    servers,
    restarts: options.restart,
    more: (server) => argumentsFor(system, options, server === servers[0]),
    onChange: (change) => {
      say(change.name, changeWords(change))
      if (change.status === 'given up') lose(change.name)
    },
    onLog: (server, line) => {
      if (!isEnding || line.kind !== 'entry') tellLine(width, system.headline, server, line)
      const note = isEnding ? undefined : noteOf(line)
      if (note !== undefined) observer?.noted(server, note.event)
      if (options.verbose === true) tellLog(`${server} ${JSON.stringify(line)}\n`)
      else if (system.source !== undefined) warnOfRefusal(server, line)
    },
  })
  const stopWatching = watchServers(layout, system, [...servers, ...lost.keys()], {
    added: (server) => {
      left.add(server)
      cluster.startServer(server)
    },
    removed: (server) => {
      say(server, { colour: 'yellow', text: 'was removed from the cluster' })
      void cluster.stopServer(server).then(() => lose(server))
    },
  })
  try {
    for (const [server, sentence] of lost) say(server, { colour: 'red', text: sentence })
    print(describeClusterUse(layout, system))
    cluster.start()
    await Promise.race([aborted(signal), nothingLeft])
  } finally {
    isEnding = true
    stopWatching()
    await observer?.close?.()
    await cluster.close()
    endWithoutReaders()
  }
  const unfinished = steps.describeUnfinished?.()
  if (unfinished !== undefined) {
    warn(unfinished)
    return signal.aborted ? ExitCode.interrupted : ExitCode.unavailable
  }
  print(signal.aborted ? 'All servers have ended.' : 'No server is left.')
  return signal.aborted ? ExitCode.pass : ExitCode.unavailable
}

/** In a user's system, a refused message is probably a mistake in the protocol. */
function warnOfRefusal(server: NodeId, line: LogLine): void {
  if (line.kind === 'entry' && 'refusal' in line.fields) warn(printable(`${server} ${String(line.fields['refusal'])}`))
}

/** The extra command-line arguments of a server process. */
function argumentsFor(
  { source }: DeployedSystem,
  { insecure, bug, record, folder, tlsCert, tlsKey }: UpOptions,
  isFirst: boolean,
): readonly string[] {
  return [
    // Only the scenarios know the planted bugs.
    ...(source === undefined ? [] : ['--config', bug === undefined ? source.file : source.configPath]),
    ...(folder === undefined || !isFirst ? [] : ['--folder', resolvePath(folder)]),
    ...(tlsCert === undefined ? [] : ['--tls-cert', resolvePath(tlsCert)]),
    ...(tlsKey === undefined ? [] : ['--tls-key', resolvePath(tlsKey)]),
    ...(insecure === true ? ['--insecure'] : []),
    ...(bug === undefined ? [] : ['--bug', bug]),
    ...(record === undefined ? [] : ['--record', resolvePath(record)]),
  ]
}
