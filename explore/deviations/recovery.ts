import type { HistoryProperty } from '../../checks/property.ts'
import { thrownBy, verdictFrom } from '../run/asked.ts'
import { Awaited } from '../run/awaited.ts'
import { needsFinalRounds } from '../run/final-rounds.ts'
import { EVENTUALLY_EVERY_MS } from '../run/recovery.ts'
import type { Model } from './model.ts'
import type { SteeredWorld } from './steered-world.ts'

/** What a check of the history says about ending the run now. Only a whole run can turn a doubt into a verdict. */
type HistoryState = 'holds' | 'may hold later' | 'doubtful'

/**
 * Runs the recovery phase until all properties hold, and for at least a round of timers. The remaining operations begin
 * one by one. Returns false if the run has to be judged in full, because it may have failed.
 */
export function recovers(model: Model, steered: SteeredWorld): boolean {
  const { world, view, history, properties } = steered
  const awaited = new Awaited(properties.filter((property) => property.kind === 'eventually'))
  const endOfRoundUs = steered.endOfRoundUs
  const endUs = 1000 * model.plan.endMs
  for (;;) {
    steered.runUntil(Math.min(endUs, world.nowUs + 1000 * EVENTUALLY_EVERY_MS))
    if (steered.hasFailed || awaited.look(view, history, false).length > 0) return false
    const isLast = world.nowUs >= endUs
    const hasRecovered = awaited.open.every(({ hasHeld }) => hasHeld)
    const isIdle = steered.countPending() === 0
    const isRoundOver = world.nowUs >= endOfRoundUs
    const hasOperations = steered.schedule.startsUs.length < model.operations.length
    if (hasOperations && !isLast) {
      const isDue = isRoundOver || (hasRecovered && isIdle)
      if (isDue && steered.isClientFree() && !startAtRest(steered, endUs)) return false
      continue
    }
    if (!isLast && !(hasRecovered && isIdle && isRoundOver)) continue
    if (awaited.look(view, history, true).length > 0) return false
    const state = awaited.open.length > 0 ? 'may hold later' : checkHistory(model, steered)
    if (state !== 'may hold later' || isLast) return state === 'holds'
  }
}

function startAtRest(steered: SteeredWorld, latestUs: number): boolean {
  steered.runToRest(latestUs)
  return !steered.hasFailed && steered.startOperation()
}

function checkHistory(model: Model, steered: SteeredWorld): HistoryState {
  const ofHistory = steered.properties.filter((one) => one.kind === 'history')
  const states = new Set(ofHistory.map((one) => stateOf(one, model, steered)))
  if (states.has('doubtful')) return 'doubtful'
  return states.has('may hold later') ? 'may hold later' : 'holds'
}

function stateOf(property: HistoryProperty, { scenario }: Model, { history, view }: SteeredWorld): HistoryState {
  const { name, check, followUp, prefixClosed } = property
  try {
    const verdict = verdictFrom(name, check(history, view))
    if (followUp !== undefined && needsFinalRounds(scenario, followUp, verdict)) return 'doubtful'
    if (verdict.verdict === 'ok') return 'holds'
    return prefixClosed === true ? 'doubtful' : 'may hold later'
  } catch (error) {
    // This rethrows a usage error. The whole run reports any other as a violation.
    thrownBy(name, error)
    return 'doubtful'
  }
}
