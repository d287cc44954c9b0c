/** What a copy lacks. Only the statements that may reach it are refused. */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { Reach } from '../../sql/reach.ts'
import type { SchemaObject } from '../schema-dump.ts'

export interface Omission {
  readonly object: SchemaObject
  readonly reason: Obstructed
}

export function refuseUncopiedState(reach: Reach, omissions: readonly Omission[]): void {
  if (reach.scripts.some(({ keywords }) => keywords.has('for') && keywords.has('system_time')))
    throw new Obstructed('uncopied state', 'the history of a system-versioned table')
  const omission = omissions.find(({ object }) => mayUse(reach, object))
  if (omission !== undefined) throw omission.reason
}

function mayUse({ relations, rowWrites, scripts, isOpaque }: Reach, { kind, name, tableName }: SchemaObject): boolean {
  // The server reports any other missing object, but would silently do without a trigger.
  if (kind === 'TRIGGER') return isOpaque || rowWrites.some(({ relation }) => relation.name === tableName)
  if (kind === 'FUNCTION' || kind === 'PROCEDURE') return scripts.some(({ calls }) => calls.has(name.toLowerCase()))
  if (kind === 'SEQUENCE' && scripts.some(({ keywords }) => keywords.has(name.toLowerCase()))) return true
  return [...relations].some((relation) => relation.name === name)
}
