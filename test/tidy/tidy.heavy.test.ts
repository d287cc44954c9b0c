import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { OWN_FOLDERS } from '../../sim/process/own-folders.ts'
import buildSettings from '../../tsconfig.build.json' with { type: 'json' }
import { FURTHER_PAGES } from '../docs/pages.ts'
import { ROOT } from '../support/compiler.ts'
import { forbiddenImports, importCycles, importsOf, lazyImportCycles, roomCycles } from './imports.ts'
import { leftovers } from './leftovers.ts'
import { longFunctions } from './lengths.ts'
import { brokenLinks, missingPlaces } from './links.ts'
import { forbiddenNames } from './names.ts'
import { exportedBy, privateImports } from './public-names.ts'
import { DETERMINISTIC, folderOf, LIBRARY, parse, projectFiles, projectSources, type Source } from './source.ts'
import { importedMemberships, namedSystems } from './systems.ts'

const sources = projectSources().filter(({ path }) => path !== 'test/canary/host.ts')
const library = sources.filter(({ path }) => (LIBRARY as readonly string[]).includes(folderOf(path)))
const deterministic = sources.filter(({ path }) => (DETERMINISTIC as readonly string[]).includes(folderOf(path)))

function read(path: string): string | undefined {
  const absolute = join(ROOT, path)
  if (!existsSync(absolute)) return undefined
  return statSync(absolute).isFile() ? readFileSync(absolute, 'utf8') : ''
}

describe('the project is tidy', () => {
  test('the checks cover the main source folders', () => {
    const folders = new Set(sources.map(({ path }) => folderOf(path)))
    expect([...folders]).toEqual(expect.arrayContaining([...DETERMINISTIC, 'runtime', 'reports', 'test', 'index.ts']))
  })

  test('the table of own folders has every folder that is built', () => {
    const built = buildSettings.include.filter((place) => !place.endsWith('.ts'))
    expect(Object.keys(OWN_FOLDERS).sort()).toEqual(built.sort())
  })

  test('each folder has only allowed imports', () => {
    expect(sources.flatMap(forbiddenImports)).toEqual([])
  })

  test('the search for operations knows its executors only by their interface', () => {
    const isSearch = /^service-checks\/search\//
    const isSimulator = /^service-checks\/(?:simulated\/|script\/script-run)/
    const users = sources.filter((source) => importsOf(source).some(({ target = '' }) => isSimulator.test(target)))
    expect(users.map(({ path }) => path).filter((path) => isSearch.test(path))).toEqual([])
  })

  test('commands and shared code name no system, and know memberships only by their interface', () => {
    expect(sources.flatMap(namedSystems)).toEqual([])
    expect(sources.flatMap(importedMemberships)).toEqual([])
  })

  test('raft-kv is defined with its state machine and with what the package exports', () => {
    const byPath = new Map(sources.map((source) => [source.path, source]))
    const exported = ['index.ts', 'systems/systems.ts'].flatMap((entry) => exportedBy(entry, byPath))
    const findPrivate = (source: Source) => privateImports(source, exported, /^nodes\/(?:raft-kv|dictionary)\//)
    const definition = sources.filter(({ path }) => path.startsWith('nodes/raft-kv/'))
    expect(definition).not.toEqual([])
    expect(definition.flatMap(findPrivate)).toEqual([])
    const packages = definition.flatMap(importsOf).filter(({ target }) => target === undefined)
    expect(new Set(packages.map(({ specifier }) => specifier))).toEqual(new Set(['zod']))
    const intruder = parse('nodes/raft-kv/intruder.ts', "import { json, problem } from '../system/http/messages.ts'")
    expect(findPrivate(intruder)).toEqual([expect.stringContaining('imports problem')])
  })

  test('there are no import cycles', () => {
    expect(importCycles(sources)).toEqual([])
  })

  test('no lazily imported module forms an import cycle', () => {
    expect(lazyImportCycles(library)).toEqual([])
  })

  test('there are no import cycles between sibling folders', () => {
    expect(roomCycles(library)).toEqual([])
  })

  test('deterministic code uses no API whose result varies between hosts, versions or calls', () => {
    expect(deterministic.flatMap(forbiddenNames)).toEqual([])
  })

  test('no library function exceeds the line limit', () => {
    expect(sources.flatMap((source) => longFunctions(source))).toEqual([])
  })

  test('there are no leftover markers, debugging statements or focused tests', () => {
    expect(sources.flatMap(leftovers)).toEqual([])
  })

  test('the README and docs have no broken links', () => {
    const pages = [...projectFiles(['README.md', 'docs', 'examples'], /\.md$/), ...FURTHER_PAGES]
    expect(pages.flatMap((page) => brokenLinks(page, read(page) ?? '', read))).toEqual([])
  })

  test('the files named in the README and docs exist', () => {
    const pages = [...projectFiles(['README.md', 'docs'], /\.md$/), ...FURTHER_PAGES]
    const exists = (path: string): boolean => read(path) !== undefined
    const folders = [...LIBRARY, 'test', 'docs', 'examples']
    expect(pages.flatMap((page) => missingPlaces(page, read(page) ?? '', folders, exists))).toEqual([])
  })
})
