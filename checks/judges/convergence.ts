import { differences } from './differences.ts'
import { finding, judgementOf, listed } from './finding.ts'
import type { Finding } from './finding.ts'
import { hasAnswer } from '../history.ts'
import type { History, Operation } from '../history.ts'
import { identity } from './identity.ts'
import { actionOf, valuesOf } from '../history.ts'
import { withActions } from './input.ts'
import { asProperty } from './judge.ts'
import type { Judgement, JudgeOptions } from './judge.ts'
import { returnTime, seconds } from '../linearizability/evidence/sentences.ts'
import { counted, inWords, samePlain } from '../plain.ts'
import type { HistoryProperty } from '../property.ts'
import type { FollowUp } from '../follow-up.ts'

/** A read that returns the full contents of a replica. Every other action counts as an update. */
export interface ConvergenceInput {
  readonly action: 'read'
  /** The replica that was read. Default: the process. */
  readonly replica?: unknown
}

export interface ConvergenceOptions extends JudgeOptions {
  /**
   * The time by which the replicas must have converged, for a workload with its own final reads. Without it, the property
   * reads the replicas itself, and `judgeConvergence` uses the return of the last update.
   */
  readonly calmAtMs?: number
  /** Requires each final read to be a collection that contains every acknowledged `add`. */
  readonly keepsAdded?: boolean
  /** The servers that the property reads. Default: all that have not failed permanently. */
  readonly replicas?: readonly string[]
}

const NAME = 'convergence'

/**
 * Checks that the final reads of all replicas are equal. If a replica was read only before `calmAtMs`, the verdict is
 * `unknown`, unless other replicas differ.
 */
export function judgeConvergence(history: History<any, any>, options: ConvergenceOptions = {}): Judgement {
  const { name = NAME, keepsAdded = false } = options
  const reads = withActions<ConvergenceInput>(history, 'read')
  const calmAtMs = options.calmAtMs ?? lastUpdateMs(history)
  const replicas = new Map(reads.map((read) => [identity(replicaOf(read)), replicaOf(read)]))
  const last = new Map<unknown, Operation<ConvergenceInput>>()
  for (const read of reads) {
    if (!hasAnswer(read) || read.invokedAtMs < calmAtMs) continue
    const replica = identity(replicaOf(read))
    const before = last.get(replica)
    if (before === undefined || before.invokedAtMs <= read.invokedAtMs) last.set(replica, read)
  }
  const [first, ...others] = last.values()
  const apart = others.filter(({ output }) => !samePlain(output, first!.output))
  const added = keepsAdded ? certainlyAdded(history) : []
  const findings = [diverged(first, apart, last.size), incomplete([...last.values()], added)]
  const figures = [
    { name: 'replicas', value: replicas.size },
    { name: 'read in the calm', value: last.size },
    { name: 'apart', value: apart.length },
  ]
  const judgement = judgementOf(name, history.length, findings, figures)
  const unread = [...replicas].filter(([replica]) => !last.has(replica)).map(([, replica]) => inWords(replica))
  if (judgement.verdict !== 'ok' || unread.length === 0) return judgement
  const reason = `${name}: no read of ${unread.join(', ')} succeeded after ${seconds(calmAtMs)}, when the replicas should have converged`
  return { verdict: 'unknown', steps: history.length, reason, figures }
}

/** Creates a property that heals the network after the run, and reads every replica until all are equal. */
export function convergence(options: ConvergenceOptions = {}): HistoryProperty {
  const property = asProperty(NAME, judgeConvergence, options, false, ['read'])
  if (options.calmAtMs !== undefined) return property
  const followUp: FollowUp = {
    action: 'read',
    kind: 'snapshot',
    isAlwaysNeeded: true,
    servers: options.replicas,
    isPremature: () => true,
    check: (workload, rounds) => {
      const updates = workload.filter((operation) => actionOf(operation) !== 'read')
      return judgeConvergence([...updates, ...rounds.at(-1)!], options)
    },
  }
  return { ...property, followUp }
}

function replicaOf({ input, process }: Operation<ConvergenceInput>): unknown {
  return input.replica ?? process
}

function lastUpdateMs(history: History): number {
  return history
    .filter((operation) => actionOf(operation) !== 'read' && operation.outcome !== 'fail')
    .reduce(
      (last, { invokedAtMs, returnedAtMs }) => Math.max(last, returnedAtMs === Infinity ? invokedAtMs : returnedAtMs),
      0,
    )
}

function certainlyAdded(history: History): readonly Operation<{ readonly value: unknown }>[] {
  return history.filter((operation) => actionOf(operation) === 'add' && operation.outcome === 'ok') as Operation<{
    readonly value: unknown
  }>[]
}

function diverged(
  first: Operation<ConvergenceInput> | undefined,
  apart: readonly Operation<ConvergenceInput>[],
  count: number,
): Finding | undefined {
  const [other] = apart
  if (first === undefined || other === undefined) return undefined
  return finding([first, other], (name) => {
    const [left, right] = first.invokedAtMs <= other.invokedAtMs ? [first, other] : [other, first]
    const description = differences(left.output, right.output, [name(left), name(right)])
    return {
      shape: 'replicas differ',
      summary: `${apart.length} of ${counted(count, 'replica')} still ${apart.length === 1 ? 'differs' : 'differ'} from ${inWords(replicaOf(first))}`,
      because: [left, right]
        .map((read) => `${name(read)} is the last read of ${inWords(replicaOf(read))}, at ${returnTime(read)}`)
        .concat(`However ${description.join(', ')}: a contradiction`),
    }
  })
}

function incomplete(
  reads: readonly Operation<ConvergenceInput>[],
  added: readonly Operation<{ readonly value: unknown }>[],
): Finding | undefined {
  for (const read of reads) {
    const present = new Set((valuesOf(read.output) ?? []).map(identity))
    const missing = added.filter(({ input }) => !present.has(identity(input.value)))
    const [add] = missing
    if (add === undefined) continue
    return finding([add, read], (name) => ({
      shape: 'lost value',
      summary: `${counted(missing.length, 'value')} missing from a final read: ${listed(missing.map(({ input }) => input.value))}`,
      because: [
        `${name(add)} added ${inWords(add.input.value)}, and returned at ${returnTime(add)}`,
        `However ${name(read)}, the last read of ${inWords(replicaOf(read))}, does not have it: a contradiction`,
      ],
    }))
  }
  return undefined
}
