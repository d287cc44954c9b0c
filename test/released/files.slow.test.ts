import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { parseRecording } from '../../checks/index.ts'
import { readRouteCosts } from '../../commands/test/route-costs.ts'
import { readToken, scenarioOfToken } from '../../runner/tokens/token.ts'
import { readCorpus } from '../../runner/project/corpus-file.ts'
import { shippedScenarios } from '../../runner/project/shipped-scenarios.ts'
import { copyOf, keptJson, present, releasesWithFile } from './support/releases.ts'

interface KeptPlan {
  readonly settings: { readonly socketRules?: boolean }
  readonly operations: readonly { readonly id: number }[]
}

describe.each(releasesWithFile('tokens.json'))('files written by %s', (release) => {
  test('each token decodes to its original plan', async () => {
    const folder = copyOf(release, 'tokens')
    const plans = keptJson<Readonly<Record<string, { readonly plan: KeptPlan }>>>(release, 'tokens.json')
    const read = Object.keys(plans).map(async (file) => {
      const token = readFileSync(join(folder, file), 'utf8').trim()
      const scenario = await shippedScenarios.find(({ name }) => name === scenarioOfToken(token))!.load()
      return [file, readToken(scenario, token)]
    })
    const isFirstVersion = readFileSync(join(folder, 'R14.token'), 'utf8').startsWith('v1.')
    const expected = Object.entries(plans).map(([file, content]) => {
      const { socketRules: _, ...settings } = content.plan.settings
      // A token leaves its operations to the seed, from which version 1 drew other inputs and times.
      const operations = content.plan.operations.map((one) =>
        isFirstVersion ? expect.objectContaining({ id: one.id }) : one,
      )
      return [file, { ...content, plan: { ...content.plan, settings, operations } }]
    })
    expect(Object.fromEntries(await Promise.all(read))).toEqual(Object.fromEntries(expected))
  })

  test('each token replays, with an exit code that matches the reported outcome', { timeout: 120_000 }, async () => {
    const folder = copyOf(release, 'tokens')
    for (const file of readdirSync(folder)) {
      const { stdout, status } = await present.call(folder, ['replay', file, '--json'])
      const { outcome } = JSON.parse(stdout) as { readonly outcome: 'reproduced' | 'gone' | 'diverged' }
      expect([file, status]).toEqual([file, { reproduced: 1, gone: 0, diverged: 3 }[outcome]])
    }
  })

  test('the corpus has all its lines', () => {
    const lines = readCorpus(join(copyOf(release), 'corpus.jsonl'))
    expect(lines.map(({ entry }) => [entry.scenario, entry.expect, entry.mostEvents])).toEqual([
      ['raft-kv', 'fails', undefined],
      ['dht-kv', 'fails', 100_000],
    ])
  })

  test('a completed mutants measurement is reported with its stored results', async () => {
    const folder = copyOf(release)
    asOfOtherCode(join(folder, 'mutants.jsonl'))
    const asked = ['mutants', '--bugs', 'R14,R19', '--searches', '3', '--budget', '100', '--no-baseline']
    const before = readFileSync(join(folder, 'mutants.jsonl'), 'utf8')
    const { stdout, stderr } = await present.call(folder, [...asked, '--state', 'mutants.jsonl', '--json'])
    const trials = before
      .split('\n')
      .slice(1, -1)
      .map((line) => JSON.parse(line) as { trial: string; runs: number })
    const runs = new Map(trials.map((trial) => [trial.trial, trial.runs]))
    expect(JSON.parse(stdout)).toMatchObject({ complete: true, runs: [...runs.values()].reduce((a, b) => a + b) })
    expect(stderr).toContain('all of it was measured with code 0000000')
    expect(readFileSync(join(folder, 'mutants.jsonl'), 'utf8')).toBe(before)
  })

  test('a recording of real nodes replays until the current code diverges, and can be branched', async () => {
    const folder = copyOf(release, 'recording')
    const { stdout, status } = await present.call(folder, ['replay', '.', '--json'])
    const { events, divergence, incarnations } = JSON.parse(stdout) as {
      readonly events: number
      readonly incarnations: readonly { readonly events: number }[]
      readonly divergence: null | { readonly self: string; readonly difference: string }
    }
    if (divergence === null) expect(events).toBe(incarnations.reduce((sum, incarnation) => sum + incarnation.events, 0))
    else expect(divergence).toMatchObject({ self: expect.stringMatching(/^n\d$/), difference: expect.any(String) })
    expect([incarnations.length, status]).toEqual([4, divergence === null ? 0 : 3])
    const branch = await present.call(folder, ['replay', '.', '--branch', '1', '--runs', '1', '--operations', '20'])
    expect(branch.stdout + branch.stderr).toMatch(/BRANCH at event #1|diverges at event #1 /)
  })

  test('histories of real clients have all their operations, and the same verdict', async () => {
    const folder = copyOf(release, 'histories')
    for (const file of readdirSync(folder)) {
      const text = readFileSync(join(folder, file), 'utf8')
      const invoked = text.match(/"type":"invoke"/g)!
      expect([file, parseRecording(text).operations.length]).toEqual([file, invoked.length])
    }
    const check = await present.call(folder, ['check', 'raft-kv.jsonl', '--model', 'found-dictionary'])
    expect(check).toMatchObject({ status: 0, stdout: expect.stringContaining('PASS') })
  })
})

test.each(releasesWithFile('costs'))('the costs of routes that %s saved are read', (release) => {
  vi.stubEnv('PETREL_REPORT_DIR', copyOf(release))
  onTestFinished(() => void vi.unstubAllEnvs())
  const { costsMs } = keptJson<{ costsMs: object }>(release, 'costs/shop.json')
  expect(readRouteCosts('shop')).toEqual(costsMs)
})

/** Replaces the stored code hash, which could otherwise equal the current one just after a release. */
function asOfOtherCode(file: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/("code": ?)"[0-9a-f]{7}"/g, '$1"0000000"'))
}
