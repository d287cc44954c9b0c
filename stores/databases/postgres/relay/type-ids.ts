/**
 * Translates the ids of types, which differ in a restored dump. Drivers have cached the ids of the original, so they
 * must see only those.
 */
import type { StoreQuery } from '../../../contract/service-provider.ts'
import type { Message } from './messages.ts'

/** The first id of a user's type. Lower ids are the same in every database. */
const FIRST_USER_ID = 16_384
const TYPES = `SELECT oid::text AS id, format('%s.%I', typnamespace::regnamespace, typname) AS name FROM pg_type WHERE oid >= ${FIRST_USER_ID}`
/** The sizes of fields in Parse, ParameterDescription and RowDescription. */
const BYTES = { count: 2, id: 4, beforeColumnType: 6, afterColumnType: 8 }

export class TypeIds {
  private readonly copyIds = new Map<number, number>()
  private readonly originalIds = new Map<number, number>()

  async learn(queryOriginal: StoreQuery, queryCopy: StoreQuery): Promise<void> {
    const originalTypes = await queryOriginal<{ id: string; name: string }[]>(TYPES)
    const idsByName = new Map(originalTypes.map(({ id, name }) => [name, Number(id)]))
    for (const { id, name } of await queryCopy<typeof originalTypes>(TYPES)) {
      const originalId = idsByName.get(name)
      if (originalId === undefined) continue
      this.copyIds.set(originalId, Number(id))
      this.originalIds.set(Number(id), originalId)
    }
  }

  translateRequest(message: Message): Message {
    return message.type === 'P' ? replaceIds(message, this.copyIds) : message
  }

  translateReply(message: Message): Message {
    return message.type === 'T' || message.type === 't' ? replaceIds(message, this.originalIds) : message
  }
}

function replaceIds(message: Message, replacements: ReadonlyMap<number, number>): Message {
  const body = Buffer.from(message.body)
  for (const offset of locateIds(message.type, body)) {
    const id = body.readUInt32BE(offset)
    body.writeUInt32BE(replacements.get(id) ?? id, offset)
  }
  return { ...message, body }
}

function* locateIds(type: string, body: Buffer): Iterable<number> {
  const skipString = (start: number): number => body.indexOf(0, start) + 1 || body.length
  let offset = BYTES.count + (type === 'P' ? skipString(skipString(0)) : 0)
  for (;;) {
    if (type === 'T') offset = skipString(offset) + BYTES.beforeColumnType
    if (offset + BYTES.id > body.length) return
    yield offset
    offset += BYTES.id + (type === 'T' ? BYTES.afterColumnType : 0)
  }
}
