import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { sharedFolder } from '../support/temp-folder.ts'
import { type Documents, documentsOf } from './support/documents.ts'
import { makeRecording } from './support/make-clusters.ts'
import type { Ended } from './support/petrel.ts'
import { copyOf, keptJson, present, releasesWithFile } from './support/releases.ts'
import { missingIn } from './support/shape.ts'

/** The changelog has an upgrade step for each. Four runs do not reach every `sometimes`. */
const UPGRADED_EXITS = { 'run raft-kv --runs 4 --jobs 1 --json': 2 }

/** A shrunk failure of the bug R14 that needs one exponential delay. Other faults have fewer fields. */
const DELAYED_R14 =
  'v8.raft-kv.3.7LRdOS1PS47DIBS7y1ujERRI2txhNrOtuuCXKSqFKKHSRFHuPiYtC-RnGz-zkaOBrL0ILRQxumPqvVLyonnXSemV60E_aLh26sZohO56F7TkFvxCw0a5-AAgGbkUQ67AglGZwmxqLLlJnDPyr_f83XSOw8i-fpH3g807o9yykqkhu7V5roIJjpWpLJiOgClFd2RgxgsPE_86sRNcBnijR8wgyYdkVtSb5mKNjSnW9ej05rFmuZspwBj-ppJROZoE-zOYox3qIn2cyxOhlAUhv5YPRtFTu2RjTW1-dBvL3FCngSMqCLlDxnswoLBLS42_QBH8rMSZa4wt87b_Aw'

const fresh = sharedFolder()
const known = new Map<string, Ended>()

// Some fields need a run that still fails, or a recording that still replays. An old one need not do either.
beforeAll(async () => {
  await makeRecording(present, fresh)
  mkdirSync(join(fresh, 'tokens'))
  writeFileSync(join(fresh, 'tokens', 'R14.token'), DELAYED_R14)
}, 240_000)

test.each(releasesWithFile('documents.json'))(
  'commands keep the JSON fields and exit codes of %s',
  { timeout: 600_000 },
  async (release) => {
    const then = keptJson<Documents>(release, 'documents.json')
    const folder = copyOf(release)
    rmSync(join(folder, 'recording'), { recursive: true })
    cpSync(fresh, folder, { recursive: true })
    const { exits, fields } = await documentsOf(present, folder, known)
    // The outcome of replaying a recording or measuring mutants depends on the code version.
    const isOfCode = ([words]: readonly [string, unknown]): boolean => /^(?:replay recording|mutants)/.test(words)
    const fixed = Object.entries(then.exits).filter((entry) => !isOfCode(entry))
    expect.soft(exits).toMatchObject({ ...Object.fromEntries(fixed), ...UPGRADED_EXITS })
    const missing = Object.entries(then.fields).flatMap(([command, shape]) =>
      missingIn(fields[command] ?? {}, shape).map((finding) => `${command}: ${finding}`),
    )
    // Only `petrel merge` of the same version reads the runs of a shard.
    expect(missing.filter((finding) => !/^run: shard\.scenarios\[]\.(?:part|wallMs)/.test(finding))).toEqual([])
  },
)

test('the comparison detects a removed field or changed type, and skips the items of an empty array', () => {
  const older = { name: 'string', 'failures[]': 'object', 'failures[].token': 'string', failures: 'list', at: 'number' }
  expect(missingIn({ ...older, at: 'null number' }, older)).toEqual([])
  expect(missingIn({ name: 'string', failures: 'list', at: 'string' }, older)).toEqual(['at is string, not number'])
  expect(missingIn({ failures: 'list', 'failures[]': 'object', at: 'number' }, older)).toEqual([
    'name is gone',
    'failures[].token is gone',
  ])
})
