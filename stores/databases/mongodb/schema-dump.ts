import type { Document } from 'bson'
import type { StoreQuery } from '../../contract/service-provider.ts'
import type { DatabaseAddress } from '../definition.ts'
import { listCollections } from './catalog.ts'

/** The commands that create the views, the validators and the indexes. Other collections appear when they are written. */
export async function dumpSchema(_address: DatabaseAddress, query: StoreQuery): Promise<string> {
  const commands: Document[] = []
  const collections = [...(await listCollections(query))].sort((a, b) => (a.name < b.name ? -1 : 1))
  for (const { name, type, options } of collections) {
    if (Object.keys(options).length > 0) commands.push({ create: name, ...options })
    const all = type === 'view' ? [] : await query<Document[]>('listIndexes', [{ listIndexes: name }])
    const indexes = all
      .filter((index) => index['name'] !== '_id_' && index['clustered'] !== true)
      .map(({ v: _version, ns: _namespace, ...index }) => index)
    if (indexes.length > 0) commands.push({ createIndexes: name, indexes })
  }
  return `${JSON.stringify(commands, undefined, 2)}\n`
}
