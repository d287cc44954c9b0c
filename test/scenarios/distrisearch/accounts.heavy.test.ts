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

test('accounts with only the three replicas of a file are unavailable while two nodes are down', () => {
  expect(run(2, { bug: 'accounts-like-files' }).violations).toMatchObject([
    { property: 'users are served while any two nodes are down', summary: expect.stringContaining('.access/') },
  ])
})
