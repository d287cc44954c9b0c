import { describe, expect, test } from 'vitest'
import { WorldView } from '../../../explore/run/world-view.ts'
import { World } from '../../../sim/world.ts'

function worldAndView() {
  const machine = () => ({ start: () => ({}), onMessage: () => {} })
  const world = new World({ seed: 1, protocol: {}, nodes: [{ id: 'n1', role: 'server', machine }] })
  return { world, view: new WorldView(world, () => undefined) }
}

describe('WorldView', () => {
  test('tracks the time of its own world', () => {
    const [one, other] = [worldAndView(), worldAndView()]
    one.world.run(25)
    expect([one.view.nowMs, other.view.nowMs]).toEqual([25, 0])
  })

  test('exposes the time through a proxy or a derived object', () => {
    const { world, view } = worldAndView()
    const wrapped = [new Proxy(view, {}), Object.create(view) as WorldView]
    world.run(25)
    expect(wrapped.map(({ nowMs }) => nowMs)).toEqual([25, 25])
  })

  test('can be spread, and node() can be called unbound', () => {
    const { world, view } = worldAndView()
    world.run(25)
    const { nowMs, node, ...rest } = Object.assign({}, view)
    expect([nowMs, node('n1')?.up, node('n2'), rest]).toEqual([
      25,
      true,
      undefined,
      { nodes: world.nodes, truth: view.truth },
    ])
  })
})
