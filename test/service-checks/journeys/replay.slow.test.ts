import { createHmac } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { checkJourneys, type JourneysResult, postgres, smtp } from '../../../runner/testing/index.ts'
import { journeyText } from '../../../service-checks/journeys/format/write.ts'
import type { Exchange } from '../../../service-checks/journeys/import/exchange.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { reportOf, useTemporaryReports } from '../script/support.ts'
import { exchange, imported } from './support.ts'

useTemporaryReports()

const TOKEN = '9f86d081884c7d659a2feaa0c55ad015'
const common = { isFromSuite: true, headers: { host: 'blue.shop.test', origin: 'http://blue.shop.test' } }
const ask = exchange('POST /links', {
  ...common,
  status: 202,
  mails: [`Subject: Link\r\n\r\nhttps://blue.shop.test/enter?token=${TOKEN}`],
})
const enter = exchange('POST /enter', { ...common, json: { token: TOKEN } })

async function check(
  name: string,
  exchanges: readonly Exchange[],
  regressions: string[] = [],
): Promise<{ report: string; result?: JourneysResult | undefined }> {
  const schema = 'CREATE TABLE links (hash text PRIMARY KEY); CREATE TABLE visits (id serial PRIMARY KEY)'
  let result: JourneysResult | undefined
  const report = await reportOf(
    checkJourneys({
      name: 'links',
      services: {
        db: postgres({ schema, binaries: POSTGRES_BINS[0] }),
        mail: smtp(),
        api: { run: './apps/links.mjs', env: { DATABASE_URL: 'postgres://postgres@db/postgres' } },
      },
      journeys: temporaryFolder({ [name]: journeyText((await imported(exchanges))[0]!) }),
      exclude: ['POST /links'],
      signRequest: ({ path, body }) => ({
        'X-Seal': createHmac('sha256', 'seal').update(`${path} `).update(body).digest('hex'),
      }),
      regressions,
      onSummary: (summary) => (result = summary.journeys),
    }),
  )
  return { report, result }
}

test.runIf(POSTGRES_BINS.length > 0)(
  'a replay has the recorded host, the token of its own mail and a custom signature, and its token outlives a new recording',
  { timeout: 600_000 },
  async () => {
    const archive = exchange('POST /archive', common)
    const { report, result } = await check('first.json', [ask, enter, archive])
    expect(report).toContain('race: POST /enter || POST /enter')
    expect(result!.broken).toMatchObject([
      { position: 3, cause: { kind: 'schema', message: 'relation "archive" does not exist' } },
    ])

    const token = readFileSync(/PETREL_REPLAY=(\S+\.token)/.exec(report)![1]!, 'utf8').trim()
    const again = await check('second.json', [archive, ask, enter], [token])
    // Without a result the search never began, so it was the token that failed.
    expect(again).toEqual({ report: expect.stringContaining('race: POST /enter || POST /enter'), result: undefined })
  },
)
