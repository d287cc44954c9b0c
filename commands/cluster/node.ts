import { setFlagsFromString } from 'node:v8'
import { type HostOptions, refuseExposure } from '../../runtime/host/host-machine.ts'
import { jsonLog } from '../../runtime/log/json-log.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { endWithoutReaders } from '../../runner/terminal/output.ts'
import { protectLayout } from '../../systems/cluster/layout.ts'
import { serverOptions } from '../../systems/cluster/server-options.ts'
import type { NodeFlags, OwnWords, ServerWishes } from '../../systems/cluster/system/options.ts'
import { type Log, silentLog } from '../../runtime/log/log.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { type TlsOptions, tlsWishes } from './tls-options.ts'
import { exitCodeAfter, runNode } from '../../systems/cluster/run-node.ts'
import { markingRealData } from '../../systems/cluster/bug-guard.ts'
import { usesTls, withTls } from '../../systems/cluster/tls.ts'
import { refuseContainers } from '../../systems/compose/published.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { type ClusterFlags, openCluster } from './open-cluster.ts'

/**
 * By default, V8 makes two full collections to shrink the heap whenever a process has been quiet for eight seconds. With
 * a million keys in memory, each of them stops a node for up to a second.
 */
const SHRINK_HEAP_AFTER_MS = 600_000

export interface NodeOptions extends ClusterFlags, NodeFlags, TlsOptions {
  readonly allowedHosts?: readonly string[]
  readonly insecure?: boolean
  /** The folder for the recording. */
  readonly record?: string
}

/** Runs one server in this process until it is stopped. It logs JSON lines to standard error. */
export async function nodeCommand(name: string, id: string | undefined, options: NodeOptions): Promise<number> {
  setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${SHRINK_HEAP_AFTER_MS}`)
  setFlagsFromString(`--memory-reducer-delay-ms=${SHRINK_HEAP_AFTER_MS}`)
  const { system: plain, layout } = await openCluster(name, options)
  if (id !== undefined) refuseContainers(layout, ['up', id])
  const system = withTls(plain, id === undefined ? options.key !== undefined : usesTls(layout))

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
  const load = (): HostOptions =>
    id === undefined ? standaloneOptions(system, wishes) : serverOptions(layout, system, id, wishes)
  const server = load()
  refuseExposure(server)
  if (id !== undefined) protectLayout(layout)
  const self = id ?? server.self
  log = await jsonLog(self)
  const end = await system.membership.runNode(system, {
    layout: id === undefined ? undefined : layout,
    self,
    flags: options,
    log,
    server,
    reload: load,
    run: (chosen, onNote) => {
      const hosted = options.bug === undefined ? markingRealData(chosen) : chosen
      return runNode({ ...hosted, log, onNote }, options.metrics, options.allowedHosts)
    },
  })
  endWithoutReaders()
  return end === undefined ? ExitCode.pass : exitCodeAfter(self, end)
}

function standaloneOptions(system: DeployedSystem, options: OwnWords & ServerWishes): HostOptions {
  const { name, membership } = system
  if (membership.standaloneOptions !== undefined) return membership.standaloneOptions(system, options)
  throw new UsageError('no-node', `Specify which ${name} server to run, for example: petrel node ${name} n1`)
}
