/** Objects with dynamic keys, whose values all have one shape. */
const MAPS = new Set(['faults', 'sometimes', 'properties', 'servers'])
/** Fields that hold arbitrary data from machines and clients. */
const DATA = new Set(['state', 'states', 'input', 'output', 'settings', 'operations'])

/**
 * Maps each field path in the documents to the types seen there: `{"failures[].token": "string"}`. The elements of an
 * array share one path.
 */
export function shapeOf(...documents: readonly unknown[]): Readonly<Record<string, string>> {
  const kinds = new Map<string, Set<string>>()
  for (const document of documents) visit(document, '', kinds)
  return Object.fromEntries([...kinds].sort().map(([path, seen]) => [path, [...seen].sort().join(' ')]))
}

function visit(value: unknown, path: string, kinds: Map<string, Set<string>>): void {
  const kind = value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value
  if (path !== '') kinds.set(path, (kinds.get(path) ?? new Set()).add(kind))
  const name = path.split('.').at(-1)!
  if (DATA.has(name)) return
  if (Array.isArray(value)) for (const item of value) visit(item, `${path}[]`, kinds)
  else if (kind === 'object') {
    for (const [field, inner] of Object.entries(value as object)) {
      visit(inner, `${path === '' ? '' : `${path}.`}${MAPS.has(name) ? '*' : field}`, kinds)
    }
  }
}

/**
 * Lists the removed fields and changed types that would break a consumer of the older shape. Null is compatible with
 * every type.
 */
export function missingIn(
  newer: Readonly<Record<string, string>>,
  older: Readonly<Record<string, string>>,
): readonly string[] {
  return Object.entries(older).flatMap(([path, kinds]) => {
    const now = newer[path]
    if (now === undefined) return isBelowNothing(path, newer) ? [] : [`${path} is gone`]
    const strange = now.split(' ').filter((kind) => kind !== 'null' && !kinds.split(' ').includes(kind))
    return kinds === 'null' || strange.length === 0 ? [] : [`${path} is ${now}, not ${kinds}`]
  })
}

/** True if the path is inside an empty array or a null, where its absence proves nothing. */
function isBelowNothing(path: string, newer: Readonly<Record<string, string>>): boolean {
  const outer = path.endsWith('[]') ? path.slice(0, -2) : path.slice(0, Math.max(0, path.lastIndexOf('.')))
  if (outer === '') return false
  const kind = newer[outer]
  if (kind === undefined) return isBelowNothing(outer, newer)
  return kind === 'null' || path.endsWith('[]')
}
