import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { type Interface, interfaceOf } from './support/interface.ts'
import { keptJson, present, releasesWithFile } from './support/releases.ts'

const changelog = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8')
const now = await interfaceOf(present)

/** Returns the names in `older` that are missing from `newer`. */
function goneFrom(newer: readonly string[] | undefined, older: readonly string[]): readonly string[] {
  return older.filter((name) => !(newer ?? []).includes(name))
}

/** Compares two records of lists, and returns each missing item as `key: item`. */
function allGone(
  newer: Readonly<Record<string, readonly string[]>>,
  older: Readonly<Record<string, readonly string[]>>,
): readonly string[] {
  return Object.entries(older).flatMap(([name, items]) =>
    goneFrom(newer[name], items).map((item) => `${name}: ${item}`),
  )
}

describe.each(releasesWithFile('interface.json'))('the public interface of %s', (release) => {
  const before = keptJson<Interface>(release, 'interface.json')

  test('keeps every exported name, or the changelog says what to use instead', () => {
    const withdrawn = Object.entries(before.types).flatMap(([entry, names]) => goneFrom(now.types[entry], names))
    expect(withdrawn.filter((name) => !changelog.includes(`\`${name}\``))).toEqual([])
  })

  test('keeps the members of the tables that it still exports, or the changelog has an upgrade step', () => {
    const isKept = (table: string): boolean =>
      table in now.members && !changelog.includes(`\`${table.split(' ').at(-1)}\` no longer has`)
    const kept = Object.entries(before.members).filter(([table]) => isKept(table))
    expect(allGone(now.members, Object.fromEntries(kept))).toEqual([])
  })

  test('keeps every command, option and option choice, or the changelog has its upgrade step', () => {
    const gone = Object.entries(before.commands).flatMap(([words, { options, choices }]) => {
      const command = now.commands[words]
      if (command === undefined) return [words]
      return [...goneFrom(command.options, options), ...allGone(command.choices, choices)].map(
        (name) => `${words} ${name}`,
      )
    })
    const flagOf = (name: string): string => /--[\w-]+/.exec(name)?.[0] ?? name
    expect(gone.filter((name) => !changelog.includes(`no longer takes \`${flagOf(name)}\``))).toEqual([])
  })
})
