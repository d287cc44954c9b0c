/** Lets a long run end early when its check is out of real time. */
import { performance } from 'node:perf_hooks'
import { asPetrel } from '../../nodejs/host/inline-client.ts'
import type { ScriptRun } from '../script/script-run.ts'

const deadlinesMs = new WeakMap<ScriptRun, number>()

function realNowMs(): number {
  return asPetrel(() => performance.now())
}

/** Call this before the world starts. */
export function startDeadline(run: ScriptRun): void {
  const timeLeftMs = run.script?.timeLeftMs
  if (timeLeftMs !== undefined) deadlinesMs.set(run, realNowMs() + timeLeftMs)
}

export function isOutOfTime(run: ScriptRun): boolean {
  return deadlinesMs.has(run) && realNowMs() >= deadlinesMs.get(run)!
}
