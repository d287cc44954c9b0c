/** MySQL has no templates, so a copy is built from the definitions of the original. Events are left out. */
import { Obstructed } from '../../../../checks/suite-results.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { definitionOf, listObjects, type SchemaObject } from '../schema-dump.ts'
import { containDefinition, type Names } from './containment.ts'

/** Other engines can keep their rows in another table or on another server. */
const LOCAL_ENGINE = /^(?:InnoDB|MyISAM|Aria|MEMORY)$/i
const ER_NO_SUCH_TABLE = 1146
const ER_SP_DOES_NOT_EXIST = 1305

/** Each connection has its database as the default. */
export async function copySchema(
  original: StoreQuery,
  copy: StoreQuery,
  names: Names & { readonly omitted: Set<string> },
): Promise<void> {
  const create = async ({ kind, name, engine }: SchemaObject): Promise<void> => {
    const { sql, sqlMode } = await definitionOf(original, { kind, name })
    if (!sql || kind === 'SEQUENCE' || !LOCAL_ENGINE.test(engine ?? 'InnoDB'))
      throw new Obstructed('server-wide', `the ${kind.toLowerCase()} ${name}`)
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
        else if (object.kind === 'TABLE' || object.kind === 'TRIGGER' || !(error instanceof Obstructed)) throw error
        else names.omitted.add(object.name.toLowerCase())
      }
  }
  for (const { name } of waiting) names.omitted.add(name.toLowerCase())
}
