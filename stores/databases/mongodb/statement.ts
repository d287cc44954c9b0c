/** Describes one MongoDB command for the explanation of a finding. */
import type { Document } from 'bson'
import type { Statement } from '../../contract/statements.ts'
import type { StatementOutline } from '../../contract/data-access.ts'
import { isDocument } from './filters.ts'

const READS = new Set(['find', 'count', 'distinct', 'aggregate'])

export function describeCommand(name: string, body: Document): Statement {
  const writes: unknown = body['updates'] ?? body['deletes']
  const [write, ...others] = Array.isArray(writes) ? (writes as (Document | null)[]) : []
  const filter: unknown = write?.['q'] ?? body['filter'] ?? body['query']
  const update: unknown = write?.['u'] ?? body['update']
  const isUpsert = (write ?? body)['upsert'] === true
  const assigned: unknown = isDocument(update) ? update['$set'] : undefined
  return {
    store: 'mongodb',
    verb: others.length > 0 || isUpsert ? 'other' : verbOf(name, body),
    matches: isDocument(filter) ? matchedFields(filter) : undefined,
    overwrites: isDocument(assigned) ? Object.keys(assigned) : undefined,
    isAggregate: READS.has(name) && name !== 'find',
  }
}

export function outlineCommand(name: string, body: Document): StatementOutline {
  const collection: unknown = body[name]
  const tables = typeof collection === 'string' ? [{ name: collection.toLowerCase(), isInsert: name === 'insert' }] : []
  const assigned = (describeCommand(name, body).overwrites ?? []).map((field) => field.toLowerCase())
  return { tables, assigned, columns: { values: 'all', sortKeys: [] } }
}

function verbOf(name: string, body: Document): Statement['verb'] {
  if (READS.has(name)) return 'read'
  if (name === 'insert' || name === 'update' || name === 'delete') return name
  if (name.toLowerCase() === 'findandmodify') return body['remove'] === true ? 'delete' : 'update'
  return name === 'commitTransaction' ? 'commit' : name === 'abortTransaction' ? 'rollback' : 'other'
}

function matchedFields(filter: Document): readonly string[] | undefined {
  const fields = Object.entries(filter)
  const isPlain = fields.every(([field, value]) => !field.startsWith('$') && value !== null && !isDocument(value))
  return isPlain && fields.length > 0 ? fields.map(([field]) => field) : undefined
}
