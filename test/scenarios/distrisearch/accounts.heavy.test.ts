import { expect, test } from 'vitest'
import { executeRun, planRun } from '../../../index.ts'
import { distriSearchAccounts } from '../../../scenarios/distrisearch-accounts.ts'
import { sized } from '../../support/extended.ts'

const SEEDS = Array.from({ length: sized(3, 100) }, (_, index) => index + 1)

const run = (seed: number, settings: object = {}) =>
  executeRun(
    distriSearchAccounts,
    planRun(distriSearchAccounts, seed, { ...distriSearchAccounts.defaults, ...settings }),
  )

test.each(SEEDS)('accounts stay correct and available with seed %i', (seed) => {
  expect(run(seed)).toMatchObject({ verdict: 'ok' })
})

test.each(['accounts-like-files', 'records-like-chunks'])('clients notice %s while two nodes are down', (bug) => {
  expect(run(2, { bug }).violations).toMatchObject([{ property: 'users are served while any two nodes are down' }])
})
