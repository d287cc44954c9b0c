/** In a race, the calls to a mock count only if there are more than in any serial order. `mock-log.ts` serves faults. */
import { MOCKS } from '../../search/data/paths.ts'
import type { TableChanges, TrialResult } from '../../search/data/trial.ts'
import { lineOf } from '../../search/run/sources.ts'
import type { MockCalls } from '../../agent/protocol.ts'
import { lineAt } from './log.ts'

export class MockEffects {
  /** By the operations of a trial in any order, and by mock. */
  private readonly mostCalls = new Map<string, Map<number, number>>()
  /** A mock that a single call does not use, such as that of an error log, is not what the call is for. */
  private readonly usedAlone = new Set<number>()

  /** Must be given the serial trials of some operations before their races. */
  addTo(result: TrialResult, counts: readonly MockCalls[]): TrialResult {
    const { kind, operations } = result.trial
    const key = JSON.stringify([...operations].sort())
    const most = this.mostCalls.get(key) ?? new Map<number, number>()
    if (kind === 'serial') {
      this.mostCalls.set(key, most)
      for (const { id, calls } of counts) most.set(id, Math.max(calls, most.get(id) ?? 0))
      for (const { id, calls } of counts) if (operations.length === 1 && calls > 0) this.usedAlone.add(id)
    }
    if (kind !== 'race') return result
    const repeated = counts.filter(({ id, calls }) => this.usedAlone.has(id) && calls > (most.get(id) ?? Infinity))
    const tables = repeated.map(({ id, name, caller, calls }): [string, TableChanges] => {
      const row = { calls, serially: most.get(id), ...(caller && { at: lineOf(lineAt(caller)) }) }
      return [`${MOCKS}/${name}`, { key: [], removed: [], added: [row] }]
    })
    return {
      ...result,
      changes: { ...result.changes, tables: { ...result.changes.tables, ...Object.fromEntries(tables) } },
    }
  }
}
