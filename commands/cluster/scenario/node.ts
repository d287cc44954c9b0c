import { dataDirectoryOf } from '../../../systems/cluster/layout.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { ExitCode } from '../../../runner/terminal/exit-code.ts'
import { warn } from '../../../runner/terminal/output.ts'
import { plainJson } from '../../../runner/terminal/plain-json.ts'
import type { HostOptions } from '../../../runtime/host/host-machine.ts'
import { jsonLog } from '../../../runtime/log/json-log.ts'
import type { NodeOptions } from '../node.ts'
import { exitCodeAfter, runNode } from '../../../systems/cluster/run-node.ts'
import { layoutFor, readCluster, realTopology, settingsOf } from './cluster-file.ts'
import { loadOwnScenario } from './find-scenario.ts'
import { recordServer } from './recorded.ts'

/** Runs one server of a user's scenario in this process. It logs JSON lines to standard error. */
export async function scenarioNodeCommand(
  name: string,
  id: string | undefined,
  options: NodeOptions & { readonly config?: string },
): Promise<number> {
  const { scenario, configPath } = await loadOwnScenario(name, options.config)
  const layout = layoutFor(scenario, options.directory)
  const cluster = readCluster(layout, scenario)
  const { protocol, nodes } = realTopology(scenario, settingsOf(scenario, cluster))
  const servers = nodes.filter((node) => node.role !== 'client' && Object.hasOwn(cluster.peers, node.id))
  const spec = servers.find((node) => node.id === id)
  if (spec === undefined)
    throw new UsageError(
      'no-node',
      `Specify which ${name} server to run: ${servers.map((node) => node.id).join(', ')}.`,
    )
  const log = await jsonLog(spec.id)
  const { record } = options
  const onProblem = (message: string): void => log.error({ recording: record }, message)
  const tap = record === undefined ? undefined : recordServer(record, { scenario, cluster, configPath, onProblem })
  const host: HostOptions = {
    self: spec.id,
    machine: spec.machine,
    protocol,
    peers: cluster.peers,
    listen: [cluster.peers[spec.id]!],
    dataDirectory: dataDirectoryOf(layout, spec.id),
    ...(spec.disk && { firstDisk: spec.disk }),
    ...(tap && { tap }),
    insecure: options.insecure,
    log,
    onNote: (note, detail) => log.info({ note, detail: plainJson(detail) }, note),
  }
  const end = await runNode(host, options.metrics, options.allowedHosts)
  if (end.how !== 'exit') return exitCodeAfter(spec.id, end)
  warn(`${spec.id} exited: ${end.reason}`)
  return ExitCode.pass
}
