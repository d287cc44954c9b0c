import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Layout } from '../../../systems/cluster/layout.ts'
import { printable } from '../../../systems/cluster/printable.ts'
import { ProcessCluster } from '../../../systems/cluster/process-cluster.ts'
import { folderFor } from '../../../systems/cluster/server-wishes.ts'
import { planAddresses } from '../../../systems/cluster/setup/plan-addresses.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { ExitCode } from '../../../runner/terminal/exit-code.ts'
import { aborted, listenForInterruption } from '../../../runner/terminal/interruption.ts'
import { endWithoutReaders, print, warn } from '../../../runner/terminal/output.ts'
import { shellCommand } from '../../../runner/terminal/shell-command.ts'
import { unknownName } from '../../../runner/terminal/suggest.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { lockUp } from '../lock-up.ts'
import { changeWords, tell, tellLine, tellLog } from '../server-lines.ts'
import type { UpOptions } from '../up.ts'
import { warnOfRefusals } from '../../socket-warnings.ts'
import { exampleRequest } from './client.ts'
import { type ClusterFile, layoutFor, readCluster, realTopology, settingsOf, writeCluster } from './cluster-file.ts'
import { findOwnScenario } from './find-scenario.ts'

type Options = UpOptions & { readonly config?: string }

/** Runs each server of a user's scenario as a local process, until interrupted. */
export async function scenarioUpCommand(name: string, options: Options): Promise<number> {
  const scenario = await findOwnScenario(name, options.config)
  const { bug, config, directory } = options
  const variants = [...(scenario.bugs ?? []), ...(scenario.controls ?? [])].map(({ id }) => id)
  if (bug !== undefined && !variants.includes(bug)) unknownName('planted bug', bug, variants, { owner: name })
  if (options.record !== undefined) folderFor(options.record)
  const layout = layoutFor(scenario, directory)
  const { signal } = listenForInterruption()
  const { unlock } = await lockUp(layout, `Use it with petrel client ${name}`)
  try {
    const cluster = await planCluster(layout, scenario, options)
    writeCluster(layout, cluster)
    warnOfRefusals(scenario)
    const flags = [
      ...(config === undefined ? [] : ['--config', config]),
      ...(directory === undefined ? [] : ['--directory', directory]),
    ]
    print(`${name} keeps its data in ${layout.directory}. Send it a request from another terminal:`)
    print(`  ${shellCommand(['npx', 'petrel', 'client', name, exampleRequest(scenario), ...flags])}`)
    const servers = realTopology(scenario, settingsOf(scenario, cluster)).nodes.filter(({ role }) => role !== 'client')
    await supervise(
      layout,
      name,
      servers.map(({ id }) => id),
      options,
      signal,
    )
  } finally {
    unlock()
  }
  print(signal.aborted ? 'All servers have ended.' : 'No server is left.')
  return signal.aborted ? ExitCode.pass : ExitCode.unavailable
}

/** Ports are chosen at every start. The number of servers stays, because quorums of different sizes need not overlap. */
async function planCluster(layout: Layout, scenario: Scenario, options: Options): Promise<ClusterFile> {
  const existing = existsSync(layout.configuration) ? readCluster(layout, scenario) : undefined
  const { nodes = existing?.nodes ?? scenario.defaults.nodes, basePort, bug } = options
  if (existing !== undefined && existing.nodes !== nodes)
    throw new UsageError(
      'other-nodes',
      `${layout.directory} is set up with ${existing.nodes} servers, not ${nodes}. Omit --nodes, or use another --directory.`,
    )
  const specs = realTopology(scenario, settingsOf(scenario, { nodes, bug })).nodes
  const peers = specs.filter(({ role }) => role !== 'client' || scenario.real?.clientsArePeers === true)
  const addresses = Object.values(await planAddresses({ servers: peers.length, hosts: ['127.0.0.1'], basePort }))
  return {
    scenario: scenario.name,
    nodes,
    bug,
    peers: Object.fromEntries(peers.map(({ id }, index) => [id, addresses[index]!])),
  }
}

async function supervise(
  layout: Layout,
  name: string,
  servers: readonly NodeId[],
  options: Options,
  signal: AbortSignal,
): Promise<void> {
  const width = Math.max(...servers.map((id) => id.length))
  const running = new Set(servers)
  const allDown = new AbortController()
  const processes = new ProcessCluster({
    layout,
    // As in simulation, a machine that exits by itself is not restarted.
    system: name,
    isCleanExitFinal: true,
    servers,
    restarts: options.restart,
    more: () => [
      ...(options.config === undefined ? [] : ['--config', resolve(options.config)]),
      ...(options.insecure === true ? ['--insecure'] : []),
      ...(options.record === undefined ? [] : ['--record', resolve(options.record)]),
    ],
    onChange: (change) => {
      const words = changeWords(change)
      if (words !== undefined && !signal.aborted) tell(width, change.name, words)
      if (change.status === 'given up') running.delete(change.name)
      if (running.size === 0) allDown.abort()
    },
    onLog: (server, line) => {
      tellLine(width, () => undefined, server, line)
      if (options.verbose === true) tellLog(`${server} ${JSON.stringify(line)}\n`)
      else if (line.kind === 'entry' && 'refusal' in line.fields)
        warn(printable(`${server} ${String(line.fields['refusal'])}`))
    },
  })
  try {
    processes.start()
    await Promise.race([aborted(signal), aborted(allDown.signal)])
  } finally {
    await processes.close()
    endWithoutReaders()
  }
}
