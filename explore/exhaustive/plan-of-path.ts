import type { Violation } from '../../checks/verdict.ts'
import { timerKey } from '../../sim/encoding/timer-key.ts'
import type { Tagged, TimerName } from '../../sim/machine/machine.ts'
import type { RunPlan } from '../result.ts'
import type { PathStep } from '../model-path.ts'
import { contentOf, STEP_MS } from '../run/path/path-director.ts'
import { NEVER_MS } from '../run/path/timeless.ts'
import { executeRun } from '../run/run.ts'
import type { Bounds } from './bounds.ts'
import type { Step } from './steps/step.ts'
import { originOf, type SmallSystem } from './system.ts'

/** Short enough for hundreds of syncs to fit between two steps. */
const IMMEDIATE_SYNC_MS = 0.001

export interface FoundPath {
  readonly violation: Violation
  readonly path: readonly Step[]
  readonly draws: readonly number[]
  readonly leftOut: readonly string[]
}

/** The plan with which the simulator follows a counterexample. Undefined if that does not show the violation. */
export function planOfPath(system: SmallSystem, bounds: Bounds, found: FoundPath): RunPlan | undefined {
  const origin = originOf(system)
  if (origin === undefined) return undefined
  const { scenario, settings, seed, operations } = origin
  const isDatagram = (type: string): boolean => system.protocol[type]?.transport === 'datagram'
  const steps = found.path.map((step) =>
    toPathStep(step, (type) => bounds.network === 'duplicating' && isDatagram(type)),
  )
  const syncMs = bounds.syncs === 'pending' ? NEVER_MS : IMMEDIATE_SYNC_MS
  // A path can end while operations are open, which only some checks of a history allow.
  const unfinished = system.properties.filter(
    (one) => one.kind === 'history' && one.prefixClosed !== true && one.name !== found.violation.property,
  )
  const leftOut = [...new Set([...found.leftOut, ...unfinished.map(({ name }) => name)])]
  const endMs = 2 * STEP_MS * (steps.length + 1)
  const plan: RunPlan = {
    scenario: scenario.name,
    seed,
    luck: seed,
    settings,
    network: { latencyMs: [STEP_MS, STEP_MS], loss: 0, duplication: 0 },
    syncMs: [syncMs, syncMs],
    faults: [],
    operations,
    path: { steps, draws: found.draws, leftOut },
    calmAtMs: endMs,
    endMs,
  }
  const { violations } = executeRun(scenario, plan)
  return violations.some(({ property }) => property === found.violation.property) ? plan : undefined
}

function toPathStep({ kind, node, from, what, kept = 0 }: Step, staysInFlight: (type: string) => boolean): PathStep {
  switch (kind) {
    case 'deliver':
    case 'duplicate':
    case 'drop': {
      const message = what as unknown as Tagged
      const named = { node, from: from!, type: message.type, content: contentOf(message) }
      if (kind === 'drop') return { kind, ...named }
      const keepsCopy = kind === 'duplicate' || (node !== from && staysInFlight(message.type))
      return { kind: 'deliver', ...named, ...(keepsCopy && { keepsCopy }) }
    }
    case 'timeout':
      return { kind, node, timer: timerKey(what as TimerName) }
    case 'power loss':
      return { kind, node, kept }
    default:
      return { kind, node }
  }
}
