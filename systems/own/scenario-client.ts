import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { z } from 'zod'
import { readChecked } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { printable } from '../cluster/printable.ts'
import { writeJson } from '../cluster/setup/write-json.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { planOperations } from '../../explore/scenario/topology.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { plainJson } from '../../runner/terminal/plain-json.ts'
import { shellCommand } from '../../runner/terminal/shell-command.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import { hostMachine, type HostOptions } from '../../runtime/host/host-machine.ts'
import type { Address, HistoryRecorder, Millis, PlainData } from '../../sim/machine/machine.ts'
import { starting } from '../cluster/run-node.ts'
import { describeSilent, runWithDeadline } from '../cluster/deadline.ts'
import { AwaitedPeers } from './awaited-peers.ts'
import { knownClusterOf } from '../cluster/other-cluster.ts'
import type { Addresses, ClientOptions } from '../cluster/system/options.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { isInsecure, tlsFor } from '../cluster/tls.ts'
import { configuredHere, peersIn } from '../fixed/server-file.ts'
import { realTopology, SEED } from './real-topology.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'

/** Only for clients that never give up by themselves. */
const DEFAULT_TIMEOUT_MS: Millis = 30_000
const EXIT_CODES = {
  yes: ExitCode.pass,
  no: ExitCode.violated,
  unknown: ExitCode.unknown,
  failed: ExitCode.unavailable,
}

interface Cluster {
  readonly layout: Layout
  readonly system: DeployedSystem
  readonly scenario: Scenario
}

type Result =
  | { readonly outcome: 'yes'; readonly output: unknown }
  | { readonly outcome: 'no' | 'unknown' | 'failed'; readonly reason: string }

/** Runs a client machine of the user's scenario with a workload of one operation, and prints its result. */
export async function scenarioClient(
  cluster: Cluster,
  words: readonly string[],
  options: ClientOptions,
): Promise<number> {
  const {
    scenario,
    system: { name },
  } = cluster
  const input = parseInput(scenario, words)
  const result = await exitingOnSignals(() => perform(cluster, input, options))
  if (options.json === true) printJson({ schema: 1, command: 'client', request: words, ...result })
  else if (result.outcome === 'yes') print(printable(JSON.stringify(result.output)))
  else if (result.outcome !== 'unknown') warn(printable(`the operation failed: ${result.reason}`))
  else
    warn(
      printable(
        `the outcome is unknown: ${result.reason}. Check that petrel up ${name} is running, and read its warnings.`,
      ),
    )
  return EXIT_CODES[result.outcome]
}

/** The first operation of the scenario's workload, as JSON. */
export function exampleRequest(scenario: Scenario): string {
  return JSON.stringify(plainJson(planOperations(scenario, SEED, scenario.defaults)[0]?.input ?? null))
}

function parseInput(scenario: Scenario, words: readonly string[]): PlainData {
  try {
    return JSON.parse(words.join(' ')) as PlainData
  } catch {
    const example = shellCommand(['petrel', 'client', scenario.name, exampleRequest(scenario)])
    throw new UsageError('bad-request', `Give the input of one operation as JSON, for example: ${example}`)
  }
}

/** The peers and the size of the cluster, according to the configuration of its first server. */
function readCluster({ layout, system }: Cluster): { readonly addresses: Addresses; readonly nodes: number } {
  const [file] = configuredHere(layout, system)
  if (file === undefined)
    throw new UsageError(
      'no-configuration',
      `${layout.directory} has no cluster of ${system.name}. Start one with petrel up ${system.name}, or use another --directory.`,
    )
  return { addresses: peersIn(file), nodes: system.membership.upSteps(layout, system, {}).countServers!() }
}

async function perform(cluster: Cluster, input: PlainData, options: ClientOptions): Promise<Result> {
  const { layout, scenario } = cluster
  const { addresses, ...settings } = readCluster(cluster)
  const { protocol, nodes } = realTopology(scenario, settings)
  const clients = nodes.filter(({ role }) => role === 'client').map(({ id }) => id)
  const self = options.hasName === true ? options.name : clients[0]
  if (self === undefined) throw new UsageError('no-client', `${scenario.name} has no node with the role "client".`)
  const client = clients.includes(self) ? clients.indexOf(self) : unknownName('client', self, clients)
  const dataDirectory = dataDirectoryOf(layout, self)
  const firstDisk = nodes.find(({ id }) => id === self)!.disk
  const operation = { id: 0, client, atMs: 0, input }
  const { promise: finished, resolve: finish } = Promise.withResolvers<Result>()
  const peers = new AwaitedPeers()
  const insecure = options.insecure === true || isInsecure(layout)
  const host: HostOptions = {
    self,
    // This runs once the data directory is locked, so two commands cannot take the same id.
    machine: () => {
      operation.id = (scenario.firstOperation ?? 0) + client + clients.length * countOperation(dataDirectory, scenario)
      const machine = realTopology(scenario, settings, [operation])
        .nodes.find(({ id }) => id === self)!
        .machine()
      return peers.observe(machine)
    },
    protocol,
    peers: addresses,
    ...tlsFor(layout),
    clientOf: knownClusterOf(layout),
    insecure,
    listen: [addresses[self] ?? freeAddressToReach(addresses, insecure)],
    dataDirectory,
    ...(firstDisk && { firstDisk }),
    history: {
      ...recorder((id, result) => (id === operation.id ? finish(result) : undefined)),
      hasDeadline: options.timeout !== undefined,
    },
  }
  const node = await starting(host, hostMachine(host))
  void node.ended.then(({ reason }) => finish({ outcome: 'unknown', reason }))
  const diagnose = async (): Promise<string> => describeSilent([...peers.silent].sort()) ?? `${self} has no result yet`
  const timeoutMs = options.timeout ?? DEFAULT_TIMEOUT_MS
  const result = await runWithDeadline({ timeoutMs, diagnose, say: warn }, (deadline) => {
    deadline.addEventListener('abort', () => finish({ outcome: 'unknown', reason: 'no answer in time' }))
    return finished
  })
  await node.stop()
  if (result.outcome !== 'unknown' || peers.contacted.size > 0) return result
  return { outcome: 'failed', reason: `${result.reason}, and ${self} had sent nothing` }
}

/** Without TLS, datagrams leave from the address that the client listens at, and none leaves the host from loopback. */
function freeAddressToReach(servers: Addresses, insecure: boolean): Address {
  const remote = Object.values(servers).filter((address) => !isLoopback(address))
  if (!insecure || remote.length === 0) return { host: '127.0.0.1', port: 0 }
  return { host: remote.some(({ host }) => isIPv6(host)) ? '::' : '0.0.0.0', port: 0 }
}

/** Returns how many operations this client has sent before. Servers may take a repeated id for a retry. */
function countOperation(dataDirectory: string, { name }: Scenario): number {
  const file = join(dataDirectory, 'operations.json')
  const { count } = pathExists(file)
    ? readChecked(file, z.object({ count: z.int().nonnegative() }), name)
    : { count: 0 }
  writeJson(file, { count: count + 1 })
  return count
}

function recorder(onResult: (operation: number, result: Result) => void): HistoryRecorder {
  const begun = new Set<number>()
  return {
    begun: (operation) => begun.has(operation),
    invoke: (operation) => void begun.add(operation),
    ok: (operation, output) => onResult(operation, { outcome: 'yes', output: plainJson(output ?? null) }),
    fail: (operation, reason = 'no reason was given') => onResult(operation, { outcome: 'no', reason }),
    info: (operation, reason = 'the client gave up') => onResult(operation, { outcome: 'unknown', reason }),
  }
}
