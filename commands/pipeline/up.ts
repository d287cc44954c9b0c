import type { PlainData } from '../../sim/machine/machine.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, exitingOnSignals, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { endWithoutReaders, print } from '../../runner/terminal/output.ts'
import { ClusterPeer } from '../../systems/cluster/cluster-peer.ts'
import { defaultDirectory, type Layout, layoutOf } from '../../systems/cluster/layout.ts'
import { ProcessCluster } from '../../systems/cluster/process-cluster.ts'
import { type PipelineDeployment, GATEWAY, monitorsOf, supervisorOf, tlsOf } from '../../systems/pipeline/deployment.ts'
import { hostSupervisor } from '../../systems/pipeline/supervisor.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { lockUp } from '../cluster/lock-up.ts'
import { changeWords, tell, tellLine, tellLog } from '../cluster/server-lines.ts'
import { deploymentFor, saveDeployment, type UpFlags } from './set-up.ts'
import { checkLogin } from './broker-login.ts'
import { BROKER_VARIABLE, brokerUrl } from './broker-url.ts'
import { localNodes } from '../../systems/pipeline/placement.ts'
import { isFree } from '../../systems/cluster/setup/plan-addresses.ts'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import type { HostedMachine } from '../../runtime/host/host-machine.ts'
import { addressTaken, exitCodeAfter } from '../../systems/cluster/run-node.ts'
import { refuseContainers } from '../../systems/compose/published.ts'
import { describePipelineUse } from '../../systems/compose/next-steps.ts'

export interface PipelineUpOptions extends UpFlags {
  readonly verbose?: boolean
}

/** Runs the broker, gateway, workers and monitors of a pipeline as local processes until interrupted. */
export async function pipelineUpCommand(entry: PipelineEntry, options: PipelineUpOptions): Promise<number> {
  const { name } = entry
  const layout = layoutOf(options.directory ?? defaultDirectory(name))
  refuseContainers(layout, ['up'])
  const { signal } = listenForInterruption()
  const { unlock } = await lockUp(layout, `Use it with petrel client ${name}`)
  try {
    const url = brokerUrl(options)
    const deployment = await deploymentFor(entry, layout, options, url !== undefined)
    const nodes = await localNodes(deployment, options.host)
    const { gateway } = deployment
    if (nodes.includes(GATEWAY) && !(await isFree(gateway.host, gateway.port)))
      throw new UnavailableError(
        `${formatAddress(gateway)} is already in use. Stop the other process, or choose another port with --base-port.`,
      )
    if (url !== undefined) await checkLogin(url)
    saveDeployment(layout, name, deployment)
    // Reports a missing key once, instead of once per node.
    tlsOf(layout, deployment)
    return await keepUp(name, layout, deployment, { ...options, url, nodes }, signal)
  } finally {
    unlock()
  }
}

async function keepUp(
  system: string,
  layout: Layout,
  deployment: PipelineDeployment,
  {
    restart,
    url,
    nodes,
    verbose = false,
  }: PipelineUpOptions & { readonly url: string | undefined; readonly nodes: readonly string[] },
  signal: AbortSignal,
): Promise<number> {
  const headlineOf = headlines(url !== undefined)
  const width = Math.max(...nodes.map((id) => id.length))
  const left = new Set(nodes)
  let isEnding = false
  const { promise: nothingLeft, resolve: allDown } = Promise.withResolvers<void>()
  const cluster = new ProcessCluster({
    layout,
    system,
    isCleanExitFinal: false,
    servers: nodes,
    restarts: restart,
    environment: (node) => ({ [BROKER_VARIABLE]: monitorsOf(deployment).includes(node) ? '' : (url ?? '') }),
    onChange: (change) => {
      peers.get(supervisorOf(deployment, change.name))?.tell(change)
      const words = changeWords(change)
      if (words !== undefined && !isEnding) tell(width, change.name, words)
      // A monitor can still restart a node that this supervisor has given up on.
      if (change.status === 'running') left.add(change.name)
      if (change.status === 'given up' && left.delete(change.name) && left.size === 0) allDown()
    },
    onLog: (node, line) => {
      if (!isEnding || line.kind !== 'entry') tellLine(width, headlineOf, node, line)
      if (verbose) tellLog(`${node} ${JSON.stringify(line)}\n`)
    },
  })
  const peers = new Map(nodes.map((node) => [supervisorOf(deployment, node), new ClusterPeer(cluster, nodes)]))
  const supervisors = []
  let failureCode: number | void
  try {
    // A supervisor may wait seconds for a stale lock. No node runs yet, so a signal can simply end the process.
    for (const [id, peer] of peers)
      supervisors.push(
        await exitingOnSignals(() => hostSupervisor(layout, deployment, id, peer)).catch((error: unknown) => {
          throw addressTaken(error, `Cannot start ${id}`)
        }),
      )
    print(describePipelineUse(layout, system))
    cluster.start()
    const failures = supervisors.flatMap((supervisor) => (supervisor === undefined ? [] : [failureOf(supervisor)]))
    failureCode = await Promise.race([aborted(signal), nothingLeft, ...failures])
  } finally {
    isEnding = true
    // Stop in order, so that no monitor restarts a node during shutdown.
    for (const supervisor of supervisors) await supervisor?.stop()
    await cluster.close()
    endWithoutReaders()
  }
  if (failureCode !== undefined) return failureCode
  print(signal.aborted ? 'All nodes have ended.' : 'No node is left.')
  return signal.aborted ? ExitCode.pass : ExitCode.unavailable
}

/** Gives the exit code when a supervisor ends. Without it, the monitors would go on asking for restarts that never happen. */
async function failureOf(supervisor: HostedMachine): Promise<number> {
  return exitCodeAfter(supervisor.self, await supervisor.ended)
}

/** Formats notes for the user. A RabbitMQ connection error is printed once, although every node reports it. */
function headlines(hasRabbitMq: boolean): (event: string, detail: PlainData) => string | undefined {
  let last: string | undefined
  return (event, detail) => {
    const { reason, node } = detail as { readonly reason?: string; readonly node?: string }
    if (event === 'leads') return 'leads the monitors'
    if (event === 'takes a node for dead') return `is stopping ${node}, which does not respond`
    if (event === 'revives a node') return `is restarting ${node}`
    if (event === 'gives a node up') return `gave up on ${node} after too many restarts`
    if (event === 'broker blocked') return `is paused: ${reason}`
    if (event === 'broker unblocked') return 'resumed: the broker accepts messages again'
    if (event === 'broker data lost') return 'is restarting all sessions: the broker lost its data'
    if (event === 'session data lost') return 'is restarting a session: some of its data was lost'
    if (event === 'layout changed') return 'is restarting all sessions: the code, workers or query settings changed'
    if (!hasRabbitMq || event !== 'lost the broker' || reason === last) return undefined
    last = reason
    return `cannot reach the broker (${reason}); retrying`
  }
}
