import { detailsOfCall } from '../../explore/coverage.ts'
import type { CallPhase } from '../../explore/undeclared.ts'
import type { Unanswered } from '../../sim/machine/kernel.ts'
import type { Evidence } from './evidence.ts'
import type { Traffic } from './traffic.ts'

/** What a check wants to know about the systems around its services. */
export interface OutsideRules {
  /** The fakes whose input is compared. */
  readonly fakes: readonly string[]
  readonly isIgnored: (call: Unanswered) => boolean
}

/** Bounds the facts of a service that makes up host names. */
const MAX_CALLS_PER_PHASE = 50

/** Counts the calls that nothing answers. `explore/undeclared.ts` decides from all runs which of them operations make. */
export class OutsideCalls {
  /** Set by checks. A script test has assertions of its own. */
  rules: OutsideRules | undefined
  private readonly evidence: Evidence
  private phase: CallPhase = 'start'
  private readonly counts = new Map<string, { readonly call: Unanswered; readonly count: number }>()

  constructor(evidence: Evidence) {
    this.evidence = evidence
  }

  add(call: Unanswered): void {
    if (this.rules?.isIgnored(call) !== false) return
    const key = JSON.stringify(call)
    const count = this.counts.get(key)?.count ?? 0
    if (count > 0 || this.counts.size < MAX_CALLS_PER_PHASE) this.counts.set(key, { call, count: count + 1 })
  }

  enter(phase: CallPhase): void {
    for (const { call, count } of this.counts.values())
      this.evidence.add('unanswered', this.phase, count, ...detailsOfCall(call))
    this.counts.clear()
    this.phase = phase
  }

  finish(traffic: Traffic): void {
    this.enter('other')
    for (const fake of this.rules?.fakes ?? []) if (traffic.hasUnreadInput(fake)) this.evidence.add('unreadable', fake)
  }
}
