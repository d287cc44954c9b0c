import { existsSync } from 'node:fs'
import { planOfSeed } from '../../runner/sweep/directed.ts'
import { findScenario, loadCatalogue } from '../../runner/project/catalogue.ts'
import type { TokenRun } from '../../runner/project/token-run.ts'
import { openPlan } from '../../runner/sweep/project-tokens.ts'
import type { RunOptions } from '../run/run-options.ts'
import { requestOf } from '../run/run-request.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'

export type SeedOptions = Pick<RunOptions, 'seed' | 'bug' | 'nemesis' | 'clients' | 'operations' | 'config'>

/**
 * Opens the run of a seed as if it were a token. Undefined if `given` is not a scenario name. A scenario often has the
 * name of a folder or a file, so `--seed` decides between them.
 */
export async function openSeed(given: string, options: SeedOptions): Promise<TokenRun | undefined> {
  const hasSeed = options.seed !== undefined
  const mayBeTokenOrPath = given.includes('.') || existsSync(given)
  if (mayBeTokenOrPath && !hasSeed) return undefined
  const { seed = 1, config, bug, nemesis, clients, operations } = options
  const catalogue = await loadCatalogue(config, [given])
  const isScenario = catalogue.scenarios.some(({ name }) => name === given)
  // An unknown name with a seed goes on, to get the list of known names.
  if (!isScenario && (mayBeTokenOrPath || !hasSeed)) return undefined
  const scenario = findScenario(catalogue, given)
  const sizes = { ...(clients === undefined ? {} : { clients }), ...(operations === undefined ? {} : { operations }) }
  const chosen = { ...(bug === undefined ? {} : { bug }), ...(nemesis === undefined ? {} : { nemesis }) }
  const request = requestOf(scenario, { ...sizes, ...chosen, shrink: false })
  const plan = await planOfSeed(scenario, seed, request)
  return (await outsidePromises(() => openPlan(catalogue, scenario, plan))).run
}
