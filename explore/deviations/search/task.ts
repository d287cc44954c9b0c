/** Shares as a task for another thread or host, which has only the scenario. */
import type { PlainData } from '../../../sim/machine/machine.ts'
import type { Scenario, Settings } from '../../scenario/scenario.ts'
import { planOperations } from '../../scenario/topology.ts'
import type { FaultLimits } from '../allowed.ts'
import { planInputs } from '../default-models.ts'
import { createModel, type Model } from '../model.ts'
import { exploreShare, type Share, type ShareResult } from './share.ts'

/** What the user has fixed for all models of a check. */
export interface ModelOrigin {
  readonly limits: FaultLimits
  /** The inputs of the operations. Without them, the operations are among those of the seed. */
  readonly inputs?: readonly PlainData[] | undefined
}

/** A model as JSON. Building it from this saves the runs by which its workload was chosen. */
export interface PortableModel extends ModelOrigin {
  readonly seed: number
  readonly luck: number
  readonly settings: Settings
  /** The inputs of a seed's operations need not survive a copy, so they are generated again. */
  readonly operationIds: readonly number[]
  readonly finalOperations: number
  readonly settledUs: number
}

export interface SharesTask {
  /** The models of these shares, by their index in the search. */
  readonly models: Readonly<Record<number, PortableModel>>
  readonly shares: readonly Share[]
}

/** More than one check has. A worker of a fleet serves many checks. */
const MAX_KEPT_MODELS = 256
const keptModels = new WeakMap<Scenario, Map<string, Model>>()

export function portableOf(model: Model, { limits, inputs }: ModelOrigin): PortableModel {
  const { plan, operations, finalOperations, settledUs } = model
  const { seed, luck, settings } = plan
  const operationIds = operations.map(({ id }) => id)
  return { seed, luck, settings, limits, inputs, operationIds, finalOperations, settledUs }
}

export function modelOf(scenario: Scenario, portable: PortableModel): Model {
  const { seed, luck, settings, limits, inputs, operationIds, finalOperations, settledUs } = portable
  const planned =
    inputs === undefined ? planOperations(scenario, seed, settings) : planInputs(scenario, inputs, settings)
  const operations = operationIds.map((id) => planned.find((operation) => operation.id === id)!)
  return { ...createModel({ scenario, settings, limits, seed, luck }), operations, finalOperations, settledUs }
}

/** Returns a result for each share, up to the first that has a violation. */
export function exploreShares(scenario: Scenario, { models, shares }: SharesTask): readonly ShareResult[] {
  const results: ShareResult[] = []
  for (const share of shares) {
    const result = exploreShare(keptModelOf(scenario, models[share.model]!), share)
    results.push(result)
    if (result.tally.counterexample !== undefined) break
  }
  return results
}

function keptModelOf(scenario: Scenario, portable: PortableModel): Model {
  const kept = keptModels.getOrInsertComputed(scenario, () => new Map())
  if (kept.size > MAX_KEPT_MODELS) kept.clear()
  return kept.getOrInsertComputed(JSON.stringify(portable), () => modelOf(scenario, portable))
}
