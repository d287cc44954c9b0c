import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrelJsonInProcess } from '../../cli/support/in-process.ts'

const run = (options: string) =>
  petrelJsonInProcess(
    join(import.meta.dirname, 'support/vr'),
    `run vr --bail --no-shrink --jobs 1 ${options}`.split(' '),
  )

test.each(['truncates', 'diskless'])('finds the published flaw "%s" of Viewstamped Replication', async (bug) => {
  const { failures } = await run(`--bug ${bug} --strategy failovers --runs 1000`)
  expect(failures).toMatchObject([{ property: 'linearizable(x)', strategy: 'failovers' }])
})

test('a default sweep of the correct protocol passes, and ends with failovers', async () => {
  const { verdict, passes } = await run('--runs 100')
  expect([verdict, passes[3]]).toMatchObject(['ok', { strategy: 'failovers', runs: 30 }])
})
