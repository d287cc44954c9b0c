import type { Bounds } from '../bounds.ts'
import { Hasher } from '../fingerprints/fingerprint.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import type { Renaming } from '../fingerprints/symmetry.ts'
import type { Spent } from '../state/state.ts'
import type { PartKeys } from './part-keys.ts'

export interface BudgetPart {
  readonly id: number
  readonly spent: Spent
  readonly allowsCrash: boolean
  /** A handle of `PartKeys`. */
  readonly key: number
  /** The cached results of `spend`. */
  readonly after: Partial<Record<keyof Spent, BudgetPart>>
}

/** Interns the counts of injected faults. */
export class Budgets {
  private readonly parts = new PairMap<BudgetPart>()
  /** By id. The unspent budget is first. */
  readonly all: readonly BudgetPart[] = this.parts.values
  private readonly hasher = new Hasher({ unordered: false })
  private readonly bounds: Bounds
  private readonly keys: PartKeys
  private readonly renamings: readonly Renaming[]

  constructor(bounds: Bounds, keys: PartKeys, renamings: readonly Renaming[]) {
    this.bounds = bounds
    this.keys = keys
    this.renamings = renamings
    this.intern({ drops: 0, duplicates: 0, kills: 0, powerLosses: 0 })
  }

  /** Unlimited faults are not counted, because the counter would make every state distinct. */
  spend(budget: BudgetPart, fault: keyof Spent): BudgetPart {
    if (!Number.isFinite(this.bounds[fault])) return budget
    return (budget.after[fault] ??= this.intern({ ...budget.spent, [fault]: budget.spent[fault] + 1 }))
  }

  private intern(spent: Spent): BudgetPart {
    const print = this.hasher.of(spent)
    const known = this.parts.get(print.a, print.b)
    if (known !== undefined) return known
    const allowsCrash = spent.kills < this.bounds.kills || spent.powerLosses < this.bounds.powerLosses
    const key = this.keys.add(this.renamings.map(() => print))
    return this.parts.add(print.a, print.b, { id: this.parts.size, spent, allowsCrash, key, after: {} })
  }
}
