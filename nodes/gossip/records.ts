/**
 * The state that one member gossips about itself. Only the owner changes its record, and the newer version wins. This
 * is push-pull anti-entropy (Epidemic Algorithms for Replicated Database Maintenance, Demers et al., PODC 1987).
 */
export interface GossipRecord<Content> {
  readonly owner: string
  /** Increases each time the owner starts. */
  readonly generation: number
  /** Increases with each change, and restarts with each generation. */
  readonly version: number
  readonly content: Content
}

/** The latest known record of each owner. */
export type GossipRecords<Content> = Map<string, GossipRecord<Content>>

/** A summary of a node's records, from which a peer can tell what it is missing. */
export type GossipDigest = readonly (readonly [owner: string, generation: number, version: number])[]

export function digestRecords(records: ReadonlyMap<string, GossipRecord<unknown>>): GossipDigest {
  return [...records.values()].map(({ owner, generation, version }) => [owner, generation, version] as const)
}

/** Returns the records that are missing or outdated in a peer's digest. */
export function recordsMissing<Content>(
  records: ReadonlyMap<string, GossipRecord<Content>>,
  digest: GossipDigest,
): readonly GossipRecord<Content>[] {
  const known = new Map<string, { generation: number; version: number }>()
  for (const [owner, generation, version] of digest) known.set(owner, { generation, version })
  return [...records.values()].filter((record) => isNewer(record, known.get(record.owner)))
}

/** Merges received records and returns those that were newer. */
export function mergeRecords<Content>(
  records: GossipRecords<Content>,
  received: readonly GossipRecord<Content>[],
): readonly GossipRecord<Content>[] {
  const changed: GossipRecord<Content>[] = []
  for (const record of received) {
    if (!isNewer(record, records.get(record.owner))) continue
    records.set(record.owner, record)
    changed.push(record)
  }
  return changed
}

export function isNewer(
  one: { readonly generation: number; readonly version: number },
  other: { readonly generation: number; readonly version: number } | undefined,
): boolean {
  if (other === undefined) return true
  return one.generation > other.generation || (one.generation === other.generation && one.version > other.version)
}
