/** Finds the operations that leave something in the memory of a service, which a reset of the data does not undo. */
import type { ResetCost } from '../../results/operation-results.ts'
import { isProgram } from '../data/spec.ts'
import type { Preparation, SeenStep, TrialResult } from '../data/trial.ts'
import type { Reset, ResetCheck } from '../run/scheduler.ts'
import type { Planning, Worlds } from '../run/worlds.ts'
import type { Profile } from './profile.ts'
import { AFTER_RESPONSE_MS } from './reset-check.ts'

export type Memory = ProcessMemory & {
  /** The operations whose trials need a new world, because files cannot be reset. `kind` is about the others. */
  readonly fileWriters?: readonly string[]
}

type ProcessMemory =
  | { readonly kind: 'none' }
  /** A restart clears what the `dirty` operations leave. `affected` has, for each, the others that notice it. */
  | {
      readonly kind: 'some'
      readonly dirty: readonly string[]
      readonly affected: ReadonlyMap<string, readonly string[]>
    }
  /** Only a new world brings back the state after `setup`. */
  | { readonly kind: 'everywhere'; readonly cause: ResetCost }

/** Keeps a world of probes within the lifetime of a short login. */
const PROBED_PER_WORLD = 12

/** Why no trial at all can share its world. */
export function obstacleToReset(worlds: Worlds, profile: Profile): ResetCost | undefined {
  if (!worlds.start.canReset) return { kind: 'no reset' }
  const fileWrites = fileWritesOf(profile)
  if (fileWrites.size > 0 && fileWrites.size === profile.labels.length) return [...fileWrites.values()][0]
  // A reset brings back the row of a pending job, but not the moment at which its worker picks it up.
  return profile.observations.hasPendingWork ? { kind: 'pending work' } : undefined
}

/** By the label of each operation that writes a file. */
export function fileWritesOf(profile: Profile): ReadonlyMap<string, ResetCost> {
  const costs = new Map<string, ResetCost>()
  for (const label of profile.labels) {
    const write = ownFileWriteOf(profile, profile.single(label))
    const operation = profile.spec.operations[label]!.name
    if (write !== undefined) costs.set(label, { kind: 'files', operation, step: write.key })
  }
  return costs
}

export function resetCostsOf(memory: Memory, profile: Profile): readonly ResetCost[] {
  if (memory.kind === 'everywhere') return [memory.cause]
  const ofFiles = [...fileWritesOf(profile).values()]
  return memory.kind === 'some' ? [...ofFiles, { kind: 'memory', operations: memory.dirty }] : ofFiles
}

/** A file that an idle system writes too, such as a timer's, counts only if the call itself adds a write. */
function ownFileWriteOf({ spec, idle }: Profile, { steps, calls }: TrialResult): SeenStep | undefined {
  const endMs = calls[0]!.durationMs + AFTER_RESPONSE_MS
  const countDuringCall = (all: readonly SeenStep[], step: SeenStep): number =>
    all.filter(({ id, atMs }) => id === step.id && atMs <= endMs).length
  const isIdle = (step: SeenStep): boolean =>
    idle.steps.some(({ id }) => id === step.id) && countDuringCall(steps, step) <= countDuringCall(idle.steps, step)
  // The files of a store, such as RabbitMQ's log, are reset with its data.
  return steps.find((step) => step.kind === 'file' && isProgram(spec, step.from) && !isIdle(step))
}

function writesFiles({ fileWriters = [] }: Memory, operations: readonly string[]): boolean {
  return operations.some((label) => fileWriters.includes(label))
}

export function resetFor(memory: Memory, operations: readonly string[]): Reset {
  if (memory.kind === 'everywhere' || writesFiles(memory, operations)) return 'world'
  return memory.kind === 'some' && operations.some((label) => memory.dirty.includes(label)) ? 'restart' : 'data'
}

/** Whether two operations may affect each other through memory. `sharesData`: their steps conflict. */
export function sharesMemory(memory: Memory, a: string, b: string, sharesData: boolean): boolean {
  // Nothing shows who reads a file, and what its writer leaves in memory has not been probed.
  if (writesFiles(memory, [a, b])) return true
  if (memory.kind !== 'some') return memory.kind === 'everywhere'
  const reaches = (from: string, to: string): boolean =>
    memory.dirty.includes(from) &&
    (sharesData || memory.dirty.includes(to) || memory.affected.get(from)?.includes(to) === true)
  return reaches(a, b) || reaches(b, a)
}

/** Call this if some operation behaves differently after a reset of the data. */
export function* learnMemory(
  worlds: Worlds,
  labels: readonly string[],
  preparation: Preparation,
  check: ResetCheck,
): Planning<Memory> {
  const labelOf = ({ trial }: TrialResult): string => trial.operations[0]!
  const parts = [...Map.groupBy(labels.entries(), ([index]) => Math.floor(index / PROBED_PER_WORLD)).values()].map(
    (part) => part.map(([, label]) => label),
  )

  // Each operation runs after a restart, and then again without one. The first trial only uses up the new world.
  const runs = yield* worlds.run(
    parts.map((part) => ({
      ...preparation,
      trials: [part[0]!, ...part.flatMap((label) => [label, label])].map(check.trialOf),
      restartsBefore: part.map((_, index) => 1 + 2 * index),
    })),
  )
  const [afterRestart, again] = [1, 0].map((parity) =>
    runs.flatMap(({ results }) => results.filter((_, index) => index > 0 && index % 2 === parity)),
  )
  const changed = afterRestart!.find((result) => !check.passesAfterRestart(result))
  if (changed !== undefined || again!.length < labels.length) {
    const { operation, text: response } = (changed ?? runs[0]!.results.at(-1)!).calls[0]!
    return { kind: 'everywhere', cause: { kind: 'setup in memory', operation, response } }
  }

  const dirty = again!.filter((result) => !check.passes(result)).map(labelOf)
  const clean = labels.filter((label) => !dirty.includes(label))
  const allDirty: Memory = { kind: 'some', dirty: labels, affected: new Map() }
  // If no operation notices its own earlier call, some notice each other's, and it is not known which.
  if (dirty.length === 0 || clean.length === 0) return allDirty

  const sequences = [[...clean, ...clean], ...dirty.map((label) => [...clean, label, ...clean])]
  const probes = yield* worlds.run(
    sequences.map((sequence) => ({ ...preparation, trials: sequence.map(check.trialOf), recovers: true })),
  )
  const failures = probes.map(({ results }) => results.filter((result) => !check.passes(result)).map(labelOf))
  const isComplete = probes.every(({ results }, index) => results.length === sequences[index]!.length)
  const cleanOnesInterfere =
    failures[0]!.length > 0 || dirty.some((label, index) => failures[index + 1]!.includes(label))
  if (!isComplete || cleanOnesInterfere) return allDirty
  return { kind: 'some', dirty, affected: new Map(dirty.map((label, index) => [label, failures[index + 1]!])) }
}
