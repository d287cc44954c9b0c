import { expect, test } from 'vitest'
import { always, type AlwaysProperty, type ClusterView, sometimes } from '../../../checks/property.ts'
import { visibleProperties } from '../../../runner/deployed/own/visible-properties.ts'

const nodes = [
  { id: 'n1', role: 'server' },
  { id: 'provider', role: 'outside' },
]
const view = { nowMs: 0, nodes, node: (id: string) => nodes.find((node) => node.id === id) } as unknown as ClusterView

function judge(check: (seen: ClusterView) => string | undefined) {
  const leftOut: string[] = []
  const onlooker = { fakes: new Map([['provider', 'two charges']]), leftOut: (name: string) => void leftOut.push(name) }
  const [property] = visibleProperties([always('p', check)], () => onlooker) as AlwaysProperty[]
  return { problem: property!.check(view, undefined, view.node('n1')!), leftOut }
}

test('a property that reads a fake is judged', () => {
  expect(judge((seen) => seen.node('provider')!.state as string)).toEqual({ problem: 'two charges', leftOut: [] })
})

test.each<[string, (seen: ClusterView) => unknown]>([
  ['the state of a node', (seen) => seen.node('n1')!.state],
  ['a file', (seen) => seen.node('n1')!.readBytes!('journal')],
  ['the list of nodes', (seen) => seen.nodes],
])('a property that reads %s is named as left out', (_name, read) => {
  expect(judge((seen) => `wrong: ${read(seen)}`)).toEqual({ problem: undefined, leftOut: ['p'] })
})

test("a property's own error is not swallowed", () => {
  expect(() => judge(() => JSON.parse('{'))).toThrow(SyntaxError)
})

test('a sometimes property is left to the sweep of machines', () => {
  expect(visibleProperties([sometimes('s', () => false)], () => undefined as never)).toEqual([])
})
