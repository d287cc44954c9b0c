import { type Fingerprint, Hasher } from '../fingerprints/fingerprint.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import type { Renaming } from '../fingerprints/symmetry.ts'
import { afterCrash, canonicalHistory, EMPTY_HISTORY, type SmallHistory } from '../state/history.ts'
import type { PartKeys } from './part-keys.ts'

export interface HistoryPart {
  readonly id: number
  readonly history: SmallHistory
  /** Equal for histories with the same operations in the same precedence order. */
  readonly canonical: Fingerprint
  /** A handle of `PartKeys`. */
  readonly key: number
}

/** Interns client histories. */
export class Histories {
  private readonly parts = new PairMap<HistoryPart>()
  /** By id. The empty history is first. */
  readonly all: readonly HistoryPart[] = this.parts.values
  private readonly crashes = new PairMap<HistoryPart>()
  private readonly exact = new Hasher({ unordered: false })
  private readonly hashers: readonly Hasher[]
  private readonly keys: PartKeys

  constructor(keys: PartKeys, renamings: readonly Renaming[]) {
    this.keys = keys
    this.hashers = renamings.map(({ reading }) => new Hasher(reading))
    this.intern(EMPTY_HISTORY)
  }

  intern(history: SmallHistory): HistoryPart {
    const { a, b } = this.exact.of(history)
    const known = this.parts.get(a, b)
    if (known !== undefined) return known
    const canonical = canonicalHistory(history)
    const key = this.keys.add(this.hashers.map((hasher) => hasher.of(canonical)))
    return this.parts.add(a, b, { id: this.parts.size, history, canonical: this.exact.of(canonical), key })
  }

  afterCrash({ id, history }: HistoryPart, node: number): HistoryPart {
    return this.crashes.get(id, node) ?? this.crashes.add(id, node, this.intern(afterCrash(history, node)))
  }
}
