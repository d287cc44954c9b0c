/** MySQL has no templates, so a copy is built from the definitions of the original. Events are left out. */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { definitionOf, listObjects, type SchemaObject } from '../schema-dump.ts'
import { containDefinition, type Names } from './containment.ts'
import type { Omission } from './omissions.ts'

/** Other engines can keep their rows in another table or on another server, or cannot delete them. */
const LOCAL_ENGINE = /^(?:InnoDB|MyISAM|Aria|MEMORY|CSV)$/i
const ER_NO_SUCH_TABLE = 1146
const ER_SP_DOES_NOT_EXIST = 1305
/** With binary logging, which MySQL has by default, these errors refuse a trigger or a function. */
const BINARY_LOG_ERRORS = new Set<number | undefined>([1418, 1419])
const BINARY_LOG_ADVICE = 'As root, run: SET GLOBAL log_bin_trust_function_creators = 1'

/** Each connection has its database as the default. Returns the objects that could not be copied. */
export async function copySchema(
  original: StoreQuery,
  copy: StoreQuery,
  names: Names & { readonly omitted: Set<string> },
): Promise<readonly Omission[]> {
  const omissions: Omission[] = []
  const omit = (object: SchemaObject, reason: Obstructed): void => {
    omissions.push({ object, reason })
    if (object.kind !== 'TABLE' && object.kind !== 'TRIGGER') names.omitted.add(object.name.toLowerCase())
  }
  const create = async (object: SchemaObject): Promise<void> => {
    const { kind, engine } = object
    const { sql, sqlMode } = await definitionOf(original, object)
    if (!sql || kind === 'SEQUENCE' || !LOCAL_ENGINE.test(engine ?? 'InnoDB'))
      throw new Obstructed('uncopied state', describeObject(object))
    await copy('SET foreign_key_checks = 0, sql_mode = ?', [sqlMode])
    await copy(containDefinition(sql, names))
  }
  let waiting = await listObjects(original)
  // A view may need another one, or a function.
  for (let before = Infinity; waiting.length < before;) {
    const attempted = waiting
    ;[before, waiting] = [waiting.length, []]
    for (const object of attempted)
      try {
        await create(object)
      } catch (error) {
        const { errno } = error as { errno?: number }
        if (object.kind === 'VIEW' && (errno === ER_NO_SUCH_TABLE || errno === ER_SP_DOES_NOT_EXIST))
          waiting.push(object)
        else omit(object, explainFailure(object, error))
      }
  }
  for (const view of waiting) omit(view, new Obstructed('uncopied state', describeObject(view)))
  return omissions
}

function describeObject({ kind, name, engine }: SchemaObject): string {
  return kind === 'TABLE' ? `the ${engine} table ${name}` : `the ${kind.toLowerCase()} ${name}`
}

/** Rethrows an error that may concern more than this object. */
function explainFailure(object: SchemaObject, error: unknown): Obstructed {
  if (error instanceof Obstructed) return error
  const { errno } = error as { errno?: number }
  const name = describeObject(object)
  if (errno === ER_NO_SUCH_TABLE) return new Obstructed('uncopied state', name)
  if (!BINARY_LOG_ERRORS.has(errno)) throw error
  return new Obstructed('database error', `with binary logging, Petrel cannot copy ${name}. ${BINARY_LOG_ADVICE}`)
}
