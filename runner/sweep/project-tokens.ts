/** The tokens of single runs, with the code hash of their project. */
import type { RunPlan, RunResult } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { type Catalogue, codeOf } from '../project/catalogue.ts'
import type { TokenRun } from '../project/token-run.ts'
import { readToken } from '../tokens/token.ts'
import { type CompletedRun, tokenOfCode } from './failures.ts'

/** Runs a plan with tracing, and wraps it as if it had been loaded from a token. */
export function openPlan(
  catalogue: Catalogue,
  scenario: Scenario,
  plan: RunPlan,
): { readonly run: TokenRun; readonly result: RunResult } {
  const result = executeRun(scenario, plan, { trace: true })
  const violation = result.violations[0]
  const fingerprint = violation && fingerprintOf(scenario.name, violation)
  const token = tokenOf(catalogue, scenario, { plan, result, fingerprint })
  const content = readToken(scenario, token)
  return { run: { token, contents: undefined, catalogue, scenario, content, otherCode: false }, result }
}

/** Creates the replay token of a completed run. */
export function tokenOf(catalogue: Catalogue, scenario: Scenario, run: CompletedRun): string {
  return tokenOfCode(codeOf(catalogue, scenario), scenario, run)
}
