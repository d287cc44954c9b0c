import { expect, test } from 'vitest'
import { checkJourneys, postgres } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test.runIf(POSTGRES_BINS.length > 0)(
  'a derived request with a wrong token is not taken for an expired login',
  async () => {
    const schema = "CREATE TABLE tokens (value text PRIMARY KEY, uses int); INSERT INTO tokens VALUES ('first', 0)"
    // With several fields, there are enough derived requests to share a world, and this is not the first.
    const requests = [
      {
        method: 'POST',
        path: '/refresh',
        json: { device: 'phone', client: 'web', refreshToken: 'first' },
        status: 200,
      },
    ]
    let resetCosts: unknown
    await checkJourneys({
      services: {
        db: postgres({ schema, binaries: POSTGRES_BINS[0] }),
        api: { run: './apps/refresh.mjs', env: { DATABASE_URL: 'postgres://postgres@db/postgres' } },
      },
      journeys: temporaryFolder({ 'a.json': JSON.stringify({ version: 1, requests }) }),
      onSummary: (summary) => (resetCosts = summary.operations!.resetCosts),
    })
    expect(resetCosts).toEqual([])
  },
  600_000,
)
