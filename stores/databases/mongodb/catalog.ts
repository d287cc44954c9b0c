import type { Document } from 'bson'
import type { StoreQuery } from '../../contract/service-provider.ts'

/** The user's collections and views, by name. Without `$db`, those of the connection's database. */
export async function listCollections(query: StoreQuery, $db?: string): Promise<readonly Document[]> {
  const all = await query<Document[]>('listCollections', [$db === undefined ? {} : { $db }])
  return all.filter(({ name }) => !name.startsWith('system.')).sort((a, b) => (a['name'] < b['name'] ? -1 : 1))
}

/** The type of a listed collection. The server lists an encrypted one as ordinary, although it refuses plain writes. */
export function typeOfCollection({ type, options }: Document): string {
  return options.encryptedFields === undefined ? type : 'encrypted'
}
