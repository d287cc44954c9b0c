import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Interning, ObjectStore, type Owner } from '../../../explore/exhaustive/objects/object-store.ts'

const NODE: Owner = { kind: 'node', index: 0 }
const SEEDED = { seed: 1, numRuns: 200 }

/** Each entry makes an object from earlier ones, so that there are aliases and equal twins. The last is the value. */
const recipes = fc.array(
  fc.record({
    kind: fc.constantFrom('list', 'ab', 'ba'),
    parts: fc.array(fc.integer({ min: -2, max: 3 }), { maxLength: 2 }),
  }),
  { minLength: 1, maxLength: 4 },
)

function build(recipe: readonly { kind: string; parts: number[] }[]): object {
  const objects: object[] = []
  for (const { kind, parts } of recipe) {
    const items = parts.map((part) => objects[part] ?? Math.sign(part))
    objects.push(kind === 'list' ? items : Object.fromEntries(items.map((item, index) => [kind[index], item])))
  }
  return objects.at(-1)!
}

/** All that code can tell about a value: its contents, the order of its fields, and which objects are the same. */
function describe(value: unknown, seen = new Map<unknown, number>()): string {
  if (typeof value !== 'object') return String(value)
  if (seen.has(value)) return `#${seen.get(value)}`
  seen.set(value, seen.size)
  const fields = Object.entries(value!).map(([name, item]) => `${name}:${describe(item, seen)}`)
  return `${Array.isArray(value) ? 'list' : 'record'}(${fields})`
}

const intern = (store: ObjectStore, value: object, owner = NODE): object => new Interning(store).intern(value, owner)

test('code cannot tell a stored value from its original, whatever is stored before or after it', async () => {
  const property = fc.property(fc.array(recipes, { maxLength: 6 }), (all) => {
    const store = new ObjectStore()
    const stored = all.map((recipe) => intern(store, build(recipe)))
    expect(stored.map((value) => describe(value))).toEqual(all.map((recipe) => describe(build(recipe))))
  })
  await fc.assert(property, SEEDED)
})

test('two values share an instance exactly if code cannot tell them apart', async () => {
  const property = fc.property(recipes, recipes, fc.boolean(), (first, other, isRepeated) => {
    const store = new ObjectStore()
    const [left, right] = [build(first), build(isRepeated ? first : other)]
    expect(intern(store, left) === intern(store, right)).toBe(describe(left) === describe(right))
  })
  await fc.assert(property, SEEDED)
})

test('a later change of the original does not reach the store', () => {
  const original = { list: [1] }
  const stored = intern(new ObjectStore(), original)
  original.list.push(2)
  expect(stored).toEqual({ list: [1] })
})

test('equal values of different nodes never share an instance', () => {
  const store = new ObjectStore()
  expect(intern(store, [[]], { kind: 'node', index: 1 })).not.toBe(intern(store, [[]]))
})
