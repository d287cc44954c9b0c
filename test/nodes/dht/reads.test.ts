import { expect, test } from 'vitest'
import { Table } from '../support/table.ts'

const FOUNDERS = ['n1', 'n2', 'n3', 'n4']

function readsAnswered(readsAt: 'the owner' | 'any replica'): readonly number[] {
  const options = { replicas: 3, writeQuorum: 3, ownWrites: 3, readQuorum: 1, readsAt }
  const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options })
  table.put('n1', 'kate', 'here')
  const owners = table.owners('n1', 'kate')
  for (const owner of owners) expect(table.get(owner, 'kate')).toMatchObject({ status: 200, values: ['here'] })
  return owners.map((owner) => table.state(owner).tally.readsAnswered)
}

test('readsAt sends all reads of a key to its owner or spreads them over its replicas', () => {
  expect(readsAnswered('the owner')).toEqual([3, 0, 0])
  expect(readsAnswered('any replica')).toEqual([1, 1, 1])
})

test('a read finds a value that moves from the fallbacks to the primaries while it waits', () => {
  const read = (bug?: string) => {
    const nodes = [...FOUNDERS, 'n5']
    const options = { readsAt: 'any replica', requestTimeoutMs: 20_000, gossipEveryMs: 100 } as const
    const table = new Table({ nodes, founders: nodes, options, bug })
    table.runFor(500)
    const [writer, reader, third] = table.owners('n1', 'kate') as string[]
    // Two primaries get the value only after 2 s. The fallbacks get the read after that, and the writer never does.
    table.world.rule(({ to, atMs, message: { type } }) => {
      const isBehind = to === reader || to === third
      if (type === 'Read') return isBehind || (to !== writer && atMs > 6_000) ? 'pass' : 'drop'
      return isBehind && atMs < 2_000 && ['Store', 'Handover', 'Pulled'].includes(type) ? 'drop' : 'pass'
    })
    expect(table.put(writer!, 'kate', 'here').status).toBe(200)
    return table.get(reader!, 'kate', 20_000)
  }
  expect(read('no-read-confirmation').status).toBe(404)
  expect(read()).toMatchObject({ status: 200, values: ['here'], isComplete: true })
})
