/** Loads only as much of the `petrel` entry point as a user's files import, because every worker thread pays for it. */
import { createRequire } from 'node:module'

/** The parts of the entry point, in the order in which they are tried. The last one has every name. */
const PARTS: readonly (() => Promise<object>)[] = [
  () => import('../../api/simulator.ts'),
  () => import('../../api/nodejs.ts'),
  () => import('../../index.ts'),
]
/** Any mention of the package, with its list of names if it is an import of that form. */
const MENTION = /(?:\bimport\s+(?<isType>type\s+)?\{(?<list>[\w\s,$]*)\}\s*from\s*)?['"`]petrel['"`]/g
/** Stands for the names of an import that does not list them. No part exports it, so all are loaded. */
const ALL_NAMES = '*'
/** What loaders and promises look up on every module. */
const PROBED_NAMES: ReadonlySet<string> = new Set(['default', 'then', '__esModule'])

/** The exports of `petrel` for a module that consists of these source texts. */
export async function petrelExportsFor(sources: readonly string[]): Promise<object> {
  const wanted = sources.flatMap(importedNames)
  const loaded = {}
  for (const loadPart of PARTS) {
    if (wanted.every((name) => name in loaded)) return withFallback(loaded)
    Object.assign(loaded, await loadPart())
  }
  return loaded
}

function importedNames(source: string): readonly string[] {
  return [...source.matchAll(MENTION)].flatMap(({ groups }) => {
    const { isType, list } = groups!
    if (isType !== undefined) return []
    if (list === undefined) return [ALL_NAMES]
    const firstWords = list.split(',').map((item) => item.trim().split(/\s/)[0]!)
    return firstWords.filter((word) => word !== '' && word !== 'type')
  })
}

/** Loads the rest for code that was not among the sources: packages and computed imports. */
function withFallback(loaded: object): object {
  const loadAll = (): object => Object.assign(loaded, createRequire(import.meta.url)('../../index.js'))
  const ownerOf = (name: string | symbol): object =>
    typeof name === 'symbol' || name in loaded || PROBED_NAMES.has(name) ? loaded : loadAll()
  return new Proxy(loaded, {
    get: (_, name) => Reflect.get(ownerOf(name), name),
    has: (_, name) => name in ownerOf(name),
    ownKeys: () => Reflect.ownKeys(loadAll()),
  })
}
