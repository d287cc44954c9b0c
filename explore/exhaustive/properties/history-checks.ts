import type { HistoryProperty } from '../../../checks/property.ts'
import type { Verdict, Violation } from '../../../checks/verdict.ts'
import { isBreakable } from '../../deviations/breakable.ts'
import { verdictFrom } from '../../run/asked.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import type { HistoryPart } from '../parts/histories.ts'
import type { Row } from '../parts/parts.ts'
import type { SmallHistory } from '../state/history.ts'
import type { Views } from './views.ts'

/** The result of checking a history. `unknown` means that a checker ran out of budget. */
export interface Judgement {
  readonly violation?: Violation
  readonly unknown?: string
}

const PASSED: Judgement = {}

/** Evaluates history properties, once for each canonical history. */
export class HistoryChecks {
  readonly prefixClosed: readonly HistoryProperty[]
  /** These may not hold until every operation has ended. */
  readonly ofFinished: readonly HistoryProperty[]
  /** The properties that have seen a history with responses that concern them. */
  readonly evaluated = new Set<HistoryProperty>()
  /** Those of them that would have rejected another result. */
  readonly judged = new Set<HistoryProperty>()
  private readonly afterResponses = new PairMap<Judgement>()
  private readonly afterWorkloads = new PairMap<Judgement>()
  private readonly planned: readonly number[] | undefined
  private readonly views: Views

  constructor(properties: readonly HistoryProperty[], planned: readonly number[] | undefined, views: Views) {
    this.planned = planned
    this.views = views
    this.prefixClosed = properties.filter(({ prefixClosed }) => prefixClosed === true)
    this.ofFinished = properties.filter(
      ({ prefixClosed, clientVisible }) => prefixClosed !== true && clientVisible === true && planned?.length !== 0,
    )
  }

  /** Checks a history after an operation has returned. */
  checkResponse({ history, canonical }: HistoryPart, row: Row): Judgement {
    const known = this.afterResponses.get(canonical.a, canonical.b)
    if (known !== undefined) return known
    this.markJudged(this.prefixClosed, history, row)
    return this.afterResponses.add(canonical.a, canonical.b, this.checkAll(this.prefixClosed, history, row))
  }

  /** Checks a history if the whole workload has ended. Without a known workload, only a terminal state shows that. */
  checkIfFinished({ history, canonical }: HistoryPart, row: Row, isTerminal: boolean): Judgement {
    if (this.ofFinished.length === 0 || (this.planned === undefined && !isTerminal)) return PASSED
    const known = this.afterWorkloads.get(canonical.a, canonical.b)
    return known ?? this.afterWorkloads.add(canonical.a, canonical.b, this.checkWorkload(history, row))
  }

  private checkWorkload(history: SmallHistory, row: Row): Judgement {
    const { operations } = history
    const haveAllBegun = (this.planned ?? []).every((planned) => operations.some(({ id }) => id === planned))
    if (!haveAllBegun || operations.some(({ open }) => open)) return PASSED
    // Timeouts finish any workload within a few steps, and leave nothing to compare.
    if (operations.every(({ outcome }) => outcome !== 'info')) this.markJudged(this.ofFinished, history, row)
    return this.checkAll(this.ofFinished, history, row)
  }

  private markJudged(properties: readonly HistoryProperty[], { operations }: SmallHistory, row: Row): void {
    const answered = operations.filter(({ outcome }) => outcome !== 'info')
    for (const property of properties) {
      const { concerns } = property
      if (this.judged.has(property) || (concerns !== undefined && !answered.some(({ input }) => concerns(input))))
        continue
      this.evaluated.add(property)
      if (isBreakable(property, operations, this.views.show(row))) this.judged.add(property)
    }
  }

  private checkAll(properties: readonly HistoryProperty[], history: SmallHistory, row: Row): Judgement {
    let undecided = PASSED
    for (const property of properties) {
      const verdict = this.evaluate(property, history, row)
      if (verdict?.verdict === 'violated') return { violation: verdict.violations[0]! }
      if (verdict?.verdict === 'unknown') undecided = { unknown: verdict.reason }
    }
    return undecided
  }

  private evaluate(property: HistoryProperty, { operations }: SmallHistory, row: Row): Verdict | undefined {
    const view = this.views.show(row)
    this.views.reader = property
    try {
      return verdictFrom(property.name, property.check(operations, view))
    } catch (error) {
      return this.views.excuseMissingTruth(property, error)
    }
  }
}
