import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { installInto, npx } from '../../cli/support/projects.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const RUNS = 20

const VERDICTS = {
  'machine-passes': 'ok',
  'machine-fails-after-a-kill': 'violated',
  'machine-fails-without-faults': 'violated',
  'machine-never-answers': 'unknown',
  'machine-leaks': 'not deterministic',
  'async-passes': 'ok',
  'async-fails': 'violated',
  'script-passes': 'ok',
  'script-fails': 'violated',
  'script-leaks': 'not deterministic',
}

interface Result {
  readonly scenario: string
  readonly verdict: string
  readonly token: string | undefined
}

interface RunDocument {
  readonly scenarios: readonly { scenario: string; verdict: string; failures: readonly { token: string }[] }[]
  readonly diverged: readonly { scenario: string }[]
}

interface TestResult {
  readonly title: string
  readonly failureMessages: readonly string[]
}

function resultsOfCommand(folder: string): readonly Result[] {
  // A test stops at its first failure.
  const { status, stdout } = petrel(folder, ['run', '--runs', String(RUNS), '--bail', '--jobs', '1', '--json'])
  expect(status).toBe(3)
  const { scenarios, diverged } = JSON.parse(stdout) as RunDocument
  return scenarios.map(({ scenario, verdict, failures }) => ({
    scenario,
    verdict: diverged.some((one) => one.scenario === scenario) ? 'not deterministic' : verdict,
    token: failures[0]?.token,
  }))
}

function resultsOfVitest(folder: string): readonly Result[] {
  npx(folder, 'vitest/vitest.mjs', 'run', '--reporter=json', '--outputFile=results.json')
  const { testResults } = JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8'))
  return (testResults[0].assertionResults as readonly TestResult[]).map(({ title, failureMessages: [message] }) => ({
    scenario: title,
    verdict: verdictOfMessage(message),
    token: message?.match(/PETREL_REPLAY=(\S+)/)?.[1],
  }))
}

function verdictOfMessage(message: string | undefined): string {
  if (message === undefined) return 'ok'
  if (message.includes('is not deterministic')) return 'not deterministic'
  if (message.includes('the verdict is unknown')) return 'unknown'
  return message.includes('does not hold') ? 'violated' : message
}

test('the command and vitest give ten scenarios the same verdicts and tokens', { timeout: 300_000 }, () => {
  const folder = temporaryFolder({
    'petrel.config.mjs': readFileSync(new URL('support/petrel.config.mjs', import.meta.url), 'utf8'),
    'all.test.mjs': `import { simulationTest } from 'petrel/vitest'
      import { scenarios } from './petrel.config.mjs'
      for (const scenario of scenarios) simulationTest(scenario.name, scenario, { runs: ${RUNS} })`,
    // As for an installed package; a linked one would be compiled by Vite.
    'vitest.config.mjs': 'export default { test: { server: { deps: { external: [/.(dist|bin).*js$/] } } } }',
  })
  installInto(folder)
  const ofCommand = resultsOfCommand(folder)
  expect(Object.fromEntries(ofCommand.map(({ scenario, verdict }) => [scenario, verdict]))).toEqual(VERDICTS)
  expect(ofCommand.filter(({ token }) => token !== undefined)).toHaveLength(4)
  expect(resultsOfVitest(folder)).toEqual(ofCommand)
})
