import { expect, test } from 'vitest'
import type { Step } from '../../../nodes/pipeline/declaration/plan.ts'
import { count, sessionOf } from '../../../nodes/pipeline/keeping/keeper.ts'
import { beginResult, nextRows, spill } from '../../../nodes/pipeline/keeping/results.ts'
import { endSession, openStore, syncStore } from '../../../nodes/pipeline/keeping/store.ts'
import type { Context } from '../../../sim/machine/machine.ts'
import { HandContext } from '../support/hand-driven.ts'

const ROWS = [{ key: 'a' }, { key: 'b' }]
const stage = { kind: 'aggregate', from: 'rows', by: ({ key }: { key: string }) => key, merge: (row: object) => row }
const step = { name: 'sums', stage, passes: false } as unknown as Step
const limits = { journalBytes: Infinity, maxEndedSessions: 3 }
const open = (ctx: HandContext) => openStore(ctx as unknown as Context<never>, [step], limits)

test('a power loss while a session ends never leaves the session without its spilled rows', () => {
  const ctx = new HandContext('w1')
  const store = open(ctx)
  const keeper = store.keepers.get(step.name)!
  const session = sessionOf(keeper, 's', 0)
  count(step, session, { kind: 'batch', session: 's', epoch: 0, from: 'rows', lane: 0, sequence: 0, rows: ROWS })
  spill(store, ctx.disk, step, keeper, session, 0)
  syncStore(store, ctx.disk)
  endSession(store, ctx.disk, keeper, 's', { reason: 'done', isNews: false })

  // The removals reach the disk, and the unsynced end of the journal does not.
  const { path, syncedLength } = store.journal
  const after = new HandContext(
    'w1',
    new Map(ctx.disk.files).set(path, ctx.disk.files.get(path)!.slice(0, syncedLength)),
  )
  const { sessions, ended } = open(after).keepers.get(step.name)!
  const results = [...sessions.values()].map((one) => nextRows(beginResult(after.disk, step, one), after.disk, step, 9))
  expect(results).toEqual(ended.has('s') ? [] : [ROWS])
})

test('a stage remembers its latest ended sessions, also after a restart', () => {
  const ctx = new HandContext('w1')
  const store = open(ctx)
  const keeper = store.keepers.get(step.name)!
  for (let session = 0; session < 5; session++)
    endSession(store, ctx.disk, keeper, `s${session}`, { reason: 'done', isNews: false })
  syncStore(store, ctx.disk)

  const { ended } = open(new HandContext('w1', ctx.disk.files)).keepers.get(step.name)!
  expect([...ended.keys()]).toEqual(['s2', 's3', 's4'])
})
