/** Converts the argument of `exploreAll` for a search by deviations. */
import type { FaultLimits } from '../deviations/allowed.ts'
import { atEachServer } from '../deviations/default-models.ts'
import { createModel, type Model, withLongestStart } from '../deviations/model.ts'
import { worldOf } from '../run/build-world.ts'
import { NETWORK } from '../scenario/define-scenario.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { originOf, type SmallSystem } from './system.ts'

/** A model that is written by hand has no duration. This one leaves room for timers of several seconds. */
const DURATION_MS = 60_000
const CALM_AT = 0.6

export function modelsOfSystem(system: SmallSystem, limits: FaultLimits): readonly Model[] {
  const origin = originOf(system)
  if (origin === undefined) return [modelOfNodes(system, limits)]
  const { scenario, settings, seed, operations } = origin
  if (operations.length === 0) return [withLongestStart(createModel({ scenario, settings, seed, limits }))]
  const inOrder = [...operations].sort((left, right) => left.atMs - right.atMs)
  return atEachServer({ scenario, settings, seed, limits }, inOrder)
}

/** The clients begin their operations by themselves, so runs deviate from the start until the last one has ended. */
function modelOfNodes(system: SmallSystem, limits: FaultLimits): Model {
  const scenario = scenarioOf(system)
  const model = createModel({ scenario, settings: scenario.defaults, seed: 1, limits })
  const planned = system.operations?.length ?? 0
  if (planned === 0) return model
  const world = worldOf(scenario, model.plan)
  const countEnded = (): number => world.history.operations.filter((one) => one.returnedAtEvent !== undefined).length
  world.run(model.plan.calmAtMs, () => countEnded() >= planned)
  return { ...model, settledUs: Math.max(model.settledUs, world.nowUs) }
}

/** Messages can be late, as in every model check. All other faults need their bound. */
function scenarioOf(system: SmallSystem): Scenario {
  const { protocol, nodes, properties, role = 'server', socketRules = true, deployment = {} } = system
  const crashing = nodes.some((node) => node.role === role) ? [role] : []
  return {
    name: 'model',
    about: 'A model for exploreAll',
    defaults: { nodes: nodes.length, clients: 0, operations: 0, durationMs: DURATION_MS },
    network: { ...NETWORK, loss: 0, duplication: 0 },
    calmAt: CALM_AT,
    evidence: 0,
    faults: { kinds: ['delay'], roles: { kill: crashing, 'power-loss': crashing } },
    workload: () => [],
    real: { socketRules },
    topology: () => ({ protocol, nodes, deployment }),
    properties: () => properties,
  }
}
