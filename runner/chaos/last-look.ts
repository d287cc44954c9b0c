import type { History } from '../../checks/history.ts'
import type { ClusterView, Property } from '../../checks/property.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { RunPlan } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { isVisible, judgementOf, neverCame, type Judgement } from './judge.ts'

/** How long to wait without progress. Real nodes on a busy host settle more slowly than simulated ones. */
const SETTLE_TIMEOUT_MS = 20_000
/** The same limit when time lost to host stalls is included. */
const MAX_SETTLE_MS = 10 * SETTLE_TIMEOUT_MS
const POLL_MS = 500
/** Shorter host stalls are covered by the timeout, so they do not make a result inconclusive. */
export const EXCUSED_MS = 5_000

/** A run whose workload has ended but whose nodes are still running. */
export interface AtRest {
  readonly scenario: Scenario
  readonly plan: RunPlan
  readonly recorder: { readonly history: History }
  readonly look: () => Promise<ClusterView>
  readonly signal: AbortSignal
  /** The timeout restarts whenever this value changes. */
  readonly progress?: () => unknown
  /** The total time for which the host has stalled nodes. It does not count toward the timeout. */
  readonly leftOutMs?: () => Millis
}

/** Whether a property is checked on the nodes' final states. Invariants can be checked only in simulation. */
export function isSeenLast({ real }: Scenario, property: Property): boolean {
  const isOfTheEnd = property.kind === 'history' || property.kind === 'eventually'
  return real?.looksInside === true && isOfTheEnd && !isVisible(property)
}

/** What the final states show. */
export interface FinalState {
  readonly violations: readonly Violation[]
  /** Why a property could not be decided. */
  readonly undecided?: string | undefined
}

/**
 * Polls the nodes' states until the final-state properties hold, or returns their violations after a timeout. History
 * properties are checked last, because clients may still receive responses until then.
 */
export async function lastLook({
  scenario,
  plan,
  recorder,
  look,
  signal,
  progress,
  leftOutMs = () => 0,
}: AtRest): Promise<FinalState> {
  const properties = scenario.properties(plan.settings).filter((property) => isSeenLast(scenario, property))
  const ofHistory = properties.filter(({ kind }) => kind === 'history')
  const finish = scenario.real?.clientsFinish
  let open = [...properties.filter(({ kind }) => kind === 'eventually'), ...(finish === undefined ? [] : [finish])]
  let movedMs = performance.now()
  let stalledBeforeMs = leftOutMs()
  let last = progress?.()
  while (open.length + ofHistory.length > 0 && !signal.aborted) {
    const view = await look()
    const stateOf = (property: Property): FinalState => judgeFinal(property, recorder.history, view)
    const holds = (property: Property): boolean => isSettled(stateOf(property))
    open = open.filter((property) => mustStillHold(property) || !holds(property))
    if ([...open, ...ofHistory].every(holds)) return { violations: [] }
    const current = progress?.()
    if (current !== last) {
      movedMs = performance.now()
      stalledBeforeMs = leftOutMs()
    }
    last = current
    const stillMs = performance.now() - movedMs
    const isOver = stillMs - (leftOutMs() - stalledBeforeMs) >= SETTLE_TIMEOUT_MS || stillMs >= MAX_SETTLE_MS
    if (isOver) return joinStates([...open, ...ofHistory].map(stateOf))
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
  return { violations: [] }
}

function mustStillHold(property: Property): boolean {
  return property.kind === 'eventually' && property.atEnd !== false
}

function isSettled({ violations, undecided }: FinalState): boolean {
  return violations.length === 0 && undecided === undefined
}

function joinStates(states: readonly FinalState[]): FinalState {
  const undecided = states.find((state) => state.undecided !== undefined)?.undecided
  return { violations: states.flatMap(({ violations }) => violations), undecided }
}

function judgeFinal(property: Property, history: History, view: ClusterView): FinalState {
  if (property.kind === 'history') {
    const verdict = property.check(history, view)
    if (verdict.verdict === 'unknown') return { violations: [], undecided: verdict.reason }
    return { violations: verdict.verdict === 'violated' ? verdict.violations : [] }
  }
  if (property.kind !== 'eventually') return { violations: [] }
  const missing = property.check(view, history, property.memory?.())
  return { violations: missing === undefined ? [] : [neverCame(property.name, missing, view.nowMs)] }
}

/** Adds the final state to a result. If the host stalled, its violations make the result inconclusive instead. */
export function withLastLook(judgement: Judgement, found: FinalState, busy: string | undefined): Judgement {
  const [first] = found.violations
  if (first === undefined || busy === undefined)
    return judgementOf([...judgement.violations, ...found.violations], judgement.reason ?? found.undecided)
  return judgementOf(judgement.violations, `${busy}: the host was too busy to check "${first.property}"`)
}
