import { describe, expect, test } from 'vitest'
import { type Interface, interfaceOf } from './support/interface.ts'
import { keptJson, present, releases } from './support/releases.ts'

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

describe.each(releases)('the public interface of %s', (release) => {
  const before = keptJson<Interface>(release, 'interface.json')

  test('keeps every exported value, with its type and members', () => {
    for (const [entry, values] of Object.entries(before.exports)) expect(now.exports[entry]).toMatchObject(values)
    expect(allGone(now.members, before.members)).toEqual([])
  })

  test('keeps every exported type', () => {
    expect(allGone(now.types, before.types)).toEqual([])
  })

  test('keeps every command, option and option choice', () => {
    const gone = Object.entries(before.commands).flatMap(([words, { options, choices }]) => {
      const command = now.commands[words]
      if (command === undefined) return [words]
      return [...goneFrom(command.options, options), ...allGone(command.choices, choices)].map(
        (name) => `${words} ${name}`,
      )
    })
    expect(gone).toEqual([])
  })
})
