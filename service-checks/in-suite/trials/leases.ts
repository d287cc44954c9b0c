/** Time does not pass in a running suite, so the leases that a fault has left on the copies are made to expire. */
import { type Ageing, ageText } from '../../../stores/databases/data/ageing.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { Period } from '../../search/data/instants.ts'
import type { Changes } from '../../search/data/trial.ts'

type Tables = Changes['tables']

/**
 * The longest lease that is made to expire. A lease that lasts longer keeps a client out for long enough to be a
 * finding.
 */
const MAX_LEASE_MS = 300_000
/** A margin for times that are rounded to seconds. */
const MARGIN_MS = 2000

/**
 * Chooses which times to move back, and how far. The period covers the clocks of the application and of the servers
 * during the trial.
 */
export function planAgeing([beganMs, nowMs]: Period): Ageing {
  const byMs = MAX_LEASE_MS + MARGIN_MS
  return { fromMs: beganMs - MARGIN_MS, untilMs: nowMs + byMs, byMs }
}

/** Remembers the times that Petrel has moved, so that the judge sees what the application has written. */
export class AgedCells {
  private readonly originals = new Map<string, unknown>()

  /** `tables` are the changes before they were aged. */
  constructor(tables: Tables, ageing: Ageing) {
    for (const [table, { added }] of Object.entries(tables))
      for (const [column, value] of added.flatMap((row) => Object.entries(row))) {
        const cell = JSON.stringify([table, column, value])
        const aged = ageText(cell, ageing)
        if (aged !== cell) this.originals.set(aged, value)
      }
  }

  restore(tables: Tables): Tables {
    const restored = Object.entries(tables).map(([table, changes]) => {
      const added = changes.added.map((row) => this.restoreRow(table, row))
      return [table, { ...changes, added }] as const
    })
    return Object.fromEntries(restored)
  }

  private restoreRow(table: string, row: StoredRow): StoredRow {
    const cells = Object.entries(row).map(([column, value]) => {
      const original = this.originals.get(JSON.stringify([table, column, value]))
      return [column, original ?? value] as const
    })
    return Object.fromEntries(cells)
  }
}
