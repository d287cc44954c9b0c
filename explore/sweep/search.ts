import { executeRun, type RunMode } from '../run/run.ts'
import { planRun } from '../plan/plan-run.ts'
import type { RunResult } from '../result.ts'
import { EPOCH_RUNS, Knowledge, type Shown } from '../guided/knowledge.ts'
import { recipeOf } from '../guided/recipe.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { needsLongRuns } from '../scenario/planted.ts'
import { modeOf, type SweepRequest } from './sweep.ts'

/** A sequence of runs in which earlier results may guide later plans. The first seed determines it. */
export interface Search {
  /** The number of runs completed. */
  readonly runs: number
  next(mode?: RunMode): RunResult
}

/**
 * Creates a search that skips the first `passed` runs. A guided search cannot skip, because it learns from them, so the
 * caller must replay it up to that point.
 */
export function openSearch(scenario: Scenario, request: SweepRequest, firstSeed: number, passed = 0): Search {
  // No other strategy checks `bounded`.
  if (needsLongRuns(scenario.bugs?.find(({ id }) => id === request.settings.bug)))
    return new SeedSearch(scenario, { ...request, strategy: 'long' }, firstSeed, passed)
  return request.strategy === 'guided'
    ? new GuidedSearch(scenario, request, firstSeed)
    : new SeedSearch(scenario, request, firstSeed, passed)
}

/** Runs consecutive seeds independently. */
class SeedSearch implements Search {
  runs: number
  private readonly scenario: Scenario
  private readonly request: SweepRequest
  private readonly firstSeed: number

  constructor(scenario: Scenario, request: SweepRequest, firstSeed: number, passed: number) {
    this.scenario = scenario
    this.request = request
    this.firstSeed = firstSeed
    this.runs = passed
  }

  next(mode: RunMode = {}): RunResult {
    const { settings, wire } = this.request
    const plan = planRun(this.scenario, this.firstSeed + this.runs, settings, this.request)
    this.runs++
    return executeRun(this.scenario, plan, { ...mode, wire: wire === true })
  }
}

/** A coverage-guided search. It updates its corpus of plans after each epoch of runs. */
class GuidedSearch implements Search {
  runs = 0
  private readonly scenario: Scenario
  private readonly request: SweepRequest
  private readonly firstSeed: number
  private readonly knowledge = new Knowledge()
  private shown: Shown[] = []

  constructor(scenario: Scenario, request: SweepRequest, firstSeed: number) {
    this.scenario = scenario
    this.request = request
    this.firstSeed = firstSeed
  }

  next(mode: RunMode = {}): RunResult {
    const choice = { ...this.request, corpus: this.knowledge.corpus }
    const plan = planRun(this.scenario, this.firstSeed + this.runs, this.request.settings, choice)
    const result = executeRun(this.scenario, plan, { ...mode, ...modeOf(this.request) })
    this.runs++
    this.shown.push({ recipe: recipeOf(plan), features: result.features! })
    if (this.shown.length === EPOCH_RUNS) {
      this.knowledge.learn(this.shown)
      this.shown = []
    }
    return result
  }
}
