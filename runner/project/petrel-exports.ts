/** Loads only as much of Petrel's entry points as a user's files import, because every node and worker pays for it. */
import { createRequire } from 'node:module'

interface EntryPoint {
  /** Its parts, in the order in which they are tried. */
  readonly parts: readonly (() => Promise<object>)[]
  readonly loadWhole: () => object
}

const ENTRY_POINTS = {
  petrel: {
    parts: [
      () => import('../../api/system.ts'),
      () => import('../../api/simulator.ts'),
      () => import('../../api/nodejs.ts'),
      () => import('../../index.ts'),
    ],
    loadWhole: () => createRequire(import.meta.url)('../../index.js'),
  },
  'petrel/systems': {
    parts: [() => import('../../api/replicated.ts')],
    loadWhole: () => createRequire(import.meta.url)('../../systems/systems.js'),
  },
  'petrel/checks': {
    parts: [() => import('../../checks/index.ts')],
    loadWhole: () => createRequire(import.meta.url)('../../checks/index.js'),
  },
} satisfies Record<string, EntryPoint>

export type EntryName = keyof typeof ENTRY_POINTS

/** Any mention of an entry point, with its list of names if it is an import of that form. */
const MENTION = /(?:\bimport\s+(?<isType>type\s+)?\{(?<list>[\w\s,$]*)\}\s*from\s*)?['"`](?<entry>petrel[/\w]*)['"`]/g
/** Stands for the names of an import that does not list them. No part exports it, so all are loaded. */
const ALL_NAMES = '*'
/** What loaders and promises look up on every module. */
const PROBED_NAMES: ReadonlySet<string> = new Set(['default', 'then', '__esModule'])

/** The exports of an entry point for a module that consists of these source texts. */
export async function petrelExportsFor(sources: readonly string[], entry: EntryName = 'petrel'): Promise<object> {
  const { parts, loadWhole } = ENTRY_POINTS[entry]
  const wanted = importedNames(sources, entry)
  const loaded = {}
  for (const loadPart of parts) {
    if (wanted.every((name) => name in loaded)) break
    Object.assign(loaded, await loadPart())
  }
  return withFallback(loaded, loadWhole)
}

/** Whether the first part of an entry point has all that these sources import from it. */
export async function needsOnlyFirstPart(sources: readonly string[], entry: EntryName): Promise<boolean> {
  const first = await ENTRY_POINTS[entry].parts[0]!()
  return importedNames(sources, entry).every((name) => name in first)
}

function importedNames(sources: readonly string[], wanted: EntryName): readonly string[] {
  return [...sources.join('\n').matchAll(MENTION)].flatMap(({ groups }) => {
    const { isType, list, entry } = groups!
    if (isType !== undefined || entry !== wanted) return []
    if (list === undefined) return [ALL_NAMES]
    const firstWords = list.split(',').map((item) => item.trim().split(/\s/)[0]!)
    return firstWords.filter((word) => word !== '' && word !== 'type')
  })
}

/** Loads the rest for other names, and for code that was not among the sources: packages and computed imports. */
function withFallback(loaded: object, loadWhole: () => object): object {
  const loadAll = (): object => Object.assign(loaded, loadWhole())
  const ownerOf = (name: string | symbol): object =>
    typeof name === 'symbol' || name in loaded || PROBED_NAMES.has(name) ? loaded : loadAll()
  return new Proxy(loaded, {
    get: (_, name) => Reflect.get(ownerOf(name), name),
    has: (_, name) => name in ownerOf(name),
    ownKeys: () => Reflect.ownKeys(loadAll()),
  })
}
