import { describe, expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { type ModelCheck, runModelCheck } from './support/model-checks.ts'
import { keptJson, present, releasesWithFile } from './support/releases.ts'

describe.each(releasesWithFile('model-checks.json'))('model checks of %s', (release) => {
  const checks = keptJson<Record<string, ModelCheck>>(release, 'model-checks.json')

  test.each(Object.entries(checks))('%s has the same result', async (args, result) => {
    expect(await runModelCheck(present, temporaryFolder(), args)).toEqual(result)
  })
})
