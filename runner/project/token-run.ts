import type { Violation } from '../../checks/verdict.ts'
import type { RunResult } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { readToken, scenarioOfToken } from '../tokens/token.ts'
import { TokenError } from '../tokens/payload.ts'
import type { TokenContent } from '../../explore/run/token-content.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Story } from '../../reports/failure/story.ts'
import { codeOf, configOption, findScenario, loadCatalogue, type Catalogue } from './catalogue.ts'
import { describeChange } from './dependencies.ts'
import { withTypedProgram } from './typed-program.ts'
import { type Medium, tokenForPeople } from './report-files.ts'
import { recordedFrom } from './token-file.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { withFindingView } from '../../service-checks/reports/operations/finding-view.ts'

/** A parsed token with everything needed to run it. */
export interface TokenRun {
  readonly token: string
  /** The content hash of each event, if a saved run was given. */
  readonly contents: readonly number[] | undefined
  readonly catalogue: Catalogue
  readonly scenario: Scenario
  readonly content: TokenContent
  /** Whether the code or a dependency has changed since the token was created. */
  readonly otherCode: boolean
  /** Says which. */
  readonly change?: string | undefined
}

/** Loads a token, or a file that contains one, with its scenario. Throws a UsageError for invalid input. */
export async function openToken(given: string, configPath: string | undefined): Promise<TokenRun> {
  const { token, contents } = recordedFrom(given)
  try {
    const name = scenarioOfToken(token)
    const catalogue = await loadCatalogue(configPath, [name])
    const found = findScenario(catalogue, name)
    const content = readToken(found, token)
    const scenario = withTypedProgram(found, content.plan.settings)
    const change = describeChange(scenario, content, codeOf(catalogue, scenario))
    return { token, contents, catalogue, scenario, content, otherCode: change !== undefined, change }
  } catch (error) {
    if (error instanceof TokenError) throw new UsageError('not-a-token', sentence(error.message), { cause: error })
    if (error instanceof UsageError && error.code === 'unknown-scenario')
      throw new UsageError(
        error.code,
        `${error.message} If the token is from simulation() or another test, run that test with PETREL_REPLAY=<token>, ` +
          'or step through its report with `petrel replay REPORT.html --watch`. Otherwise list the scenario in petrel.config.ts or pass --config FILE.',
      )
    throw error
  }
}

/** The arguments for `petrel replay`: the token, and `--config` if it is needed. */
export function shownToken(
  { token, catalogue, scenario }: Pick<TokenRun, 'token' | 'catalogue' | 'scenario'>,
  medium?: Medium,
): string {
  return tokenForPeople(token, medium) + configOption(catalogue, scenario)
}

/** Builds the report data for a replayed token. `shown` is the token as it should appear in commands. */
export function storyOfToken(run: TokenRun, result: RunResult, violation: Violation, shown = shownToken(run)): Story {
  const { catalogue, scenario, content } = run
  return withFindingView({
    scenario: scenario.name,
    seed: content.seed,
    bug: content.plan.settings.bug,
    violation,
    plan: content.plan,
    result,
    token: shown,
    fingerprint: content.fingerprint,
    codeHash: codeOf(catalogue, scenario),
    version: petrelVersion(),
  })
}

function sentence(words: string): string {
  return `${words.charAt(0).toUpperCase()}${words.slice(1)}.`
}
