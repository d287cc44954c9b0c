import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { scenarioOfToken } from '../tokens/token.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { RunPageData } from '../../reports/run-page/data.ts'
import { unpack } from '../../reports/run-page/unpacking.ts'
import { recordedFrom } from './token-file.ts'

const DEFAULT_FOLDER = 'petrel-reports'

export function reportsFolder(): string {
  return process.env['PETREL_REPORT_DIR'] || DEFAULT_FOLDER
}

/** Where a failed test writes its HTML report. */
export function pagePath(scenario: string, token: string): string {
  // Tests in different files may have the same name.
  const suffix = createHash('sha256').update(token).digest('hex').slice(0, 6)
  return join(reportsFolder(), `${scenario.replaceAll(/[^\w-]/g, '_')}-${suffix}.html`)
}

/**
 * Only its test runner can run a `simulation()` again, but its report has all that the viewer and the exports need.
 * Returns that report's data if `given` names the report or its token, and otherwise rethrows why the token did not open.
 */
export async function savedPageInstead(given: string, error: unknown): Promise<RunPageData> {
  if (!(error instanceof UsageError)) throw error
  const token = error.code === 'unknown-scenario' ? recordedFrom(given).token : undefined
  const path = token === undefined ? given : pagePath(scenarioOfToken(token), token)
  if (!/\.html?$/i.test(path) || !existsSync(path)) throw error
  try {
    return (await unpack(/id="data">([^<]+)/.exec(readFileSync(path, 'utf8'))![1]!)).data
  } catch (cause) {
    throw new UsageError('not-a-token', `${path} is not a complete HTML report of Petrel.`, { cause })
  }
}
