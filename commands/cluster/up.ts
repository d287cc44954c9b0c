import { resolve as resolvePath } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { isSetUp, placesOf, readParameters, serversHere } from '../../systems/cluster/configuration.ts'
import { defaultDirectory, type Layout, layoutOf, dataDirectoryOf } from '../../systems/cluster/layout.ts'
import { noteOf } from '../../systems/cluster/log-line.ts'
import { openSetUp, refuseOtherSetUp } from '../../systems/cluster/setup/open-set-up.ts'
import { FileKeeper } from '../../systems/cluster/members/file-keeper.ts'
import { type Startable, startableHere, watchServers } from '../../systems/cluster/members/start-servers.ts'
import { planAddresses } from '../../systems/cluster/setup/plan-addresses.ts'
import { ProcessCluster } from '../../systems/cluster/process-cluster.ts'
import { setUp } from '../../systems/cluster/setup/set-up.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { endWithoutReaders, print, warn } from '../../runner/terminal/output.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { systemOf } from '../../systems/index.ts'
import { type AnySystem, hasBackupFiles } from '../../systems/cluster/system/system.ts'
import { lockUp } from './lock-up.ts'
import { tellLoginLink } from './login-link.ts'
import { type TlsOptions, tlsWishes } from './tls-options.ts'
import {
  isRestoreUnfinished,
  markRestoreUnfinished,
  type Restore,
  restoreFrom,
  restoreOnceJoined,
} from './restored-files.ts'
import { refuseFolder } from './watched-folder.ts'
import { changeWords, tell, tellLine, tellLog, type Words } from './server-lines.ts'
import { usesTls, withTlsScheme } from '../../systems/cluster/tls.ts'
import { serversWithData } from '../../systems/cluster/setup/founders.ts'
import { refuseContainers, runsInContainers } from '../../systems/compose/published.ts'
import { describeRestoreInContainers } from './container-advice.ts'
import { describeClusterUse } from './next-steps.ts'

export interface UpOptions extends Omit<TlsOptions, 'clientListen'> {
  readonly nodes?: number
  readonly directory?: string
  readonly basePort?: number
  readonly tokens?: number
  readonly replicas?: number
  readonly restart: boolean
  readonly tls?: boolean
  readonly insecure?: boolean
  readonly bug?: string
  /** Watched by the first node. */
  readonly folder?: string
  /** A checkpoint folder to restore into a new cluster. */
  readonly restore?: string
  /** The folder to record all servers in. */
  readonly record?: string
  readonly verbose?: boolean
}

/** Runs a system as local processes until interrupted, setting it up first if necessary. */
export async function upCommand(name: string, options: UpOptions): Promise<number> {
  const bundled = await systemOf(name)
  const layout = layoutOf(options.directory ?? defaultDirectory(name))
  if (options.restore !== undefined && runsInContainers(layout) && !hasBackupFiles(bundled))
    throw new UsageError('in-containers', describeRestoreInContainers(layout, name, options.restore))
  refuseContainers(layout, ['up'])
  const system = systemAt(layout, options.bug === undefined ? bundled : await bundled.withBugs(), options)
  refuseFolder(
    system,
    options,
    serversWithData(layout).map((id) => dataDirectoryOf(layout, id)),
  )
  const restore = restoreFrom(system, layout, options.restore)
  const interruption = listenForInterruption()
  const { unlock } = await lockUp(layout, useOf(system, layout))
  try {
    const servers = await serversFor(layout, system, options)
    if (restore === undefined && isRestoreUnfinished(layout))
      warn(
        `The restore of this cluster did not finish, so files may be missing. Continue it with petrel client ${system.name} restore FOLDER.`,
      )
    markRestoreUnfinished(layout, restore !== undefined)
    const startable = startableHere(layout, system, servers, { ...options, ...tlsWishes(options) })
    return await keepUp(layout, system, { ...startable, restore }, options, interruption.signal)
  } finally {
    unlock()
  }
}

function systemAt(layout: Layout, system: AnySystem, { tls = false }: UpOptions): AnySystem {
  const hasTls = usesTls(layout) || (system.membership === 'open' && system.scheme === 'https')
  if (tls && !hasTls && isSetUp(layout)) {
    throw new UsageError(
      'no-tls',
      `${layout.directory} was set up without TLS. Use another --directory, or run petrel setup again with --tls --force.`,
    )
  }
  return withTlsScheme(system, tls || hasTls)
}

function useOf({ membership, name }: AnySystem, { directory }: Layout): string {
  return membership === 'fixed'
    ? `Use it with petrel client ${name} --directory ${directory}`
    : 'Send requests to its nodes over HTTP'
}

async function serversFor(layout: Layout, system: AnySystem, options: UpOptions): Promise<readonly NodeId[]> {
  if (!isSetUp(layout)) {
    const addresses = await planAddresses({
      servers: options.nodes ?? system.defaults.servers,
      hosts: ['127.0.0.1'],
      basePort: options.basePort,
    })
    setUp(layout, system, {
      addresses,
      clients: system.defaults.clients,
      tls: options.tls,
      ...openSetUp(system, options),
    })
    print(`${system.name} is set up in ${layout.directory}`)
  }
  readParameters(layout, system)
  const servers = serversHere(layout, system)
  refuseOtherSetUp(layout, system, servers, options)
  refuseOtherPorts(layout, system, servers, options)
  if (options.nodes !== undefined && options.nodes !== servers.length) {
    throw new UsageError(
      'other-nodes',
      `${layout.directory} is set up with ${servers.length} servers, not ${options.nodes}. Omit --nodes, or use another --directory.`,
    )
  }
  return servers
}

/** Ports cannot change after setup, because every server's configuration lists them all. */
function refuseOtherPorts(
  layout: Layout,
  system: AnySystem,
  servers: readonly NodeId[],
  { basePort }: UpOptions,
): void {
  const ports = servers.flatMap((id) => placesOf(layout, system, id).map(({ port }) => port))
  const first = Math.min(...ports)
  if (basePort === undefined || basePort === first) return
  const setupAgain = `petrel setup ${system.name} --servers ${servers.length} --base-port ${basePort} --directory ${quoted(layout.directory)} --force`
  throw new UsageError(
    'other-ports',
    `${layout.directory} is set up with ports starting at ${first}, not ${basePort}. Omit --base-port${system.membership === 'fixed' ? `, or move the servers with ${setupAgain}` : ', or use another --directory'}.`,
  )
}

async function keepUp(
  layout: Layout,
  system: AnySystem,
  { servers, lost, restore }: Startable & { readonly restore: Restore | undefined },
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
  const keeper =
    system.membership === 'fixed' ? new FileKeeper(layout, system, (sentence) => warn(sentence)) : undefined
  const first = servers[0]
  const onFirstNote =
    first === undefined
      ? []
      : [
          tellLoginLink(layout, system, first, (text) => say(first, { colour: 'green', text })),
          restoreOnceJoined(restore, layout, system, first, ({ outcome, text }) => {
            for (const line of text.split('\n')) say(first, { colour: outcome === 'yes' ? 'green' : 'red', text: line })
            if (outcome === 'yes') markRestoreUnfinished(layout, false)
            else allDown()
          }),
        ]
  const cluster = new ProcessCluster({
    layout,
    system,
    servers,
    restarts: options.restart,
    more: (server) => argumentsFor(options, server === first),
    onChange: (change) => {
      say(change.name, changeWords(change))
      if (change.status === 'given up') lose(change.name)
    },
    onLog: (server, line) => {
      if (!isEnding || line.kind !== 'entry') tellLine(width, system.headline, server, line)
      const note = isEnding ? undefined : noteOf(line)
      if (note !== undefined) keeper?.noted(note.event)
      if (note !== undefined && server === first) for (const listener of onFirstNote) listener(note.event)
      if (options.verbose === true) tellLog(`${server} ${JSON.stringify(line)}\n`)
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
    await keeper?.close()
    await cluster.close()
    endWithoutReaders()
  }
  if (isRestoreUnfinished(layout)) {
    warn(
      'The restore is incomplete, so the cluster was stopped. Repeat the command to finish it, or start the cluster without --restore to use what was restored.',
    )
    return signal.aborted ? ExitCode.interrupted : ExitCode.unavailable
  }
  print(signal.aborted ? 'All servers have ended.' : 'No server is left.')
  return signal.aborted ? ExitCode.pass : ExitCode.unavailable
}

/** The extra command-line arguments of a server process. */
function argumentsFor(
  { insecure, bug, record, folder, tlsCert, tlsKey }: UpOptions,
  isFirst: boolean,
): readonly string[] {
  return [
    ...(folder === undefined || !isFirst ? [] : ['--folder', resolvePath(folder)]),
    ...(tlsCert === undefined ? [] : ['--tls-cert', resolvePath(tlsCert)]),
    ...(tlsKey === undefined ? [] : ['--tls-key', resolvePath(tlsKey)]),
    ...(insecure === true ? ['--insecure'] : []),
    ...(bug === undefined ? [] : ['--bug', bug]),
    ...(record === undefined ? [] : ['--record', resolvePath(record)]),
  ]
}
