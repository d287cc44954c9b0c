/** Reads and edits the arguments of a request, whether they are in its path, its query or its body. */
import type { ArgumentEdit } from '../../results/operation-results.ts'
import type { RequestArguments } from './trial.ts'
import { isTree, parsedIfJson } from './values.ts'

export type Scalar = string | number | boolean

/** A value in a request. `field` is its position, such as `['body', 'address', 'city']`. */
export interface Argument {
  readonly field: readonly string[]
  readonly value: Scalar
}

const DAY_MS = 86_400_000
const DATE = /^\d{4}-\d\d-\d\d/

export function isForm(contentType = ''): boolean {
  return contentType.includes('x-www-form-urlencoded')
}

/** `target` is the path with its query. */
export function argumentsOf(target: string, contentType: string | undefined, text: string): RequestArguments {
  const [path = '', search = ''] = target.split(/\?(.*)/s)
  const body = isForm(contentType) ? Object.fromEntries(new URLSearchParams(text)) : parsedIfJson(text)
  const query = Object.fromEntries(new URLSearchParams(search))
  return { path: path.split('/'), query, ...(isTree(body) && { body }) }
}

export function listArguments(value: unknown, field: readonly string[] = []): Argument[] {
  if (isTree(value)) return Object.entries(value).flatMap(([key, item]) => listArguments(item, [...field, key]))
  return value === null || value === undefined ? [] : [{ field, value: value as Scalar }]
}

/** A different value of the same form, which validation is therefore likely to accept. */
export function otherValue(value: Scalar): Scalar {
  if (typeof value === 'boolean') return !value
  if (typeof value === 'number') return value + 1
  const [date] = DATE.exec(value) ?? []
  const dateMs = Date.parse(date ?? '')
  if (!Number.isNaN(dateMs)) return new Date(dateMs + DAY_MS).toISOString().slice(0, 10) + value.slice(date!.length)
  if (/^\d{1,15}$/.test(value)) return String(Number(value) + 1).padStart(value.length, '0')
  // Change the last letter or digit, but not in the domain of an email address.
  const changed = value.replace(/[a-z\d](?=[^a-z\d]*(?:@|$))/i, nextCharacter)
  return changed === value ? `${value}x` : changed
}

function nextCharacter(character: string): string {
  const wrapped: Readonly<Record<string, string>> = { z: 'a', Z: 'A', 9: '0' }
  return wrapped[character] ?? String.fromCodePoint(character.codePointAt(0)! + 1)
}

/** A field that the request does not have is skipped. */
export function applyEdit(given: RequestArguments, { change = [], remove = [], add }: ArgumentEdit): RequestArguments {
  const edited = JSON.parse(JSON.stringify(given)) as RequestArguments
  const update = (field: readonly string[], act: (parent: Record<string, unknown>, key: string) => void): void => {
    const parent = field
      .slice(0, -1)
      .reduce<unknown>((tree, key) => (isTree(tree) && Object.hasOwn(tree, key) ? tree[key] : undefined), edited)
    if (isTree(parent)) act(parent, field.at(-1)!)
  }
  for (const field of change)
    update(field, (parent, key) => {
      const value = Object.hasOwn(parent, key) ? parent[key] : undefined
      if (value !== undefined && value !== null && !isTree(value)) parent[key] = otherValue(value as Scalar)
    })
  for (const field of remove) update(field, (parent, key) => delete parent[key])
  if (add !== undefined) update(add.field, (parent, key) => (parent[key] = add.value))
  return edited
}

/** The target and the body of an HTTP request after an edit. */
export function withEdit(
  path: string,
  contentType: string | undefined,
  body: Uint8Array,
  edit: ArgumentEdit,
): { target: string; content: Uint8Array } {
  const edited = applyEdit(argumentsOf(path, contentType, Buffer.from(body).toString()), edit)
  const search = new URLSearchParams(edited.query).toString()
  const target = edited.path.join('/') + (search === '' ? '' : `?${search}`)
  const text = isForm(contentType)
    ? new URLSearchParams(edited.body as Record<string, string>).toString()
    : JSON.stringify(edited.body)
  const content = edited.body === undefined ? body : Buffer.from(text)
  return { target, content }
}
