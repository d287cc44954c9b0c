import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { EXTENDED, sized } from '../../support/extended.ts'
import { useTemporaryReports } from '../script/support.ts'
import { checkCase, HAS_DATABASES } from './support/cases.ts'

useTemporaryReports()

/** The names and magnitudes include those that suggest a log, an id or a time. */
const services = fc.record({
  bug: fc.constantFrom('race', 'half done', 'none'),
  table: fc.constantFrom('accounts', 'audit_log', 'sessions', '"Jobs"', '"订单"'),
  column: fc.constantFrom('balance', 'user_id', 'updated_at', '"nextSeq"', 'random'),
  start: fc.oneof(
    fc.constantFrom(0, 710_100_001, 750_000_000, 1_700_000_000, 1_700_000_000_000),
    fc.integer({ min: -1e9, max: 1e9 }),
  ),
  size: fc.constantFrom(1, 1237, 4096, 3_667_001),
  spelling: fc.constantFrom('plain', 'commented', 'nested', 'hidden'),
  hasNeighbour: fc.boolean(),
})
const FINDINGS = { race: ['race: move || move'], 'half done': ['half done: move'], none: [] }

test.runIf(HAS_DATABASES)(
  'a verdict survives other names, magnitudes, spellings, seeds, neighbours and pruning',
  { timeout: 900_000 },
  async () => {
    await fc.assert(
      fc.property(services, fc.integer({ min: 1, max: 1e6 }), fc.boolean(), async (service, seed, mayPrune) => {
        // An extended test repeats each pruned check without pruning.
        const prune = EXTENDED || mayPrune
        const { verdict, ids } = await checkCase('generated', false, { seed, prune }, service)
        expect([verdict, ids]).toEqual([service.bug === 'none' ? 'PASS' : 'FAIL', FINDINGS[service.bug]])
      }),
      { numRuns: sized(2, 24), endOnFailure: true },
    )
  },
)
