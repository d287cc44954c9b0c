import { valuesOf } from '../../history.ts'
import { withActions } from '../input.ts'
import { judgementOf } from '../finding.ts'
import type { History } from '../../history.ts'
import { follow, isLost, isStable, isStale } from './elements.ts'
import type { Element, SetFullInput } from './elements.ts'
import { asProperty } from '../judge.ts'
import type { Figure, Judgement, JudgeOptions } from '../judge.ts'
import { entriesOf } from '../../linearizability/calls/entry.ts'
import type { Entry } from '../../linearizability/calls/entry.ts'
import type { HistoryProperty } from '../../property.ts'
import { doubled, lost, misread, stale, neverAdded } from './set-full-words.ts'
import type { FollowUp } from '../../follow-up.ts'
import { inWords } from '../../plain.ts'
import type { Verdict } from '../../verdict.ts'

export interface SetFullOptions extends JudgeOptions {
  /** Requires each read to contain every value known to be in the set when the read began. */
  readonly fresh?: boolean
}

const NAME = 'set-full'

/**
 * Checks that a grow-only set of unique values loses nothing. A value known to be in the set is lost if the final reads
 * omit it. It is stale if only earlier reads omit it, which is a violation only with `fresh`. The terms are those of
 * Jepsen's `set-full` checker. Reading a value that was never added, or not yet added, is also a violation.
 *
 * @returns The verdict, counts of added, stable, stale, lost and unread values, and how long values stayed stale. The
 * verdict is `unknown` if values were added but no read succeeded.
 */
export function judgeSetFull(history: History<any, any>, options: SetFullOptions = {}): Judgement {
  const { name = NAME, fresh = false } = options
  const concerned = withActions<SetFullInput>(history, 'add', 'read')
  const entries = entriesOf(concerned)
  const reads = entries.filter(({ input, output }) => input.action === 'read' && output !== undefined)
  const isReadable = ({ output }: Entry): boolean => valuesOf(output) !== undefined
  const { elements, twice, steps } = follow(entries, reads.filter(isReadable))
  const all = [...elements.values()]
  const added = all.filter(({ add }) => add !== undefined)
  const lostOnes = added.filter(isLost)
  const staleOnes = added.filter(isStale)
  const strange = all.filter(({ add, known }) => add === undefined || (known?.returned ?? Infinity) < add.invoked)
  const findings = [
    misread(reads.filter((read) => !isReadable(read))),
    neverAdded(strange, concerned),
    doubled(twice),
    lost(lostOnes),
    fresh ? stale(staleOnes) : undefined,
  ]
  const figures: Figure[] = [
    { name: 'attempted', value: added.length },
    { name: 'acknowledged', value: added.filter(({ add }) => add!.returned !== Infinity).length },
    { name: 'stable', value: added.filter(isStable).length },
    { name: 'stale', value: staleOnes.length },
    { name: 'lost', value: lostOnes.length },
    { name: 'never read', value: added.filter((element) => !isStable(element) && !isLost(element)).length },
    { name: 'doubled', value: twice.size },
    ...latencies(added.filter(isStable)),
  ]
  const judgement = judgementOf(name, steps, findings, figures)
  if (judgement.verdict !== 'ok' || reads.length > 0 || added.length === 0) return judgement
  return { verdict: 'unknown', steps, reason: `${name}: values were added, but no read of the set succeeded`, figures }
}

/** Creates a property that checks that a set never loses a value. */
export function setFull(options: SetFullOptions = {}): HistoryProperty {
  const property = asProperty(NAME, judgeSetFull, options, false, ['read'])
  // With `fresh`, a read that omits a value is wrong however soon the value appears.
  if (options.fresh === true) return property
  const followUp: FollowUp = {
    action: 'read',
    kind: 'snapshot',
    isPremature: ({ shape }) => shape === 'lost value',
    check: (workload, rounds) => judgeFinalReads(workload, rounds.at(-1)!, options),
  }
  return { ...property, followUp }
}

/** Each read takes its turn as the last, so that one complete replica cannot hide the loss of another. */
function judgeFinalReads(workload: History<any>, reads: History<any>, options: SetFullOptions): Verdict {
  const answered = reads.filter(({ outcome }) => outcome === 'ok')
  if (answered.length === 0) return judgeSetFull(workload, options)
  const verdicts = answered.map((read) => judgeSetFull([...workload, read], options))
  const problem = verdicts.find(({ verdict }) => verdict !== 'ok')
  if (problem !== undefined) return problem

  const heardReplicas = new Set(answered.map(({ input }) => inWords(input.replica)))
  const silent = reads.find(({ outcome, input }) => outcome === 'info' && !heardReplicas.has(inWords(input.replica)))
  if (silent === undefined) return verdicts[0]!
  const reason = `${options.name ?? NAME}: ${inWords(silent.input.replica)} did not answer its final read`
  return { verdict: 'unknown', steps: 0, reason }
}

/** Percentiles of how long after its confirmation each value was last missing from a read (0 if never). */
function latencies(stable: readonly Element[]): Figure[] {
  if (stable.length === 0) return []
  const sorted = stable
    .map((element) =>
      isStale(element) ? element.lastAbsent!.operation.invokedAtMs - element.known!.operation.returnedAtMs : 0,
    )
    .sort((left, right) => left - right)
  const at = (percent: number): number =>
    sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))]!
  return [
    { name: 'stable latency, median', value: at(50), unit: 'ms' },
    { name: 'stable latency, 95 %', value: at(95), unit: 'ms' },
    { name: 'stable latency, 99 %', value: at(99), unit: 'ms' },
    { name: 'stable latency, longest', value: sorted.at(-1)!, unit: 'ms' },
  ]
}
