/** An upgrade changes the page's own copy of the schema, and logs how to take each change back. */
import { refuseIf } from './errors.ts'
import type { IndexSchema, Schema, StoreSchema } from './protocol.ts'
import type { UndoLog } from './tables.ts'

type Member = StoreSchema | IndexSchema

export function copySchema(schema: Schema): Schema {
  const copyIndexes = ({ indexes }: StoreSchema): StoreSchema['indexes'] =>
    new Map([...indexes].map(([name, index]) => [name, { ...index, isNew: false }]))
  return new Map([...schema].map(([name, store]) => [name, { ...store, isNew: false, indexes: copyIndexes(store) }]))
}

export function find<One extends Member>(members: ReadonlyMap<string, One>, name: unknown): One {
  const member = members.get(String(name))
  refuseIf(member === undefined, 'NotFoundError', 'The specified object store or index was not found.')
  return member!
}

export function requireFreeName(members: ReadonlyMap<string, Member>, name: string): void {
  refuseIf(members.has(name), 'ConstraintError', 'An object store or index with the specified name already exists.')
}

export function add<One extends Member>(members: Map<string, One>, member: One, revert: UndoLog): void {
  const { name } = member
  members.set(name, member)
  revert.push(() => {
    members.delete(name)
    member.isDeleted = true
  })
}

export function remove<One extends Member>(members: Map<string, One>, member: One, revert: UndoLog): void {
  const { name } = member
  members.delete(name)
  member.isDeleted = true
  revert.push(() => {
    members.set(name, member)
    member.isDeleted = false
  })
}

export function rename<One extends Member>(
  members: Map<string, One>,
  member: One,
  name: string,
  revert: UndoLog,
): void {
  const oldName = member.name
  requireFreeName(members, name)
  members.delete(oldName)
  members.set(name, member)
  member.name = name
  revert.push(() => {
    members.delete(name)
    members.set(oldName, member)
    // As the standard says, one that the aborted upgrade has created keeps its last name.
    if (!member.isNew) member.name = oldName
  })
}
