import { actionOf, type History } from '../../../checks/history.ts'
import type { HistoryProperty } from '../../../checks/property.ts'
import { counted } from '../../../checks/plain.ts'
import { type Finding, finding, judgementOf, listed } from '../../../checks/judges/finding.ts'
import { judgeConvergence } from '../../../checks/judges/convergence.ts'
import { judgeSetFull } from '../../../checks/judges/sets/set-full.ts'
import type { SetFullInput } from '../../../checks/judges/sets/elements.ts'
import type { Dialogue } from '../../../nodes/maelstrom/client.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { topologyNamed } from '../topologies.ts'
import { ANY, arrayOf } from '../../../nodes/maelstrom/schema.ts'
import { type Metrics, sorted, type Workload } from './workload.ts'
import { isFinal } from './final-reads.ts'

/** The message and field names, which differ between `broadcast` and `g-set`. */
interface FieldNames {
  readonly add: string
  readonly value: string
  readonly values: string
}

function dialogueIn({ add, value, values }: FieldNames): Dialogue<SetFullInput, null> {
  return {
    memory: () => null,
    request: (input) => (input.action === 'read' ? { type: 'read' } : { type: add, [value]: input.value as PlainData }),
    responses: { [add]: {}, read: { [values]: arrayOf(ANY) } },
    answer: ({ action }, body) => ({ output: action === 'read' ? sorted((body[values] ?? []) as PlainData[]) : null }),
    isRead: ({ action }) => action === 'read',
  }
}

const NAME = 'nothing is lost'

/** One lost value fails all three checks. Only the first is reported, so that the fingerprint survives shrinking. */
function nothingIsLost(allowsRepeats: boolean): HistoryProperty {
  return {
    kind: 'history',
    name: NAME,
    clientVisible: true,
    check: (recorded) => {
      const history = allowsRepeats ? withoutRepeats(recorded) : recorded
      const finalReads = history.filter((operation) => isFinal(operation) && operation.outcome === 'ok')
      // Without a final read, a missing value may be late rather than lost.
      if (finalReads.length === 0)
        return { verdict: 'unknown', steps: 0, reason: 'the run ended before a final read succeeded' }
      const lost = missingFrom(finalReads, history)
      if (lost !== undefined) return judgementOf(NAME, history.length, [lost], [])
      const verdict = judgeSetFull(history, { name: NAME })
      if (verdict.verdict !== 'ok') return verdict
      return judgeConvergence(finalReads, { name: 'all nodes have everything in the end' })
    },
  }
}

function missingFrom(finalReads: History, history: History): Finding | undefined {
  const adds = history.filter((one) => actionOf(one) === 'add' && one.outcome === 'ok') as History<{ value: number }>
  for (const read of finalReads as History<{ replica: string }, readonly unknown[]>) {
    const present = new Set(read.output)
    const missing = adds.filter(({ input }) => !present.has(input.value))
    const values = missing.map(({ input }) => input.value)
    if (missing.length === 0) continue
    return finding([missing[0]!, read], () => ({
      shape: 'lost value',
      summary: `the final read of ${read.input.replica} is missing ${counted(values.length, 'acknowledged value')}: ${listed(values)}`,
      because: [`T1 added ${values[0]}`, 'However T2 does not contain it, although the nodes had time to recover'],
    }))
  }
  return undefined
}

function withoutRepeats(history: History): History {
  return history.map((one) => (Array.isArray(one.output) ? { ...one, output: [...new Set(one.output)] } : one))
}

function stableLatencies(history: History): Metrics {
  const { figures } = judgeSetFull(history)
  const names = { median: 'median', p95: '95 %', p99: '99 %', max: 'longest' }
  return Object.fromEntries(
    Object.entries(names).flatMap(([quantile, label]) =>
      figures
        .filter(({ name }) => name === `stable latency, ${label}`)
        .map(({ value }) => [`stable-latency-${quantile}-ms`, Math.floor(value)]),
    ),
  )
}

const common: Pick<Workload, 'operation' | 'last' | 'properties' | 'metrics'> = {
  operation: (random, { number }) => (random.chance(0.5) ? { action: 'add', value: number } : { action: 'read' }),
  last: (replica) => ({ action: 'read', replica, final: true }),
  metrics: stableLatencies,
  // Maelstrom's own test accepts a read that lists a value twice.
  properties: ({ rate }) => [nothingIsLost(rate !== undefined)],
}

export const broadcast: Workload = {
  about: 'Nodes broadcast every message to all other nodes',
  defaults: { nodes: 5, operations: 100 },
  dialogue: dialogueIn({ add: 'broadcast', value: 'message', values: 'messages' }),
  setUp: (nodes, { topology }) => [{ type: 'topology', topology: topologyNamed(topology)(nodes) }],
  ...common,
}

export const gSet: Workload = {
  about: 'An eventually consistent grow-only set',
  defaults: { nodes: 5, operations: 100 },
  dialogue: dialogueIn({ add: 'add', value: 'element', values: 'value' }),
  ...common,
}
