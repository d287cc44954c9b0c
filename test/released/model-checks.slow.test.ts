import { describe, expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { type ModelCheck, runModelCheck } from './support/model-checks.ts'
import { keptJson, present, releasesWithFile } from './support/releases.ts'

/** The machines of these checks have changed since: they take more steps to recover, or to write. */
const CHANGED_MACHINES = /^dht-kv |^raft-kv .*--syncs pending/

describe.each(releasesWithFile('model-checks.json'))('model checks of %s', (release) => {
  const checks = keptJson<Record<string, ModelCheck>>(release, 'model-checks.json')

  test.each(Object.entries(checks))('%s has the same result', async (args, result) => {
    const expected = CHANGED_MACHINES.test(args) ? { ...result, states: expect.any(Number) } : result
    expect(await runModelCheck(present, temporaryFolder(), args)).toEqual(expected)
  })
})
