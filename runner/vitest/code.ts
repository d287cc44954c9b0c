import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { describeDatabases } from '../../explore/plan/programs.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { codeHash } from '../../runtime/installation/code-hash.ts'
import { findConfig } from '../project/find-config.ts'
import { shippedScenarios as shipped } from '../project/shipped-scenarios.ts'
import { filesOf, userFiles } from '../../nodejs/modules/user-files.ts'

/**
 * The code hash as `petrel replay` computes it, from the imports of `petrel.config.ts`. Without a configuration, it
 * uses the imports of the test file.
 */
export async function scenarioCode(scenario: Scenario, testFile: string | undefined): Promise<string> {
  if ((await shipped.find(({ name }) => name === scenario.name)?.load()) === scenario) return codeHash()
  const entry = findConfig(testFile === undefined ? process.cwd() : dirname(testFile)) ?? testFile
  return codeHash(
    filesOf(scenario, entry !== undefined && existsSync(entry) ? userFiles(entry) : []),
    describeDatabases(scenario),
  )
}
