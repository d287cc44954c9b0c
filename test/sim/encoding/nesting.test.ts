import { describe, expect, test } from 'vitest'
import { exploreAll } from '../../../explore/exhaustive/search.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { messages, node, worldOf } from '../support/world.ts'

/** A linked list of the given depth. */
function nested(deep: number): unknown {
  let list: unknown = null
  for (let depth = 0; depth < deep; depth++) list = { next: list }
  return list
}

const sending = (deep: number) => [
  node('n1', { start: (ctx) => ctx.send('n2', { type: 'datagram', n: 1, list: nested(deep) } as never) }),
  node('n2'),
]
const keeping = (state: object) => [
  node('n1', {}, { machine: () => ({ start: () => state, onMessage: () => undefined }) }),
]

describe('an error about excessive nesting names the node and field:', () => {
  test('a state, under verification', () => {
    const world = worldOf(keeping({ small: [1], list: nested(20_000) }), { verify: true })
    expect(() => world.run(10)).toThrow(UsageError)
    const again = worldOf(keeping({ small: [1], list: nested(20_000) }), { verify: true })
    expect(() => again.run(10)).toThrow('the state of n1 is nested too deeply in "list"')
  })

  test('a circular state', () => {
    const state: Record<string, unknown> = {}
    state['self'] = state
    expect(() => worldOf(keeping(state), { verify: true }).run(10)).toThrow(
      'the state of n1 is nested too deeply in "self"',
    )
  })

  test.each([{}, { verify: true }, { wire: true }])('a message, with %o', (mode) => {
    expect(() => worldOf(sending(20_000), mode).run(10)).toThrow('datagram that n1 sent is nested too deeply in "list"')
  })

  test('a state and a message, in an exhaustive search', () => {
    const search = (nodes: Parameters<typeof exploreAll>[0]['nodes']) => () =>
      exploreAll({ protocol: messages, nodes, properties: [] }, { depth: 1 })
    expect(search(keeping({ list: nested(20_000) }))).toThrow('the state of n1 is nested too deeply in "list"')
    expect(search(sending(20_000))).toThrow('datagram that n1 sent is nested too deeply in "list"')
  })
})
