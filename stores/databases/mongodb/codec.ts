import { type Document, EJSON, serialize } from 'bson'
import { batchOf, errorOf, mongodbDecoder, OP_MSG } from '../../../sim/protocols/mongodb.ts'
import type { Outcome, QueryCodec } from '../engine/driver.ts'

/** As the second parameter of a query, it keeps the BSON types of numbers in the result. */
export const EXACT: unique symbol = Symbol('exact')
/** The header, the flags and the kind of the only section. */
const HEAD_BYTES = 21
const ALL = { batchSize: 2 ** 31 - 1 }
const DEFAULT_FIELDS: Readonly<Record<string, Document>> = { find: ALL, aggregate: { cursor: ALL } }

/** Converts values such as an ObjectId of the user's driver, because bson rejects those of its other major versions. */
function adopted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(adopted)
  if (Object.prototype.toString.call(value) !== '[object Object]') return value
  const document = value as Document
  if (typeof document['toExtendedJSON'] === 'function')
    return EJSON.deserialize(document['toExtendedJSON']({ relaxed: false }), { relaxed: false })
  return Object.fromEntries(Object.entries(document).map(([key, item]) => [key, adopted(item)]))
}

/** A serialization that differs whenever the values or their BSON types differ. */
export function canonicalText(documents: readonly Document[]): string {
  return EJSON.stringify(adopted(documents), { relaxed: false })
}

export function outcomeOf(reply: Document): Outcome {
  const error = errorOf(reply)
  if (error !== undefined)
    return { error: Object.assign(new Error(error.errmsg), { code: Number(error.code), codeName: error.codeName }) }
  if (Number(reply['cursor']?.id ?? 0) !== 0)
    return { error: new RangeError('The result does not fit into one reply of 16 MiB. Add a filter or a projection.') }
  return { value: batchOf(reply) ?? reply }
}

/** A query is the name of a command and of its collection. Its parameter has the command's other fields. */
export function commandFor(text: string, fields: unknown = {}, defaults: Document = {}): Document {
  const [, name, collection = 1] = /^(\w+)(?:\s+(.+))?$/.exec(text.trim()) ?? []
  if (name === undefined || typeof fields !== 'object' || Array.isArray(fields))
    throw new TypeError(
      "Pass a MongoDB command and its fields like this: query('find users', [{ filter: { name: 'Ada' } }]).",
    )
  return { [name]: collection, ...DEFAULT_FIELDS[name], ...defaults, ...(adopted(fields) as Document) }
}

export function mongodbCodec(database: string): QueryCodec {
  const decoder = mongodbDecoder()
  const areExact: boolean[] = []
  return {
    encode: (text, [fields, mode]) => {
      const command = commandFor(text, fields, { $db: database, $readPreference: { mode: 'primaryPreferred' } })
      const bytes = Buffer.concat([Buffer.alloc(HEAD_BYTES), serialize(command, { ignoreUndefined: false })])
      bytes.writeInt32LE(bytes.length)
      bytes.writeInt32LE(OP_MSG, 12)
      areExact.push(mode === EXACT)
      return bytes
    },
    decode: (bytes) =>
      decoder.push('server', bytes).map(({ document }) => outcomeOf(document({ promoteValues: !areExact.shift() }))),
  }
}
