import type { RunPlan, RunResult } from '../../explore/result.ts'
import { duration, percent, plural } from './words.ts'

/**
 * Describes the disturbances that a plan's network has besides its faults. Shrinking removes them if it can, so any that
 * remain are part of the failure. Random loss and duplication are left out if they hit no message.
 */
export function describeNetworkNoise(plan: RunPlan | undefined, result: RunResult | undefined): readonly string[] {
  if (plan === undefined) return []
  if (plan.path !== undefined)
    return [`follows the ${plural(plan.path.steps.length, 'step')} of a model check, in which clocks stand still`]
  const { anyOrder, latencyMs, zones, loss, duplication } = plan.network
  const tookEffect = (effect: string): boolean => result === undefined || (result.faults[effect] ?? 0) > 0
  const usualLatency = zones === undefined ? latencyMs.map((ms) => duration(ms)).join(' to ') : 'latency'
  return [
    ...(anyOrder === true ? [`each message takes 0.1 to 10 times the usual ${usualLatency} (anyOrder)`] : []),
    ...(loss > 0 && tookEffect('loss') ? [`${percent(loss)} of messages lost at random`] : []),
    ...(duplication > 0 && tookEffect('duplication')
      ? [`${percent(duplication)} of messages duplicated at random`]
      : []),
  ]
}
