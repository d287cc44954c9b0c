/** Tracks which batches of a lane have arrived, in any order. */
export interface Progress {
  /** All batches below this sequence number have arrived. */
  next: number
  /** The batches above `next` that have arrived. */
  readonly beyond: Set<number>
  /** The total number of batches, once the end marker has arrived. */
  batches: number | null
}

export function newProgress(): Progress {
  return { next: 0, beyond: new Set(), batches: null }
}

export function hasCome({ next, beyond }: Progress, sequence: number): boolean {
  return sequence < next || beyond.has(sequence)
}

export function come(progress: Progress, sequence: number): void {
  if (sequence !== progress.next) {
    progress.beyond.add(sequence)
    return
  }
  progress.next++
  while (progress.beyond.delete(progress.next)) progress.next++
}

/** Whether the end marker and all batches have arrived. */
export function isWhole({ next, batches }: Progress): boolean {
  return next === batches
}
