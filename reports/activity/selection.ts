import type { Violation } from '../../checks/verdict.ts'
import { groupsOf, hasProblem, type Step, stepText } from './step.ts'

/** A step in the context of a failure. */
export interface Row extends Step {
  /** The distance to the nearest step that matters. Infinity for routine and periodic steps. */
  rank: number
  /** How often a periodic step occurs; set on its first occurrence. */
  repeats?: number
  /** Its part in the cause of a finding, such as `1. stale read`. */
  mark?: string | undefined
  /** True if it came before the trial of a finding. */
  isSetup?: boolean
  /** True if its preview must not be cut. */
  isWhole?: boolean
}

/** A shorter run fits on a screen, so nothing in it is folded. */
const MIN_ROWS_TO_FOLD = 20
const MIN_REPEATS = 4
/** Identical requests that are closer together are concurrent, not periodic. */
const MIN_PERIOD_US = 20_000
/** Two executions may be an attempt and its retry. */
const MIN_BACKGROUND_REPEATS = 3
const PAUSE_US = 100_000
const PAUSE_DISTANCE = 6
const MAX_PROMOTED = 8
/** Enough rows for a write, its sync and rename, and what a power loss made of them. */
const MAX_FILE_ROWS = 6
const SQL_WRITE = /(?:^|[();/] ?)(?:INSERT|UPDATE|DELETE|MERGE|TRUNCATE) /i

/** The steps up to the violation, ranked by how much they are likely to explain it. */
export function rankedRows(steps: readonly Step[], violation: Violation | undefined): readonly Row[] {
  const conflict = violation?.operations ?? []
  const clients = new Set(steps.filter(({ kind }) => kind === 'operation').map(({ node }) => node))
  const rows = steps
    .filter(({ event }) => event <= (violation?.atEvent ?? Infinity))
    .map((step, index): Row => {
      const number = conflict.indexOf(step.operation ?? NaN) + 1
      const isEmptyPhase = step.type === 'window-end' && steps[index + 1]?.kind === 'phase'
      const isRoutine = step.isRoutine === true || isEmptyPhase || (step.type === 'exit' && clients.has(step.node))
      return {
        ...step,
        isRoutine,
        title: number > 0 ? `T${number} ${step.title}` : step.title,
        rank: isRoutine ? Infinity : 0,
      }
    })
  const groups = groupsOf(rows, (row) => row.group ?? row)
  const inConflict = rowsOfOperations(rows, conflict)
  if (rows.filter(({ rank }) => rank === 0).length > MIN_ROWS_TO_FOLD)
    foldPeriodic(groups.filter((group) => !group.some((row) => inConflict.has(row))))
  const changed = rows.filter(({ change, kind }) => change !== undefined && kind !== 'log').slice(0, MAX_PROMOTED)
  const anchors = new Set([...inConflict, ...troubledRows(rows, groups), ...changed])
  const live = rows.filter(({ rank }) => rank === 0)
  let distance = 0
  // The distance between adjacent rows. A long pause adds to it, because steps across one are less likely related.
  const stride = (row: Row, neighbour: Row = row): number =>
    Number(row.kind !== 'log') + (Math.abs(row.atUs - neighbour.atUs) > PAUSE_US ? PAUSE_DISTANCE : 0)
  let isTail = true
  for (const [index, row] of [...live.entries()].reverse()) {
    isTail &&= !anchors.has(row)
    row.rank = distance = anchors.has(row) ? 0 : distance + stride(row, isTail ? row : live[index + 1])
  }
  distance = Infinity
  for (const [index, row] of live.entries()) {
    // Rows after an important step count as half as distant, because its consequences explain the most.
    distance = anchors.has(row) ? 0 : distance + stride(row, live[index - 1]) / 2
    row.rank = inConflict.has(row) ? -1 : Math.min(row.rank, distance)
  }
  const background = backgroundRows(rows, groups)
  // Many statements from one line are the internals of a library, such as a job queue.
  const statements = live.filter((row) => row.kind === 'statement' && !anchors.has(row))
  for (const alike of groupsOf(statements, (row) => `${row.source?.file}:${row.source?.line} ${background.has(row)}`))
    if (alike.length > MIN_REPEATS) for (const row of alike) row.rank = 3 * row.rank + alike.length
  const keepAlives = new Set(
    groupsOf(
      live.filter(({ kind }) => kind === 'message'),
      wording,
    )
      .filter((alike) => alike.length >= MIN_BACKGROUND_REPEATS || alike[0]!.repeats !== undefined)
      .flat(),
  )
  demote(
    live,
    (row) => keepAlives.has(row) && !anchors.has(row),
    ({ kind }) => kind !== 'log',
  )
  // A heartbeat is also a write, so it ranks between the other writes and the polls.
  demote(live, (row) => background.has(row), isWrite)
  demote(live, (row) => background.has(row) && !isWrite(row), isWrite)
  const surplus = surplusRows(live)
  demote(
    live,
    (row) => surplus.has(row) && !anchors.has(row),
    ({ kind }) => kind !== 'log',
  )
  demote(
    live,
    ({ kind }) => kind === 'log',
    ({ kind }) => kind !== 'log',
  )
  promote(live)
  demoteSurplusFiles(live)
  for (const row of rows) if (row.isKey === true) row.rank = -1
  for (const group of groups) {
    const rank = Math.min(...group.map((row) => row.rank))
    for (const row of group) row.rank = rank
  }
  return rows
}

/**
 * The first problems and the first differences from the run without faults explain the later ones, so they come before
 * rows that are merely close. A problem in a transaction needs its start, its writes and its end.
 */
function promote(rows: readonly Row[]): void {
  const troubled = rows.filter((row) => row.kind === 'fault' || hasProblem(row))
  const first = groupsOf(troubled, ({ problem, title }) => (problem ?? title).replaceAll(/[\d.]+/g, ''))
    .flatMap((alike) => alike.slice(0, 2))
    .slice(0, MAX_PROMOTED)
  const context = first.flatMap((row) => {
    const transaction = transactionOf(row, rows)
    return [...transaction.slice(0, 1), ...transaction.filter(isWrite).slice(0, 2), ...transaction.slice(-1)]
  })
  // The same write elsewhere is probably the retry.
  const writes = new Set(context.filter(isWrite).map(({ title }) => title))
  const retries = rows.filter((row) => writes.has(row.title) && row.order > first[0]!.order).slice(0, MIN_REPEATS)
  const changed = rows.filter(({ change }) => change !== undefined).slice(0, MAX_PROMOTED)
  for (const row of [...first, ...context]) row.rank = Math.min(row.rank, -0.5)
  for (const row of [...changed, ...retries]) row.rank = Math.min(row.rank, 0)
}

/**
 * Demotes the file rows beyond `MAX_FILE_ROWS`. A protocol that saves after every message would otherwise fill the
 * trace with its files.
 */
function demoteSurplusFiles(rows: readonly Row[]): void {
  if (!rows.some(({ kind }) => kind === 'message')) return
  const files = rows.filter(({ kind }) => kind === 'file')
  files.sort((a, b) => Number(hasProblem(b)) - Number(hasProblem(a)) || a.rank - b.rank)
  const surplus = new Set(files.slice(MAX_FILE_ROWS))
  demote(
    rows,
    (row) => surplus.has(row),
    ({ kind }) => kind !== 'log',
  )
}

/** Of the messages and statements that differ only in their numbers, all but the best-ranked few. */
function surplusRows(rows: readonly Row[]): ReadonlySet<Row> {
  const texts = rows.filter(({ kind, binary }) => (kind === 'message' || kind === 'statement') && binary === undefined)
  // What happens exactly twice may be a duplicate.
  const others = groupsOf(texts, wording).flatMap((same) => (same.length === 2 ? [] : same))
  others.sort((a, b) => a.rank - b.rank)
  return new Set(
    groupsOf(others, (row) => wording(row).replaceAll(/\d+/g, '')).flatMap((alike) => alike.slice(MIN_REPEATS)),
  )
}

function wording({ node, to, title, preview }: Row): string {
  return `${node} ${to} ${title} ${preview}`
}

/** The statements of the transaction that a row is part of or ends. */
function transactionOf({ lane, order }: Row, rows: readonly Row[]): readonly Row[] {
  const transaction: Row[] = []
  for (const row of rows) {
    if (lane === undefined || row.lane !== lane || row.inTransaction === undefined) continue
    if (transaction.length === 0 && row.order > order) break
    transaction.push(row)
    if (row.inTransaction) continue
    if (row.order >= order) break
    transaction.length = 0
  }
  return transaction
}

/** At most `maxRows` of the best-ranked rows. Later rows win a tie. */
export function keyRows(rows: readonly Row[], maxRows: number): ReadonlySet<Row> {
  const ranked = rows
    .filter(({ rank }) => rank < Infinity)
    .reverse()
    .sort((a, b) => a.rank - b.rank)
  return new Set(
    groupsOf(ranked, (row) => row.group ?? row)
      .flat()
      .slice(0, maxRows),
  )
}

/** Ranks the rows that match `yields` after all other preferred rows, keeping their order. */
function demote(rows: readonly Row[], yields: (row: Row) => boolean, isPreferred: (row: Row) => boolean): void {
  const offset = rows.reduce((max, row) => (isPreferred(row) && !yields(row) ? Math.max(max, row.rank + 1) : max), 0)
  for (const row of rows) if (yields(row)) row.rank += offset
}

function isWrite({ kind, title, changedRows }: Row): boolean {
  return kind === 'statement' && changedRows !== 0 && SQL_WRITE.test(title)
}

/**
 * Statements that a service repeats, apart from their values, even when it is not handling a request. Whole transactions
 * are compared, because a poll has the same BEGIN and COMMIT as any other transaction.
 */
function backgroundRows(rows: readonly Row[], groups: readonly (readonly Row[])[]): ReadonlySet<Row> {
  const requests = groups.filter(([row]) => row!.kind === 'request')
  const isIdle = ({ node, order }: Row): boolean =>
    !requests.some((group) => group[0]!.to === node && group[0]!.order < order && order < group.at(-1)!.order)
  const open = new Map<string | undefined, Row | undefined>()
  const statements = rows.filter(({ kind, lane }) => kind === 'statement' && lane !== undefined)
  const transactions = groupsOf(statements, (row) => {
    const first = open.get(row.lane) ?? row
    open.set(row.lane, row.inTransaction === true ? first : undefined)
    return first
  })
  const shape = ({ node, title, result }: Row): string =>
    `${node} ${title} ${result}`.replace(/'[^']*'|: "[^"]*"|\b(?!0 rows)\d+/g, '')
  return new Set(
    groupsOf(transactions, (transaction) => transaction.map(shape).join())
      .filter((alike) => alike.filter(([row]) => isIdle(row!)).length >= MIN_BACKGROUND_REPEATS)
      .flat()
      .filter((transaction) => !transaction.some(hasProblem))
      .flat(),
  )
}

/** The conflicting operations, with what their clients sent meanwhile. */
function rowsOfOperations(rows: readonly Row[], operations: readonly number[]): ReadonlySet<Row> {
  const busy = new Set<string | undefined>()
  return new Set(
    rows.filter(({ kind, node, operation, result }) => {
      if (operation === undefined) return kind === 'request' && busy.has(node)
      if (operations.includes(operation) && result === undefined) busy.add(node)
      else busy.delete(node)
      return operations.includes(operation)
    }),
  )
}

/** Faults and their victims, and other attempts at the same thing: a retry, or the write that a power loss discarded. */
function troubledRows(rows: readonly Row[], groups: readonly (readonly Row[])[]): readonly Row[] {
  const attempt = ({ title, preview }: Row): string => `${title} ${preview}`
  const failed = new Set(
    groups
      .filter((group) => group.some(hasProblem))
      .flat()
      .filter(({ kind, title }) => kind !== 'response' && !/^(?:BEGIN|START|MULTI|COMMIT|ROLLBACK|EXEC)\b/i.test(title))
      .map(attempt),
  )
  const attempts = groupsOf(
    rows.filter((row) => failed.has(attempt(row))),
    attempt,
  ).flatMap((alike) => {
    const failure = Math.max(0, alike.findIndex(hasProblem))
    return alike.slice(Math.max(0, failure - 1), failure + MIN_REPEATS)
  })
  return [...rows.filter((row) => row.kind === 'fault' || hasProblem(row)), ...attempts]
}

/** Keeps only the first of the polls and heartbeats that had the same outcome, apart from timestamps and durations. */
function foldPeriodic(groups: readonly (readonly Row[])[]): void {
  const foldable = groups.filter(
    ([row]) =>
      !['fault', 'phase', 'operation'].includes(row!.kind) &&
      row!.inTransaction !== true &&
      !/^(?:COMMIT|ROLLBACK|EXEC)\b/i.test(row!.title),
  )
  const signature = (row: Row): string =>
    `${row.node} ${row.to} ${row.binary} ${stepText(row).replace(/\d{10,}|\d\d:\d\d:[\d.]+|[\d.]+ m?s\b/g, '')}`
  for (const alike of groupsOf(foldable, (group) => group.map(signature).join())) {
    const repeated = alike.filter(
      ([row], index) => index > 0 && row!.atUs - alike[index - 1]![0]!.atUs >= MIN_PERIOD_US,
    )
    if (repeated.length + 1 < MIN_REPEATS) continue
    const [first] = alike[0]!
    first!.repeats = repeated.length + 1
    const isEqual = repeated.every(([row]) => row!.title === first!.title && row!.preview === first!.preview)
    if (!isEqual) Object.assign(first!, { remark: 'the others have other times or numbers' })
    for (const row of repeated.flat()) if (row.change === undefined) row.rank = Infinity
  }
}
