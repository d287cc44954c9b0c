import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { safe } from '../../reports/text/text.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { Trace } from '../../sim/events/trace.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import { runChosen } from '../run/run.ts'
import type { MaelstromTestOptions } from './maelstrom-test-options.ts'
import { openWorkload } from './maelstrom.ts'

const DEFAULT_NODES = 5
const MAX_CLIENTS = 1000

/** Runs a Maelstrom command line in simulation. Returns the exit code. */
export async function maelstromTestCommand(args: readonly string[], options: MaelstromTestOptions): Promise<number> {
  const { timeLimit: _simulated, ...rest } = options
  const { seed = 1 } = options
  const nemesis = otherFaults(options)
  const { catalogue, scenario } = await openTest(args, options)
  if (options.logStderr || options.logNetSend || options.logNetRecv) {
    const plan = planRun(scenario, seed, scenario.defaults, { nemesis })
    printLog((await outsidePromises(() => executeRun(scenario, plan, { trace: true }))).trace!, options)
  }
  return runChosen(catalogue, [scenario], { ...rest, nemesis, runs: options.testCount, bail: true })
}

/** Partitions follow Maelstrom's schedule. Petrel plans any other faults as usual. */
function otherFaults({ nemesis = [] }: MaelstromTestOptions): readonly FaultKind[] {
  return nemesis.filter((kind) => kind !== 'partition')
}

/** Creates the scenario that a Maelstrom command line describes. */
export function openTest(args: readonly string[], options: MaelstromTestOptions): ReturnType<typeof openWorkload> {
  const { workload, timeLimit, nodeCount: nodes = DEFAULT_NODES } = options
  return openWorkload(workload, options.config, {
    program: options.bin,
    arguments: args,
    nodes,
    firstNode: options.nodeCount === undefined ? 1 : undefined,
    clients: clientCount(options.concurrency, nodes),
    timeLimitMs: timeLimit * 1000,
    rate: options.rate,
    latencyMs: options.latency,
    latencyDistribution: options.latencyDist,
    partitionIntervalMs: options.nemesis?.includes('partition') ? options.nemesisInterval * 1000 : undefined,
    topology: options.topology,
    consistency: options.consistencyModels,
    // Maelstrom's echo checker fails a request that gets no echo.
    availability: options.availability ?? (workload === 'echo' && otherFaults(options).length === 0 ? 1 : undefined),
    keyCount: options.keyCount,
    maxTransactionLength: options.maxTxnLength,
    maxWritesPerKey: options.maxWritesPerKey,
    maxMessagesPerOperation: options.maxMsgsPerOp,
    maxMedianLatencyMs: options.maxMedianLatency,
    maxLatencyMs: options.maxLatency,
  })
}

function clientCount(text: string, nodes: number): number {
  const [, digits, perNode] = /^(\d+)(n?)$/.exec(text) ?? []
  const count = Number(digits) * (perNode ? nodes : 1)
  if (count >= 1 && count <= MAX_CLIENTS) return count
  throw new UsageError(
    'out-of-range',
    `--concurrency ${text}: expected 1 to ${MAX_CLIENTS} clients, such as 4, or 2n for two per node.`,
  )
}

function printLog({ events }: Trace, { logStderr, logNetSend, logNetRecv }: MaelstromTestOptions): void {
  const lines: (readonly [atUs: number, text: string])[] = []
  for (const { kind, atUs, node, peer, body, cause, notes } of events) {
    const message = (): string => `${peer} -> ${node} ${JSON.stringify(body)}`
    if (logNetSend && (kind === 'deliver' || kind === 'drop'))
      lines.push([events[cause - 1]?.atUs ?? atUs, `send ${message()}`])
    if (logNetRecv && kind === 'deliver') lines.push([atUs, `recv ${message()}`])
    if (logStderr) for (const { event } of notes) lines.push([atUs, `${node} ${event}`])
  }
  const style = styleFor(process.stderr)
  for (const [atUs, text] of lines.sort(([a], [b]) => a - b))
    process.stderr.write(`${(atUs / 1e6).toFixed(6)} ${safe(text, style)}\n`)
}
