import { hasAnswer, type Operation } from '../../checks/history.ts'
import { describeRefusal, isTransient } from '../../sim/delivery/refusals.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { counted } from '../../checks/plain.ts'

export const OBSERVATION_KINDS = [
  'succeeded',
  'unsuccessful',
  'rejected',
  'started',
  'not started',
  'client error',
  'error without faults',
  'exit',
  'crash loop',
  'unchecked',
  'undecided',
  'refused on sockets',
  'lost on sockets',
  'gap',
  'missing note',
  'notice',
  'doubt',
  'ended at known',
] as const

export type ObservationKind = (typeof OBSERVATION_KINDS)[number]

/** Something that runs did which violates no property, but bears on whether the sweep tested anything. */
export interface Observation {
  readonly kind: ObservationKind
  /** What it is grouped by: a type of operation, an error message without its numbers, a node or a property. */
  readonly key: string
  /** The details of the first occurrence, and its seed. */
  readonly example: string
  readonly seed: number
  count: number
  runs: number
}

export interface Observed {
  readonly observations: readonly Observation[]
}

/** Per kind, so that messages with random contents cannot fill the memory. */
export const MAX_KEYS = 100
const MAX_TEXT_LENGTH = 300
const TYPE_FIELDS = ['action', 'type', 'op', 'f', 'kind', 'method', 'command', 'operation', 'cmd']

/** Adds up observations in seed order. The result does not depend on how the runs were split between workers. */
export class ObservationTally {
  private readonly kinds = new Map<ObservationKind, Map<string, Observation>>()

  add(observation: Observation): void {
    const { kind, key, count, runs } = observation
    let byKey = this.kinds.get(kind)
    if (byKey === undefined) this.kinds.set(kind, (byKey = new Map()))
    const known = byKey.get(key)
    if (known === undefined) {
      byKey.set(key, { ...observation })
      if (byKey.size > MAX_KEYS) byKey.delete([...byKey.values()].sort(shortestFirst).at(-1)!.key)
    } else {
      known.count += count
      known.runs += runs
    }
  }

  all(): Observation[] {
    return OBSERVATION_KINDS.flatMap((kind) =>
      Array.from(this.kinds.get(kind)?.values() ?? [], (one) => ({ ...one })).sort(shortestFirst),
    )
  }
}

/** The most frequent first. */
export function ofKind({ observations }: Observed, kind: ObservationKind): readonly Observation[] {
  return observations.filter((one) => one.kind === kind).sort((a, b) => b.count - a.count)
}

export function seedOf({ seed }: Pick<Observation, 'seed'>): string {
  return `(seed 0x${seed.toString(16)})`
}

export function exitDetails(exit: Observation): string {
  return `${counted(exit.runs, 'run')}: ${exit.example} ${seedOf(exit)}.`
}

export function describeError(error: Observation): string {
  return `${counted(error.count, 'operation')} ended with "${error.example}" ${seedOf(error)}.`
}

function shortestFirst(a: Observation, b: Observation): number {
  return a.key.length - b.key.length || (a.key < b.key ? -1 : 1)
}

type Observe = (kind: ObservationKind, key: string | undefined, example?: string) => void

export function observationsOf(result: RunResult, plan: RunPlan, seed: number): readonly Observation[] {
  const tally = new ObservationTally()
  const observe: Observe = (kind, key, example = '') => {
    if (key !== undefined)
      tally.add({
        kind,
        key: shortened(key),
        example: kind === 'doubt' ? example : shortened(example),
        seed,
        count: 1,
        runs: 1,
      })
  }
  // Without faults, a program's failed operation suggests a mistake. For state machines, timeouts are normal.
  const expectsNoErrors = (result.programStarts ?? 0) > 0 && Object.keys(result.faults).length === 0
  for (const operation of result.history) if (operation.id >= 0) observeOperation(operation, expectsNoErrors, observe)
  observeProgress(result, plan, observe)
  for (const { node, reason, output, isCrashLoop } of result.programExits ?? []) {
    const printed = output.length === 0 ? 'no output' : `last output: ${output.join(' | ')}`
    observe(isCrashLoop ? 'crash loop' : 'exit', node, `${reason}, ${printed}`)
  }
  for (const refusal of result.refusals ?? []) {
    const kind = isTransient(refusal) ? 'lost on sockets' : 'refused on sockets'
    observe(kind, `${refusal.rule} ${refusal.type}`, describeRefusal(refusal))
  }
  for (const name of result.unchecked ?? []) observe('unchecked', name)
  for (const gap of result.gaps ?? []) observe('gap', gap)
  for (const note of result.missingNotes ?? []) observe('missing note', note)
  for (const notice of result.notices ?? []) observe('notice', notice)
  for (const { problem, remedy } of result.doubts ?? []) observe('doubt', problem, remedy)
  if (result.endedAtKnown === true) observe('ended at known', '')
  if (result.verdict === 'unknown') observe('undecided', '')
  return tally.all().map((one) => Object.assign(one, { runs: 1 }))
}

function observeOperation(operation: Operation, expectsNoErrors: boolean, observe: Observe): void {
  const { input, outcome, reason } = operation
  if (hasAnswer(operation)) {
    observe('succeeded', typeOf(input))
    return
  }
  const error = String(reason ?? (outcome === 'fail' ? 'failed' : 'no response by the end of the run'))
  const key = shortened(error).replace(/[\da-f]*\d[\da-f]*/g, '0')
  observe('unsuccessful', typeOf(input), error)
  if (outcome === 'fail') observe('rejected', typeOf(input))
  observe('client error', key, error)
  if (expectsNoErrors && outcome === 'info' && reason !== undefined) observe('error without faults', key, error)
}

/** A client may leave operations out of the history on purpose, so only those after its last one count as not started. */
function observeProgress({ history }: RunResult, { operations }: RunPlan, observe: Observe): void {
  const recorded = new Set(history.map(({ id }) => id))
  const lastOfClient = new Map<number, number>()
  for (const { id, client } of operations) if (recorded.has(id)) lastOfClient.set(client, id)
  for (const { id, client, input } of operations)
    observe(id > (lastOfClient.get(client) ?? Infinity) ? 'not started' : 'started', typeOf(input))
}

function typeOf(input: unknown): string | undefined {
  if (typeof input === 'string') return /^[a-z][a-z _-]+$/i.test(input) ? input : undefined
  if (Array.isArray(input)) return typeof input[0] === 'string' ? typeOf(input[0]) : undefined
  if (typeof input !== 'object' || input === null) return undefined
  for (const field of TYPE_FIELDS) {
    const value = (input as Readonly<Record<string, unknown>>)[field]
    if (typeof value === 'string') return value
  }
  return undefined
}

function shortened(text: string): string {
  return text.length <= MAX_TEXT_LENGTH ? text : `${text.slice(0, MAX_TEXT_LENGTH)}...`
}
