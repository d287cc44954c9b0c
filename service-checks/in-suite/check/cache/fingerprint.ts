/** Identifies the requests and the starting rows of a goal, in a way that is equal for equal runs of a suite. */
import { createHash } from 'node:crypto'
import type { HttpHeaders } from '../../../../sim/protocols/http.ts'
import { listsMigrations } from '../../../../stores/databases/data/migration-tables.ts'
import type { TableImage } from '../../../../stores/databases/data/table-copy.ts'
import { fromBase64 } from '../../../agent/protocol.ts'
import type { Goal } from '../goals.ts'
import type { SavedState } from '../../hub/requests.ts'
import type { Sendable } from '../../trials/calls.ts'
import { type Masked, maskGenerated } from './generated-values.ts'

/** These headers follow from the body or the connection. */
const DERIVED_HEADERS = new Set(['content-length', 'date', 'etag', 'connection', 'keep-alive'])

/** The random values of each of some rows that are equal apart from those values, such as the sessions of two users. */
type AlikeRows = readonly Masked['generated'][]

interface MaskedRows {
  /** Independent of the order of rows and tables, which can depend on random keys. */
  readonly hash: string
  readonly groups: readonly AlikeRows[]
}

const maskedTables = new WeakMap<TableImage, MaskedRows>()

export function hashText(text: string | Buffer): string {
  return createHash('sha256').update(text).digest('base64')
}

function describeMessage(headers: HttpHeaders, body: Uint8Array): unknown {
  return [headers.filter(([name]) => !DERIVED_HEADERS.has(name)), Buffer.from(body).toString('latin1')]
}

function describeRequest({ request, original, expectedStatus }: Sendable): unknown {
  const { method, path, headers, body } = request
  const providerResponses = original.calls.map(({ response }) => [
    response.status,
    describeMessage(response.headers, response.body),
  ])
  const outcome = [original.status, expectedStatus, original.writes]
  return [method, path, describeMessage(headers, fromBase64(body)), outcome, providerResponses]
}

function sortByText<Item>(items: readonly Item[], textOf: (item: Item) => string): Item[] {
  const withTexts = items.map((item) => ({ item, text: textOf(item) }))
  withTexts.sort((a, b) => Number(a.text > b.text) - Number(a.text < b.text))
  return withTexts.map(({ item }) => item)
}

function maskTable(name: string, table: TableImage, nowMs: number): MaskedRows {
  const known = maskedTables.get(table)
  if (known !== undefined) return known
  const unsorted = table.entries.map(({ rows }) => maskGenerated([name, rows], nowMs))
  const rows = sortByText(unsorted, ({ text }) => text)
  const hash = hashText(rows.map(({ text }) => text).join('\n'))
  const withRandomValues = rows.filter(({ generated }) => generated.length > 0)
  const byText = Map.groupBy(withRandomValues, ({ text }) => text)
  const groups = Array.from(byText.values(), (alike) => alike.map(({ generated }) => generated))
  maskedTables.set(table, { hash, groups })
  return { hash, groups }
}

function maskState(state: SavedState, nowMs: number): MaskedRows {
  const tables = [...state.values()].flatMap(({ image }) => [...image.tables])
  const withData = tables.filter(([name, { entries }]) => entries.length > 0 && !listsMigrations(name))
  const unsorted = withData.map(([name, table]) => maskTable(name, table, nowMs))
  const masked = sortByText(unsorted, ({ hash }) => hash)
  return { hash: masked.map(({ hash }) => hash).join(), groups: masked.flatMap(({ groups }) => groups) }
}

/**
 * Numbers random values by their first appearance, which keeps only which of them are equal. Small groups come first, so
 * that the rows of a larger one can be ordered by the rows that they refer to.
 */
function numberValues(groups: readonly AlikeRows[]): readonly number[] {
  const numbers = new Map<string, number>()
  const numberOf = (value: string): number => {
    if (!numbers.has(value)) numbers.set(value, numbers.size)
    return numbers.get(value)!
  }
  const knownReferences = (row: Masked['generated']): string => row.map((value) => numbers.get(value)).join()
  const smallestFirst = [...groups].sort((a, b) => a.length - b.length)
  return smallestFirst.flatMap((rows) => sortByText(rows, knownReferences).flat().map(numberOf))
}

/** Returns the fingerprint of a goal. `context` is any further data that must be equal. */
export function fingerprintGoal(goal: Goal, context: unknown): string {
  const nowMs = Math.max(...goal.requests.map(({ original }) => original.answeredAtMs))
  const requests = maskGenerated([goal.requests.map(describeRequest), context], nowMs)
  const states = goal.states.map((state) => maskState(state, nowMs))
  const numbers = numberValues([[requests.generated], ...states.flatMap(({ groups }) => groups)])
  return hashText(JSON.stringify([requests.text, states.map(({ hash }) => hash), numbers]))
}
