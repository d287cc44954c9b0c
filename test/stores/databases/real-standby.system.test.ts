import { setTimeout } from 'node:timers/promises'
import { Client } from 'pg'
import { expect, test } from 'vitest'
import { postgres, simulation } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { startPostgres, startPostgresStandby } from '../../support/real-databases.ts'
import { playCases, SCHEMA } from './support/standby-cases.ts'

async function connected(connectionString: string): Promise<Client> {
  const client = new Client({ connectionString })
  await client.connect()
  return client
}

async function onRealServers(): Promise<Record<string, string[]>> {
  const url = await startPostgres('secret')
  const [primary, monitor] = [await connected(`${url}/postgres`), await connected(`${url}/postgres`)]
  await primary.query(SCHEMA)
  const standbyUrl = `${await startPostgresStandby(url)}/postgres`
  const [standby, control] = [await connected(standbyUrl), await connected(standbyUrl)]
  const until = async (condition: string): Promise<void> => {
    while ((await control.query(`SELECT WHERE ${condition}`)).rowCount === 0) await setTimeout(5)
  }
  let isLagging = false
  const replayed = async (): Promise<void> => {
    // A synchronous commit flushes all earlier records.
    const { rows } = await monitor.query("SELECT pg_logical_emit_message(true, '', '') AS lsn")
    if (!isLagging) await until(`pg_last_wal_replay_lsn() > '${rows[0].lsn}'`)
  }
  try {
    return await playCases({
      primary,
      standby,
      replayed,
      lag: async () => {
        await replayed()
        await control.query('SELECT pg_wal_replay_pause()')
        await until("pg_get_wal_replay_pause_state() = 'paused'")
        isLagging = true
      },
      catchUp: async () => {
        await control.query('SELECT pg_wal_replay_resume()')
        isLagging = false
      },
    })
  } finally {
    await Promise.all([primary, monitor, standby, control].map((client) => client.end()))
  }
}

test.runIf(POSTGRES_BINS.length > 0)('a replica answers like a streaming standby', { timeout: 300_000 }, async () => {
  const real = await onRealServers()
  expect(real['writes']!.join()).toContain('25006 cannot execute INSERT in a read-only transaction')
  expect(real['lagging rows and schema']!.join()).toContain('42P01')

  const db = postgres({ schema: SCHEMA, binaries: POSTGRES_BINS[0] })
  const simulated: unknown[] = []
  await simulation({ services: { db, replica: db.replica() }, runs: 2, onSummary: () => {} }, async (sim) => {
    const [primary, standby] = [
      await connected('postgres://postgres@db'),
      await connected('postgres://postgres@replica'),
    ]
    const lag = (): Promise<void> => sim.service('replica').lag()
    simulated.push(await playCases({ primary, standby, lag, catchUp: () => sim.settle(), replayed: async () => {} }))
    await Promise.all([primary.end(), standby.end()])
  })
  expect(simulated.length).toBeGreaterThan(1)
  for (const outcomes of simulated) expect(outcomes).toEqual(real)
})
