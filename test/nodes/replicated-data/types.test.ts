import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { samePlain } from '../../../checks/plain.ts'
import { type Change, changed, type Document, merged, newDocument } from '../../../nodes/replicated-data/document.ts'
import { valueOf } from '../../../nodes/replicated-data/types/counter.ts'

const NODES = ['n1', 'n2', 'n3'] as const
const change: fc.Arbitrary<Change> = fc.oneof(
  fc.record({ action: fc.constant('like' as const), by: fc.integer({ min: -3, max: 3 }) }),
  fc.record({ action: fc.constant('rename' as const), title: fc.string({ maxLength: 3 }) }),
  fc.record({ action: fc.constantFrom('tag' as const, 'untag' as const), tag: fc.constantFrom('a', 'b') }),
)
/** A node either changes its document or merges that of another node. */
const step = fc.record({
  at: fc.nat({ max: NODES.length - 1 }),
  from: fc.nat({ max: NODES.length - 1 }),
  change: fc.option(change),
})

function replicasAfter(steps: readonly { at: number; from: number; change: Change | null }[]): readonly Document[] {
  const documents: Document[] = NODES.map(() => newDocument)
  for (const { at, from, change: own } of steps) {
    documents[at] = own === null ? merged(documents[at]!, documents[from]!) : changed(documents[at]!, NODES[at]!, own)
  }
  return documents
}

const after = (...changes: readonly Change[]): ((document: Document, node: string) => Document) => {
  return (document, node) => changes.reduce((one, own) => changed(one, node, own), document)
}

describe('merging CRDT replicas', () => {
  test('is commutative, associative and idempotent', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const [one, two, three] = replicasAfter(steps) as [Document, Document, Document]
        expect(samePlain(merged(one, two), merged(two, one))).toBe(true)
        expect(samePlain(merged(merged(one, two), three), merged(one, merged(two, three)))).toBe(true)
        expect(samePlain(merged(merged(one, two), two), merged(one, two))).toBe(true)
      }),
    )
  })

  test('counts every counter update exactly once', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const given = steps.reduce((sum, { change: own }) => sum + (own?.action === 'like' ? own.by : 0), 0)
        expect(valueOf(replicasAfter(steps).reduce((one, other) => merged(one, other)).likes)).toBe(given)
      }),
    )
  })

  test('lets an add win over a concurrent remove, but not over a later one', () => {
    const tagged = after({ action: 'tag', tag: 'red' })(newDocument, 'n1')
    const removed = after({ action: 'untag', tag: 'red' })(tagged, 'n2')
    const again = after({ action: 'tag', tag: 'red' })(tagged, 'n3')
    expect([...merged(removed, tagged).tags.items.keys()]).toEqual([])
    expect([...merged(removed, again).tags.items.keys()]).toEqual(['red'])
  })
})
