import { expect, test } from 'vitest'
import { type Database, mysql, postgres, simulation } from '../../../runner/testing/index.ts'
import { reportOf, useTemporaryReports } from '../../service-checks/script/support.ts'
import { MYSQL_BINS, POSTGRES_BINS } from '../../support/databases.ts'

const ACCOUNTS = 'CREATE TABLE accounts (credits int); INSERT INTO accounts VALUES (0);'
const DEPOSIT = `CREATE FUNCTION deposit(amount int) RETURNS TABLE (balance int)
  AS 'UPDATE accounts SET credits = credits + amount RETURNING credits' LANGUAGE sql`

useTemporaryReports()

/** So few runs reach only the faults that the search tries first, which are those at writes. */
function reportOn(db: Database, DATABASE_URL: string, STATEMENT: string): Promise<string> {
  const api = { run: './support/deposits.mjs', env: { DATABASE_URL, STATEMENT } }
  return reportOf(
    simulation({ services: { db, api }, runs: 5 }, async (sim) => {
      await sim.withFaults(['network'], () => sim.allSettled([fetch('http://api/', { method: 'POST' })]))
      const [account] = await sim.service('db').query<{ credits: number }[]>('SELECT credits FROM accounts')
      if (account!.credits > 10) throw new Error('deposited twice')
    }),
  )
}

test.runIf(POSTGRES_BINS[0])('simulation() loses the reply to a SELECT that writes', async () => {
  const db = postgres({ binaries: POSTGRES_BINS[0], schema: ACCOUNTS + DEPOSIT })
  expect(await reportOn(db, 'postgres://postgres@db/postgres', 'SELECT balance FROM deposit(10)')).toContain(
    'deposited twice',
  )
})

test.runIf(MYSQL_BINS[0])(
  'simulation() loses the reply to a write after a comment with an apostrophe',
  { timeout: 120_000 },
  async () => {
    const statement = "-- the user's balance\nUPDATE accounts SET credits = credits + 10"
    const report = await reportOn(
      mysql({ binaries: MYSQL_BINS[0], schema: ACCOUNTS }),
      'mysql://root@db/test',
      statement,
    )
    expect(report).toContain('deposited twice')
    expect(report).toContain('the response to UPDATE accounts')
  },
)
