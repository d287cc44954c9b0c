import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  compareEntries,
  compareNode,
  merkleDigest,
  type MerklePart,
  type Section,
} from '../../../nodes/merkle/merkle.ts'
import {
  digestAt,
  entriesIn,
  EVERYWHERE,
  type MerkleEntry,
  setEntry,
  sumOf,
  treeOf,
} from '../../../nodes/merkle/tree.ts'

const PLACE = fc.stringMatching(/^[0-9a-f]{6}$/)
const DIGEST = fc.stringMatching(/^[0-9a-f]{4}$/)
const CONTENTS = fc.dictionary(PLACE, DIGEST, { maxKeys: 40, noNullPrototype: true })

function entriesOf(contents: Record<string, string>): readonly MerkleEntry[] {
  return Object.entries(contents).sort(([one], [other]) => (one < other ? -1 : 1))
}

function whole(entries: readonly MerkleEntry[]): Section {
  return { tree: treeOf(entries), spans: [EVERYWHERE] }
}

/** Runs the exchange between two sides. Returns the differing positions and the number of parts sent. */
function compareSides(
  one: readonly MerkleEntry[],
  other: readonly MerkleEntry[],
): { found: Set<string>; parts: number } {
  const sides = [whole(one), whole(other)]
  const found = new Set<string>()
  let [parts, turn] = [1, 1]
  let said: readonly MerklePart[] = [{ prefix: '', digest: merkleDigest(sides[0]!, '') }]
  while (said.length > 0) {
    const answers: MerklePart[] = []
    for (const part of said) {
      const entries = sides[turn]!
      if ('digest' in part) answers.push(...compareNode(entries, part))
      else {
        const { wanted, given } = compareEntries(entries, part.prefix, part.entries)
        for (const place of [...wanted, ...given]) found.add(place)
      }
    }
    said = answers
    parts += said.length
    turn = 1 - turn
  }
  return { found, parts }
}

describe('a Merkle tree', () => {
  test('finds exactly the differences between two sides', async () => {
    await fc.assert(
      fc.property(CONTENTS, CONTENTS, (one, other) => {
        const differing = new Set(
          [...Object.keys(one), ...Object.keys(other)].filter((place) => one[place] !== other[place]),
        )
        expect(compareSides(entriesOf(one), entriesOf(other)).found).toEqual(differing)
      }),
      { seed: 5, numRuns: 300 },
    )
  })

  test('exchanges a single digest when both sides are equal', () => {
    const entries = entriesOf({ '0a': 'x', '0b': 'y', '1c': 'z' })
    expect(compareSides(entries, entries)).toEqual({ found: new Set(), parts: 1 })
  })

  test('exchanges only one path when one of many entries differs', () => {
    const places = Array.from({ length: 2_000 }, (_, place) =>
      ((place * 8_191) & 0xfffff).toString(16).padStart(5, '0'),
    )
    const one = entriesOf(Object.fromEntries(places.map((place) => [place, 'same'])))
    const other = entriesOf({ ...Object.fromEntries(one), [places[77]!]: 'new' })
    const { found, parts } = compareSides(one, other)
    expect(found).toEqual(new Set([places[77]]))
    expect(parts).toBeLessThan(60)
  })

  test('does not let two entries with equal digests cancel out', () => {
    const both = entriesOf({ '0a': 'same', '0b': 'same' })
    const rootOf = (entries: readonly MerkleEntry[]) => merkleDigest(whole(entries), '')
    expect(rootOf(both)).not.toBe(rootOf([]))
    expect(rootOf(both.slice(1))).not.toBe(rootOf(both.slice(0, 1)))
    expect(rootOf(entriesOf({ '0a': 'x', '0b': 'y' }))).not.toBe(rootOf(entriesOf({ '0a': 'y', '0b': 'x' })))
  })

  test('has the entries and sums of a sorted list after any changes', async () => {
    // Few digits make nodes split and join at several depths.
    const place = fc.stringMatching(/^[0f]{2}[0-9a-f]{2}$/)
    const bound = fc.stringMatching(/^[0f]{0,2}[0-9a-fg]{0,2}$/)
    const changes = fc.array(fc.tuple(place, DIGEST), { minLength: 100, maxLength: 400, size: 'max' })
    await fc.assert(
      fc.property(changes, fc.nat(400), bound, bound, (written, removedCount, from, to) => {
        const tree = treeOf(written)
        const model = new Map(written)
        for (const [position] of written.slice(0, removedCount)) {
          setEntry(tree, position, undefined)
          model.delete(position)
        }
        const inSpan = entriesOf(Object.fromEntries(model)).filter(([position]) => position >= from && position < to)
        expect([...entriesIn(tree, { from, to })]).toEqual(inSpan)
        expect(sumOf(tree, [{ from, to }])).toEqual(sumOf(treeOf(inSpan), [EVERYWHERE]))
        expect(sumOf(tree, [{ from, to }]).count).toBe(inSpan.length)
        expect(written.map(([position]) => digestAt(tree, position))).toEqual(
          written.map(([position]) => model.get(position)),
        )
      }),
      { seed: 5, numRuns: 60 },
    )
  })
})
