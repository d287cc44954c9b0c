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

const maskedTables = new WeakMap<TableImage, Masked>()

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

/** Joins parts regardless of their order, because the order of rows and tables can depend on random keys. */
function joinUnordered(parts: Masked[]): Masked {
  parts.sort((a, b) => Number(a.text > b.text) - Number(a.text < b.text))
  const text = hashText(parts.map((part) => part.text).join('\n'))
  return { text, generated: parts.flatMap(({ generated }) => generated) }
}

function maskTable(name: string, table: TableImage, nowMs: number): Masked {
  if (!maskedTables.has(table))
    maskedTables.set(table, joinUnordered(table.entries.map(({ rows }) => maskGenerated([name, rows], nowMs))))
  return maskedTables.get(table)!
}

function maskState(state: SavedState, nowMs: number): Masked {
  const tables = [...state.values()].flatMap(({ image }) => [...image.tables])
  const withData = tables.filter(([name, { entries }]) => entries.length > 0 && !listsMigrations(name))
  return joinUnordered(withData.map(([name, table]) => maskTable(name, table, nowMs)))
}

/** Returns the fingerprint of a goal. `context` is any further data that must be equal. */
export function fingerprintGoal(goal: Goal, context: unknown): string {
  const nowMs = Math.max(...goal.requests.map(({ original }) => original.answeredAtMs))
  const requests = maskGenerated([goal.requests.map(describeRequest), context], nowMs)
  const parts = [requests, ...goal.states.map((state) => maskState(state, nowMs))]
  const numbers = new Map<string, number>()
  const generated = parts.flatMap((part) => part.generated)
  for (const value of generated) if (!numbers.has(value)) numbers.set(value, numbers.size)
  return hashText(JSON.stringify([parts.map(({ text }) => text), generated.map((value) => numbers.get(value))]))
}
