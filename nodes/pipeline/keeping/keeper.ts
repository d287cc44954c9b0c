import type { Millis } from '../../../sim/machine/machine.ts'
import { tabulate } from '../../../sim/machine/lists.ts'
import { type Batch, encodeParcel, type End } from '../batches/parcel.ts'
import { come, hasCome, isWhole, newProgress, type Progress } from '../batches/progress.ts'
import { isPassing, type Step } from '../declaration/plan.ts'
import { keep, type Kept, newKept } from '../stages/kept.ts'

/** The state of one instance of a stateful stage. */
export interface Keeper {
  readonly step: string
  /** The epoch of all its sessions, or 0 before the first. */
  epoch: number
  readonly sessions: Map<string, KeptSession>
  /** Tombstones of ended sessions, whose late batches are dropped. */
  readonly ended: Map<string, Ending>
  readonly maxEnded: number
}

export interface KeptSession {
  readonly session: string
  readonly epoch: number
  /** The received batches, by input stage and lane. */
  readonly progress: Map<string, Progress>
  readonly kept: Kept
  /** The file count of each run spilled to disk, by input stage. */
  readonly runs: Map<string, number[]>
  heardAtMs: Millis
  /** Totals since this process started. */
  received?: { rows: number; bytes: number }
}

export interface Ending {
  readonly reason: string
  /** Whether other nodes may still need to be notified. */
  readonly isNews: boolean
}

export function newKeeper(step: string, maxEnded: number): Keeper {
  return { step, epoch: 0, sessions: new Map(), ended: new Map(), maxEnded }
}

/** Enters an epoch, discarding all sessions. */
export function enter(keeper: Keeper, epoch: number): void {
  keeper.epoch = epoch
  keeper.sessions.clear()
  keeper.ended.clear()
}

/** Returns a session's state, creating it if needed. */
export function sessionOf({ sessions, epoch }: Keeper, session: string, now: Millis): KeptSession {
  let known = sessions.get(session)
  if (known === undefined) {
    known = { session, epoch, progress: new Map(), kept: newKept(), runs: new Map(), heardAtMs: now }
    sessions.set(session, known)
  }
  return known
}

function progressOf({ progress }: KeptSession, { from, lane }: Batch | End): Progress {
  const name = `${from} ${lane}`
  let known = progress.get(name)
  if (known === undefined) progress.set(name, (known = newProgress()))
  return known
}

export function isKnown(session: KeptSession, parcel: Batch | End): boolean {
  const progress = progressOf(session, parcel)
  return parcel.kind === 'end' ? progress.batches !== null : hasCome(progress, parcel.sequence)
}

/** Applies a batch or an end marker to a session's state. */
export function count(step: Step, session: KeptSession, parcel: Batch | End): void {
  const progress = progressOf(session, parcel)
  if (parcel.kind === 'end') progress.batches = parcel.batches
  else {
    const isEarly = isPassing(step, parcel.from)
    keep(step, session.kept, parcel.from, isEarly ? [{ parcel: encodeParcel(parcel) } satisfies Early] : parcel.rows)
    come(progress, parcel.sequence)
  }
}

/** A batch that arrived before its join table was complete. */
export interface Early {
  readonly parcel: Uint8Array
}

/** Records that an input's in-memory rows were spilled to a run of `files` files. */
export function countRun({ kept, runs }: KeptSession, from: string, files: number): void {
  if (!kept.lists.delete(from)) kept.merged.clear()
  runs.set(from, [...(runs.get(from) ?? []), files])
}

/** Whether every lane of every input is complete. */
export function isComplete(session: KeptSession, { inputs }: Step): boolean {
  return [...inputs].every(([from, lanes]) => lanesOf(session, from, lanes).every(isWhole))
}

/** Returns the progress of each lane of an input. */
export function lanesOf({ progress }: KeptSession, from: string, lanes: number): readonly Progress[] {
  return tabulate(lanes, (lane) => progress.get(`${from} ${lane}`) ?? newProgress())
}
