/** The state of a database that is both copied and compared. */
import type { Document } from 'bson'
import { fieldsIn, type Knowledge } from '../knowledge.ts'

export const COPIED_TYPES: ReadonlySet<string> = new Set(['collection', 'timeseries', 'view'])
/** Another process keeps the indexes of these stages, and finds nothing in a collection without one. */
const SEARCH_STAGES = new Set(['$search', '$searchMeta', '$vectorSearch'])
/** The fields with which a pipeline names a further collection. */
const COLLECTION_FIELDS = new Set(['from', 'coll', 'into', '$unionWith', '$out', '$merge'])

/** Names any other state that a command uses. */
export function findUncopiedState(command: string, body: Document, knowledge: Knowledge): string | undefined {
  const fields = [...fieldsIn(body['pipeline'])]
  if (fields.some(([field]) => SEARCH_STAGES.has(field))) return 'a search index'
  const joined = fields.filter(([field]) => COLLECTION_FIELDS.has(field)).map(([, value]) => value)
  for (const name of [body[command], ...joined]) {
    if (typeof name !== 'string') continue
    if (name.startsWith('system.')) return `the collection ${name}`
    const type = knowledge.collections?.get(name)?.type
    if (type !== undefined && !COPIED_TYPES.has(type)) return `the ${type} collection ${name}`
  }
  return undefined
}
