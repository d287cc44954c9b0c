/**
 * Replication settings. All nodes of a ring must agree on them, or reads could miss acknowledged writes. They are
 * therefore gossiped and stored on every disk.
 */
export interface Quorums {
  /** N: the number of distinct members that store each key. */
  readonly replicas: number
  /** W: the number of copies needed to acknowledge a write. */
  readonly writeQuorum: number
  /** R: the number of replies needed for a read. */
  readonly readQuorum: number
  /**
   * How many of a write's copies must be on primary replicas. Fallbacks may hold the rest (a sloppy quorum). If it
   * equals W, the quorum is strict.
   */
  readonly ownWrites: number
}

export function quorumsOf({ replicas, writeQuorum, readQuorum, ownWrites }: Quorums): Quorums {
  return { replicas, writeQuorum, readQuorum, ownWrites }
}

/** Whether R + W > N, so that read and write quorums overlap. */
export function overlap({ replicas, writeQuorum, readQuorum }: Quorums): boolean {
  return readQuorum + writeQuorum > replicas
}

export function areSame(one: Quorums, other: Quorums): boolean {
  return (
    one.replicas === other.replicas &&
    one.writeQuorum === other.writeQuorum &&
    one.readQuorum === other.readQuorum &&
    one.ownWrites === other.ownWrites
  )
}

export function copiesInWords(replicas: number): string {
  return replicas === 1 ? 'one copy' : `${replicas} copies`
}

export function quorumsInWords({ replicas, writeQuorum, readQuorum, ownWrites }: Quorums): string {
  return `${copiesInWords(replicas)} of each key (W ${writeQuorum}, R ${readQuorum}, own writes ${ownWrites})`
}
