import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { executeRun } from '../../explore/run/run.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { openToken } from '../../runner/project/token-run.ts'
import { ROOT } from '../support/compiler.ts'
import { copyOf, releasesWith, releasesWithFile, unpackedProject } from './support/releases.ts'
import { listFaults, observeInjections } from './support/token-faults.ts'

const TIMEOUT_MS = 120_000

/** An old token need not repeat its trace. It would test nothing, though, if its faults no longer struck. */
async function expectInjections(folder: string, configuration?: string): Promise<void> {
  const configPath = configuration && join(folder, configuration)
  for (const file of readdirSync(join(folder, 'tokens'))) {
    const { scenario, content } = await openToken(join(folder, 'tokens', file), configPath)
    const { plan } = content
    const result = await outsidePromises(() => executeRun(scenario, plan, { trace: true }))
    const { injected, missed } = observeInjections(plan, result)
    expect(missed, `${file}`).toEqual([])
    if (listFaults(plan).length === 0) continue
    expect(injected, `${file}`).not.toEqual([])
    expect(result.faults, `the effects of the faults of ${file}`).not.toEqual({})
  }
}

test.each(releasesWithFile('tokens'))(
  'the tokens of bundled scenarios from %s inject their faults',
  { timeout: TIMEOUT_MS },
  (release) => expectInjections(copyOf(release)),
)

test.each(releasesWith('project'))(
  'the tokens of machines and programs from %s inject their faults',
  { timeout: TIMEOUT_MS },
  (release) => expectInjections(unpackedProject(release, 'project'), 'petrel.config.ts'),
)

test.each(releasesWith('async'))(
  'the tokens of async nodes from %s inject their faults',
  { timeout: TIMEOUT_MS },
  (release) => expectInjections(unpackedProject(release, 'async'), 'petrel.config.mjs'),
)

test('a fault that the replay leaves out is reported as missed', async () => {
  const { scenario, content } = await openToken(join(copyOf('4450c0d'), 'tokens', 'R14.token'), undefined)
  const withoutFaults = executeRun(scenario, { ...content.plan, faults: [] }, { trace: true })
  expect(observeInjections(content.plan, withoutFaults)).toEqual({ injected: [], missed: ['21 partition'] })
})

test.each(['recovery', 'healing', 'ranking'])(
  'a token of the merged scenario distrisearch-%s injects its faults',
  { timeout: TIMEOUT_MS },
  async (feature) => {
    // The checksum covers only the payload, which has the same form in all these scenarios.
    const [stored] = /v2\.distrisearch\.b40deb\.[\w-]+/.exec(readFileSync(join(ROOT, 'petrel.corpus.jsonl'), 'utf8'))!
    const { scenario, content } = await openToken(stored.replace('distrisearch', `distrisearch-${feature}`), undefined)
    const { injected, missed } = observeInjections(content.plan, executeRun(scenario, content.plan, { trace: true }))
    expect(injected).not.toEqual([])
    expect(missed).toEqual([])
  },
)
