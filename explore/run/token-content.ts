/** What a replay token says about a run. `runner/tokens` writes and reads the text. */
import type { PassedFailure, RunPlan } from '../result.ts'

/** The contents of a replay token, apart from the scenario and seed. */
export interface TokenContent {
  readonly scenario: string
  readonly seed: number
  readonly plan: RunPlan
  /** The hash of the code that produced the run, as 7 hex digits. */
  readonly code: string
  /** The versions and schemas of the databases that it was made with. */
  readonly databases?: string | undefined
  /** The hash of the installed packages, as 7 hex digits. Older tokens and those of bundled scenarios have none. */
  readonly dependencies?: string | undefined
  /** The failures that the run has continued past. A token that is read has them in its plan. */
  readonly passed?: readonly Pick<PassedFailure, 'fingerprint'>[] | undefined
  readonly traceHash: string
  readonly checkpoints: Checkpoints
  /** The fingerprint of the failure. Undefined if the run passed. */
  readonly fingerprint?: string | undefined
  /** Whether every message was encoded and decoded. */
  readonly wire?: boolean | undefined
}

/** The low 16 bits of the rolling hash after each `every` events: they place a divergence within an interval. */
export interface Checkpoints {
  readonly every: number
  readonly hashes: readonly number[]
}

const MAX_CHECKPOINTS = 16
const HASHED_EVERY = 64

/** Doubles the checkpoint interval, starting from 64 events, until few enough checkpoints remain. */
export function thinCheckpoints(all: readonly number[]): Checkpoints {
  let step = 1
  while (all.length / step > MAX_CHECKPOINTS) step *= 2
  const hashes: number[] = []
  for (let index = step - 1; index < all.length; index += step) hashes.push(all[index]! & 0xffff)
  return { every: step * HASHED_EVERY, hashes }
}

/**
 * The range of events, counted from 1, in which a run diverged from the recording. `all` is its full checkpoint list.
 */
export function divergedWithin(
  recorded: Checkpoints,
  all: readonly number[],
  events: number,
): readonly [from: number, to: number] {
  const { every, hashes } = recorded
  const step = every / HASHED_EVERY
  const wrong = hashes.findIndex((hash, index) => hash !== ((all[(index + 1) * step - 1] ?? -1) & 0xffff))
  const kept = wrong < 0 ? hashes.length : wrong
  return [kept * every + 1, Math.max(kept * every + 1, Math.min(events, (kept + 1) * every))]
}
