/** What only the whole suite shows about a finding: whether any request reads its log, and whether its index holds. */
import type { Guess } from '../../results/excuses.ts'
import type { OperationFinding, WarningReason } from '../../results/operation-results.ts'
import type { TableImage } from '../../../stores/databases/data/table-copy.ts'
import { distinct } from '../../search/data/lists.ts'
import {
  isBookkeeping,
  isHistory,
  isOnlySortKey,
  routesLoggingTo,
  routesReading,
  type RouteTableUse,
  usesOfRoute,
} from '../../search/data/table-use.ts'
import { entryForErrors } from '../../search/explain/known.ts'
import { withTestedIndex } from '../../search/explain/unique-index.ts'
import type { ObservedRequest } from '../hub/requests.ts'

/** Bounds the memory for a long suite. The images of a table share their unchanged rows. */
const MAX_IMAGES_PER_TABLE = 500

/** Keeps a guess if it is still among the reasons of its warning. A log may have turned out to be a history. */
function reviseGuess(guess: Guess, reasons: readonly WarningReason[]): readonly Guess[] {
  const kinds = new Set<string>(reasons.map(({ kind }) => kind))
  if (kinds.has(guess.rule)) return [guess]
  return guess.rule === 'log' && kinds.has('history') ? [{ ...guess, rule: 'history' }] : []
}

export class Hindsight {
  private readonly uses = new Map<string, RouteTableUse>()
  private readonly images = new Map<string, Set<TableImage>>()

  add(request: Pick<ObservedRequest, 'route' | 'isRead' | 'taken' | 'before' | 'after'>): void {
    const { route, isRead, taken, before, after } = request
    const steps = taken.map(({ service, access }) => ({ ...access(), to: service }))
    for (const use of usesOfRoute(route, isRead, steps)) this.uses.set(JSON.stringify(use), use)
    for (const { service, image } of [...before.values(), ...after.values()])
      for (const [name, table] of image.tables) {
        const images = this.images.get(`${service}/${name}`) ?? new Set()
        if (images.size < MAX_IMAGES_PER_TABLE) this.images.set(`${service}/${name}`, images.add(table))
      }
  }

  /** A finding is bookkeeping if it shows only writes that many routes make before their own work. */
  isBookkeeping({ warningReasons = [] }: OperationFinding): boolean {
    return (
      warningReasons.length > 0 &&
      warningReasons.every((reason) => reason.kind === 'bookkeeping' && this.stands(reason))
    )
  }

  review(finding: OperationFinding): OperationFinding {
    const cause = withTestedIndex(finding.cause, (table) =>
      Array.from(this.images.get(table) ?? [], ({ entries }) => entries.flatMap(({ rows }) => rows)),
    )
    const reasons = (finding.warningReasons ?? []).flatMap((reason) => this.reviewReason(reason))
    if (reasons.every((reason) => reason !== undefined)) {
      const guesses = finding.guesses?.flatMap((guess) => reviseGuess(guess, reasons))
      return { ...finding, cause, guesses, warningReasons: distinct(reasons) }
    }
    return {
      ...finding,
      cause,
      severity: 'error',
      // Rows that only tell of a request still rank last, even if they are read.
      damage:
        finding.warningReasons?.some(({ kind }) => kind === 'sort key' || kind === 'bookkeeping') === true
          ? 'data'
          : finding.damage,
      warningReasons: [],
      guesses: [],
      failsCheck: true,
      isPossiblyHarmless: false,
      hints: [],
      known: finding.known.map(entryForErrors),
    }
  }

  /** Returns the reasons that take the place of one. Undefined stands for a reason that no longer excuses its finding. */
  private reviewReason(reason: WarningReason): readonly (WarningReason | undefined)[] {
    if (this.stands(reason)) return [reason]
    if ('otherwise' in reason && reason.otherwise !== undefined)
      return reason.otherwise.flatMap((other) => this.reviewReason(other))
    return [this.asHistory(reason)]
  }

  private asHistory(reason: WarningReason): WarningReason | undefined {
    const isShown =
      reason.kind === 'log' && reason.mayBeShown === true && isHistory(reason.table, [...this.uses.values()])
    return isShown ? { kind: 'history', table: reason.table } : undefined
  }

  private stands(reason: WarningReason): boolean {
    if (reason.kind === 'sort key') return isOnlySortKey(reason.table, reason.column, [...this.uses.values()])
    if (reason.kind === 'bookkeeping') return isBookkeeping(reason, [...this.uses.values()])
    if (reason.kind === 'unnoticed') {
      const readers = reason.tables.flatMap((table) => routesReading(table, [...this.uses.values()]))
      return readers.every((route) => reason.routes.includes(route))
    }
    if (reason.kind !== 'log') return true
    const routes = routesLoggingTo(reason.table, [...this.uses.values()])
    return routes.length >= (reason.evidence === 'shared log' ? 2 : 1)
  }
}
