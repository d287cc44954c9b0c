import { Client } from 'pg'
import { expect } from 'vitest'
import { executeRun, outsidePromises, planRun, type RunResult } from '../../../../index.ts'
import { type Database, defineSimulation, type SimulationBody } from '../../../../runner/testing/index.ts'

export function runOnce(db: Database, body: SimulationBody, seed = 1): Promise<RunResult> {
  const scenario = defineSimulation({ name: 'database', services: { db } }, body)
  return outsidePromises(() =>
    executeRun(scenario, planRun(scenario, seed, scenario.defaults), { verify: true, trace: true }),
  )
}

/** The body must pass twice with the same bytes. The second run also shows that the first left nothing behind. */
export async function passes(db: Database, body: SimulationBody, seed = 1): Promise<RunResult> {
  const first = await runOnce(db, body, seed)
  expect(first.violations).toEqual([])
  const second = await runOnce(db, body, seed)
  expect(second.violations).toEqual([])
  expect(second.contents).toEqual(first.contents)
  return first
}

/** What the body returns with each of the first seeds. */
export async function resultsOfSeeds(db: Database, count: number, body: SimulationBody): Promise<unknown[]> {
  const results: unknown[] = []
  for (let seed = 1; seed <= count; seed++) await passes(db, async (sim) => (results[seed - 1] = await body(sim)), seed)
  return results
}

export function notesOf({ trace }: RunResult): readonly { readonly event: string; readonly detail?: unknown }[] {
  return trace!.events.filter(({ node }) => node === 'db').flatMap(({ notes }) => notes)
}

/** Connects to `db`. Each query gives the first value of its last statement, or the code of its error. */
export async function session(database = 'postgres', user = 'postgres'): Promise<(sql: string) => Promise<unknown>> {
  const client = new Client(`postgres://${user}@db/${database}`).on('error', () => {})
  await client.connect()
  return (sql) =>
    client.query(sql).then(
      (result) => Object.values([result].flat().at(-1)!.rows[0] ?? {})[0],
      (error: Error & { code?: string }) => `error ${error.code ?? error.message}`,
    )
}
