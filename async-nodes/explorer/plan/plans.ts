/** Turns the experiments of a tour into ordinary plans: the user's steps are the operations, and the change is a fault. */
import type { ExplorerPlan } from '../../../explore/scenario/scenario.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { hasSucceeded } from '../user/requests.ts'
import { type ControlStep, type UserStep } from '../user/steps.ts'
import type { Conditions, QuietVisits } from '../visits.ts'
import { ScriptGuide } from '../user/guide.ts'
import { createFault } from './changes.ts'
import { type Experiment, isRequired } from './experiments.ts'
import type { Tour } from './tour.ts'

/** The size of a default sweep, unless the writes need more. It takes about a CPU minute in a small application. */
const DEFAULT_EXPERIMENTS = 45
/** The fault can strike this long after the steps of the reference have ended. The user waits longer than that anyway. */
const FAULT_MARGIN_MS = 60_000

interface Script {
  readonly steps: readonly UserStep[]
  readonly faults: readonly Fault[]
  readonly calmAtMs: number
}

export function countDefaultRuns({ experiments, mishaps }: Tour): number {
  return Math.max(1, countDefaultExperiments(experiments) + mishaps.length)
}

function countDefaultExperiments(experiments: readonly Experiment[]): number {
  return Math.min(experiments.length, Math.max(DEFAULT_EXPERIMENTS, experiments.filter(isRequired).length))
}

/** Each seed is one experiment. Seeds beyond the last repeat them with other random values. */
export function planSeed(tour: Tour, visits: QuietVisits, usual: Conditions, seed: number): ExplorerPlan {
  const { experiments, mishaps } = tour
  // An error without any fault may come from what a tab lacks, so the findings of the experiments go first.
  const count = countDefaultExperiments(experiments)
  const all = [...experiments.slice(0, count), ...mishaps, ...experiments.slice(count)]
  const position = Math.max(0, seed - 1)
  const conditions = { ...usual, luck: usual.luck + Math.floor(position / Math.max(1, all.length)) }
  const chosen = all[position % all.length] ?? [[{ verb: 'open' }]]
  const { steps, faults, calmAtMs } =
    'change' in chosen ? scriptExperiment(chosen, visits, conditions) : scriptMishap(chosen, visits, conditions)
  const operations = steps.map((step, id) => ({ id, client: 0, atMs: 0, input: step as PlainData }))
  return { ...conditions, faults, operations, calmAtMs }
}

/** Takes the first way on which the reference sends the request. Without one, the run compares nothing. */
function scriptExperiment(experiment: Experiment, visits: QuietVisits, conditions: Conditions): Script {
  const { change, request, ways, second, reads } = experiment
  for (const way of ways) {
    const last = way.length - 1
    const own =
      change === 'second press'
        ? [...way.slice(0, last), { ...(way[last] as ControlStep), pressesTwice: true } as const]
        : way
    const meanwhile: readonly UserStep[] = change === 'typing' ? [{ verb: 'keep typing' }] : second ? [second] : []
    const steps: readonly UserStep[] = [...own, ...meanwhile, { verb: 'look', reads }]
    const { requests, isComplete, lookedAtMs } = visits.reference(steps, conditions)
    const alike = requests.filter((one) => one.step === last && one.wireName === request.wireName)
    const skip = alike.findIndex(
      (one) => one.route === request.route && one.action === request.action && hasSucceeded(one),
    )
    if (skip < 0) continue
    if (!isComplete) break
    const fault = createFault(change, visits.role.name, {
      name: request.wireName,
      afterOperation: last,
      ...(skip > 0 && { skip }),
    })
    return { steps, faults: [fault], calmAtMs: Math.ceil(lookedAtMs!) + FAULT_MARGIN_MS }
  }
  return { steps: [], faults: [], calmAtMs: 0 }
}

/** The last way is the walk itself, which needs no test. */
function scriptMishap(ways: Experiment['ways'], visits: QuietVisits, conditions: Conditions): Script {
  const goesWrong = (way: readonly UserStep[]): boolean => {
    const guide = new ScriptGuide(way.map((step, id) => ({ id, step })))
    const { log, finding } = visits.make({ guide }, conditions)
    return (
      log.steps.length === way.length &&
      (finding !== undefined || log.errors.some(({ step }) => step === way.length - 1))
    )
  }
  return { steps: ways.slice(0, -1).find(goesWrong) ?? ways.at(-1)!, faults: [], calmAtMs: 0 }
}
