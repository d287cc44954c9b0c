import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { unpack } from './support/archive.ts'
import { describeChange, programOf, typeChanges } from './support/declarations.ts'
import { archiveOf, releases } from './support/releases.ts'

const folder = sharedFolder()
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
for (const release of releases) unpack(archiveOf(release, 'declarations'), join(folder, release))

const EXAMPLES: readonly (readonly [older: string, newer: string, changes: readonly string[]])[] = [
  ['interface A { a: 1 }', 'interface A { a: 1; b?: 2 }', []],
  ['interface A { a: 1 }', 'interface A { a: 1; b: 2 }', ['A.b: required']],
  ['interface A { a?: 1; b: 2 }', 'interface A { b?: 2 }', ['A.a: removed', 'A.b: optional']],
  ['type A = Record<string, Promise<{ a: 1 }[]>>', 'type A = Record<string, Promise<{ a?: 1 }[]>>', ['A.a: optional']],
  ['type A = "a" | "b"', 'type A = "a" | "c"', ['A: widened by "c"', 'A: narrowed by "b"']],
  ['type A = { kind: "a" }', 'type A = { kind: "a" } | { kind: "b" }', []],
  ['function f(a: string): { a: 1 }', 'function f(a: string | number, b?: 1): { a: 1; b: 2 }', []],
  ['function f(): string', 'function f(a: 1): string | null', ['f.a: required', 'f.result: widened by null']],
  ['class A { private a; b(): void }', 'class A { private c; d(): void }', ['A.b: removed']],
]

function packageWith(declaration: string, name: string): string {
  const root = join(folder, name)
  mkdirSync(root)
  writeFileSync(join(root, 'package.json'), '{ "exports": { ".": { "types": "index.d.ts", "default": "index.js" } } }')
  writeFileSync(join(root, 'index.d.ts'), `export declare ${declaration}`)
  return root
}

const examples = EXAMPLES.map(([older, newer, changes], index) => {
  const roots = [packageWith(older, `older-${index}`), packageWith(newer, `newer-${index}`)] as const
  return { older, newer, changes, roots }
})
const program = programOf([
  ROOT,
  ...releases.map((release) => join(folder, release)),
  ...examples.flatMap(({ roots }) => roots),
])

test.each(examples)('the comparison of $older with $newer finds $changes', ({ roots, changes }) => {
  expect(typeChanges(program, ...roots).map(describeChange)).toEqual(changes)
})

/** The file has the newest release first. A release without a section accepts nothing. */
function acceptedSince(release: string): Set<string> {
  const text = readFileSync(new URL('accepted-type-changes.txt', import.meta.url), 'utf8')
  const sections = text.split(/^# (?=[\da-f]{7,}\r?$)/m)
  const own = sections.findIndex((section) => section.startsWith(release))
  return new Set(sections.slice(0, own + 1).flatMap((section) => section.split(/\r?\n/)))
}

test.each(releases)('the public types are compatible with those of %s', { timeout: 120_000 }, (release) => {
  const accepted = acceptedSince(release)
  const changes = typeChanges(program, join(folder, release), ROOT).map(describeChange)
  expect(changes.filter((change) => !accepted.has(change))).toEqual([])
})
