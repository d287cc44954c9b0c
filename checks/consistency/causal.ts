import { cycleFinding } from './circle-words.ts'
import { judgementOf } from '../judges/finding.ts'
import type { Finding } from '../judges/finding.ts'
import { asProperty } from '../judges/judge.ts'
import type { Judgement, JudgeOptions } from '../judges/judge.ts'
import type { History } from '../history.ts'
import type { Model } from '../model.ts'
import { asObserved } from '../observed.ts'
import { OrderGraph } from './order-graph.ts'
import type { HistoryProperty } from '../property.ts'
import { readsFrom } from './reads-from.ts'
import type { ReadsFrom } from './reads-from.ts'
import { Writes, addOverwrote, addReads, cycleSince } from './saturation.ts'
import { ambiguityIn, registerOf, strayFinding } from './source-words.ts'
import { stepsOf } from './steps.ts'
import type { Step, Steps } from './steps.ts'

/**
 * The strength of causal consistency. `causal`: no read returns a value overwritten in its causal past. `memory`: each
 * process can order its reads together with the writes in its causal past. `convergent`: all processes agree on the
 * order of writes.
 */
export type CausalLevel = 'causal' | 'memory' | 'convergent'

export interface CausalOptions extends JudgeOptions {
  /** Default: `causal`. */
  readonly level?: CausalLevel
}

const NAME = 'causal'

/**
 * Checks causal consistency of registers with unique written values. Causal order is the transitive closure of process
 * order and reads-from. The checker looks for the bad patterns in section 5 of A. Bouajjani, C. Enea, R. Guerraoui and
 * J. Hamza, "On verifying causal consistency", 2017.
 *
 * An operation with an unknown outcome counts if its value was read, and is ordered after the earlier operations of its
 * process.
 *
 * @param model A register model.
 * @returns `unknown` if there is no violation, but a read returned a value that several operations wrote.
 */
export function judgeCausal(given: History<any, any>, by: Model, options: CausalOptions = {}): Judgement {
  const { history, model } = asObserved(given, by)
  const { name = NAME, level = 'causal' } = options
  const steps = stepsOf(history, model)
  const reads = readsFrom(steps, registerOf(model, name), model.init())
  const figures = [{ name: 'operations', value: steps.steps.length }]
  const { circle, work } = findCycle(steps, reads, level)
  const judgement = judgementOf(name, work, [strayFinding(history, model, reads), circle], figures)
  return judgement.verdict === 'ok' && reads.ambiguous.length > 0
    ? { verdict: 'unknown', steps: work, reason: ambiguityIn(name, reads), figures }
    : judgement
}

/** Creates a property that checks causal consistency. */
export function causal(model: Model, options: CausalOptions = {}): HistoryProperty {
  return asProperty(NAME, (history, given) => judgeCausal(history, model, given), options, false)
}

interface Search {
  readonly circle: Finding | undefined
  readonly work: number
}

function findCycle(steps: Steps, reads: ReadsFrom, level: CausalLevel): Search {
  const graph = new OrderGraph(steps, reads.certain)
  addReads(graph, reads)
  const circle = cycleSince(graph, 0)
  if (circle !== undefined) return { circle: cycleFinding(circle, graph, reads), work: graph.work }
  const writes = new Writes(steps, reads)
  if (level === 'memory') return findCyclePerProcess(steps, reads, writes, graph)
  const since = graph.edges.length
  for (const reader of reads.certain) addOverwrote(graph, reader, writes, reads, level === 'convergent')
  const closed = graph.edges.length === since ? undefined : cycleSince(graph, since)
  return { circle: closed && cycleFinding(closed, graph, reads), work: graph.work }
}

/**
 * Checks each process separately, deriving write orders from its reads until a fixed point. A result for all its
 * operations also holds for every prefix of them.
 */
function findCyclePerProcess(steps: Steps, reads: ReadsFrom, writes: Writes, causes: OrderGraph): Search {
  let work = causes.work
  for (const chain of steps.chains) {
    const readers = chain.filter(({ isCertain, number }) => isCertain && reads.sources[number] !== undefined)
    const last = readers.at(-1)
    if (last === undefined) continue
    const past = reads.certain.filter((step) => step === last || causes.precedes(step, last))
    const graph = new OrderGraph(steps, past)
    addReads(graph, { ...reads, certain: past })
    graph.close()
    const circle = saturate(graph, readers, writes, reads)
    work += graph.work
    if (circle !== undefined) return { circle: cycleFinding(circle, graph, reads), work }
  }
  return { circle: undefined, work }
}

function saturate(graph: OrderGraph, readers: readonly Step[], writes: Writes, reads: ReadsFrom) {
  for (;;) {
    const since = graph.edges.length
    for (const reader of readers) addOverwrote(graph, reader, writes, reads, true)
    if (graph.edges.length === since) return undefined
    const circle = cycleSince(graph, since)
    if (circle !== undefined) return circle
  }
}
