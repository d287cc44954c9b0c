import { asRegister, asWholeTexts } from './calls/as-register.ts'
import { callsOf } from './calls/calls-of.ts'
import { minimalCore, withoutNeedless } from './search/core.ts'
import type { Entry } from './calls/entry.ts'
import { violationOf } from './evidence/evidence.ts'
import type { Model } from '../model.ts'
import type { Budget } from './search/moves.ts'
import { Operations } from './calls/operations.ts'
import { refuters } from './refuters/index.ts'
import { impossibleSumsNear } from './refuters/sums-near.ts'
import { Search } from './search/search.ts'
import type { SearchResult } from './search/search.ts'
import type { Specialist, SpecialistVerdict } from './specialist.ts'
import { uniqueWriteGroups } from './specialists/groups/register-groups.ts'
import { specialists } from './specialists/index.ts'
import type { Order, Verdict, Violation } from '../verdict.ts'

/** The budget for minimizing a violation: a constant, plus a multiple of the steps that the verdict took. */
const EVIDENCE_STEPS = 50_000
const EVIDENCE_FACTOR = 10
/** A model with expensive steps gets fewer than `EVIDENCE_STEPS`: as many as this much work pays for. */
const EVIDENCE_WORK = 1_000_000
/** What is tried if the first turn of the search is inconclusive. */
const SECOND_CHECKERS = [...refuters, uniqueWriteGroups]

/**
 * The check of one key. It tries the type-specific checkers, then a search that takes turns with other keys. If the
 * first turn is inconclusive, it tries the refuters before continuing.
 */
export class KeyCheck<Input = unknown, Output = unknown> {
  private readonly key: string | undefined
  private readonly entries: readonly Entry<Input, Output>[]
  private readonly model: Model<any, Input, Output>
  /** An equivalent model that may be easier to check. */
  private readonly simpler: Model<any, Input, Output>
  private special: SpecialistVerdict<Input, Output> | undefined
  private operations: Operations<Input, Output> | undefined
  private search: Search<Input, Output> | undefined
  private found: SearchResult<Input, Output> | undefined
  private steps = 0
  private isExamined = false

  constructor(key: string | undefined, entries: readonly Entry<Input, Output>[], model: Model<any, Input, Output>) {
    this.key = key
    this.entries = entries
    this.model = model
    this.simpler = asWholeTexts(model, entries)
  }

  get verdict(): Verdict['verdict'] {
    return this.special?.verdict ?? this.found?.verdict ?? 'unknown'
  }

  /** Continues an undecided check for up to `sliceSteps`. */
  proceed(budget: Budget, sliceSteps: number): void {
    const before = budget.stepsLeft
    if (!this.search) this.special = firstAnswer(specialists, this.entries, this.simpler)
    else if (!this.isExamined) {
      this.isExamined = true
      this.special = firstAnswer(SECOND_CHECKERS, this.entries, this.simpler)
    }
    if (this.special) {
      budget.stepsLeft = Math.max(0, before - this.special.steps)
    } else {
      this.search ??= new Search(this.laidOut(), 'race')
      const slice = { stepsLeft: Math.min(sliceSteps, before) }
      budget.stepsLeft -= slice.stepsLeft
      this.found = this.search.run(slice)
      budget.stepsLeft += slice.stepsLeft
      if (this.isExamined && this.verdict === 'unknown') this.examineFrontier(this.search, budget, sliceSteps)
    }
    this.steps += before - budget.stepsLeft
    // Release the search's memory. The result retains whatever it still needs.
    if (this.verdict !== 'unknown') this.search = undefined
  }

  /** Undefined unless an order was found. */
  order(): Order | undefined {
    const order = this.special?.verdict === 'ok' ? this.special.order() : this.found?.order?.()
    return order && { key: this.key, order: order.map(({ operation }) => operation.id) }
  }

  /** Undefined unless the verdict is `violated`. */
  violation(name: string, budgetSteps: number): Violation | undefined {
    if (this.verdict !== 'violated') return undefined
    const property = this.key === undefined ? name : `${name}(${this.key})`
    if (this.special?.verdict === 'violated' && this.special.evidence) return { property, ...this.special.evidence() }
    const budget = { stepsLeft: Math.min(budgetSteps, this.baseEvidenceSteps() + EVIDENCE_FACTOR * this.steps) }
    const core = this.core(budget)
    const calls = this.simpler === this.model ? this.laidOut().calls : callsOf(this.model)
    return { property, ...violationOf(core, this.entries, calls, this.found?.blocked) }
  }

  /** The progress of the search, for an `unknown` verdict. */
  reached() {
    return { key: this.key, ordered: this.found?.ordered ?? 0, of: this.found?.of ?? this.entries.length }
  }

  private baseEvidenceSteps(): number {
    const workPerStep = (this.operations?.calls.modelWork ?? 0) / Math.max(1, this.steps)
    return Math.min(EVIDENCE_STEPS, Math.ceil(EVIDENCE_WORK / workPerStep))
  }

  /** A search would have to exhaust everything before the place where it is stuck, which a refuter can skip. */
  private examineFrontier(search: Search<Input, Output>, budget: Budget, sliceSteps: number): void {
    const slice = { stepsLeft: Math.min(sliceSteps, budget.stepsLeft) }
    budget.stepsLeft -= slice.stepsLeft
    this.special = impossibleSumsNear(search.frontierRank, this.entries, this.simpler, slice)
    budget.stepsLeft += slice.stepsLeft
  }

  /** A type-specific checker's core is already minimal, but the results of its writes may still be dropped. */
  private core(budget: Budget): readonly Entry<Input, Output>[] {
    if (this.special?.verdict !== 'violated') {
      const core = minimalCore(this.laidOut(), this.found!.blocked, budget, this.steps)
      const simpler = asRegister(this.model, core)
      return simpler === this.model ? core : withoutNeedless(new Operations(core, callsOf(simpler)), budget, this.steps)
    }
    const core = this.special.core()
    return this.simpler.register ? withoutNeedless(new Operations(core, this.laidOut().calls), budget) : core
  }

  private laidOut(): Operations<Input, Output> {
    return (this.operations ??= new Operations(this.entries, callsOf(this.simpler)))
  }
}

function firstAnswer<Input, Output>(
  judges: readonly Specialist[],
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
): SpecialistVerdict<Input, Output> | undefined {
  for (const checker of judges) {
    const verdict = checker(entries, model)
    if (verdict) return verdict
  }
  return undefined
}
