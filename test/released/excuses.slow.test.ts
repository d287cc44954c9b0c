import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { POSTGRES_BINS, REDIS_BIN } from '../support/databases.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { unpack } from './support/archive.ts'
import { idOfEntry, type Reported, runJobs } from './support/operations-jobs.ts'
import { archiveOf } from './support/releases.ts'
import { projectCopier } from './support/stored-project.ts'

const ENV = { ...process.env, PETREL_POSTGRES_BIN: POSTGRES_BINS[0], PETREL_REDIS_BIN: REDIS_BIN }
const stored = sharedFolder()
unpack(archiveOf('1ebe0d44', 'excuses'), stored)
const project = projectCopier(stored)

test.skipIf(POSTGRES_BINS.length === 0 || REDIS_BIN === undefined)(
  'a token with bookkeeping and expiring keys fails with the same finding, and passes once the bug is fixed',
  { timeout: 300_000 },
  () => {
    const { token, findings }: Reported = JSON.parse(readFileSync(join(stored, 'reported.json'), 'utf8'))
    const job = { name: 'shop', replay: token! }
    const [buggy, fixed] = runJobs(project(), [job, { ...job, isFixed: true }], ENV)
    expect(buggy!.error).toContain(idOfEntry(findings[0]!))
    expect(fixed).toEqual({})
  },
)
