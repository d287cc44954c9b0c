import { describe, expect, test } from 'vitest'
import { always, behind, type ClusterView, type Gate, type NodeView, sometimes } from '../../../checks/property.ts'
import { Watch } from '../../../explore/run/watch.ts'

const view: ClusterView = { nowMs: 0, nodes: [], node: () => undefined }

function node(id: string, state: unknown): NodeView {
  return { id, role: 'server', up: true, incarnation: 1, state }
}

/** Opens when the node's state has changed. */
const stateChanged: Gate<Map<string, unknown>> = {
  memory: () => new Map(),
  opens: (states, { id, state }) => {
    const opens = states.get(id) !== state
    states.set(id, state)
    return opens
  },
}

describe('Watch', () => {
  test('evaluates each property with its memory after every event and counts coverage', () => {
    const grows = sometimes(
      'it grew',
      (_view, last: { state: number }, { state }) => {
        const grew = (state as number) > last.state
        last.state = state as number
        return grew
      },
      () => ({ state: 0 }),
    )
    const watch = new Watch([grows], view)
    for (const state of [1, 1, 3, 2, 4]) watch.look(node('n1', state))
    expect(watch.seen).toEqual({ 'it grew': 3 })
  })

  test('returns the first violated invariant and skips coverage properties for that event', () => {
    const bad = (name: string) =>
      always(name, (_view, _memory, { state }) => (state === 2 ? `${name} broke` : undefined))
    const watch = new Watch([bad('one'), sometimes('any', () => true), bad('two')], view)
    expect(watch.look(node('n1', 1))).toBe(undefined)
    expect(watch.look(node('n1', 2))).toEqual({ property: 'one', wrong: 'one broke' })
    expect(watch.seen).toEqual({ any: 1 })
  })

  test('evaluates gated properties only when their gate opens', () => {
    const evaluated: string[] = []
    const recording = (name: string) =>
      always(name, (_view, _memory, { id }) => {
        evaluated.push(`${name} of ${id}`)
        return undefined
      })
    const [gated] = behind(stateChanged, [recording('gated')])
    const watch = new Watch([gated!, recording('free')], view)
    for (const [id, state] of [
      ['n1', 1],
      ['n1', 1],
      ['n2', 1],
      ['n1', 2],
    ] as const)
      watch.look(node(id, state))
    expect(evaluated).toEqual([
      'gated of n1',
      'free of n1',
      'free of n1',
      'gated of n2',
      'free of n2',
      'gated of n1',
      'free of n1',
    ])
  })

  test('evaluates a shared gate once per event', () => {
    let calls = 0
    const counting: Gate = { memory: () => undefined, opens: () => ++calls > 0 }
    const watch = new Watch(behind(counting, [sometimes('a', () => true), sometimes('b', () => true)]), view)
    watch.look(node('n1', 1))
    expect({ looks: calls, seen: watch.seen }).toEqual({ looks: 1, seen: { a: 1, b: 1 } })
  })

  test('evaluates only the properties that match the change mask of their gate', () => {
    const [LOG, TERM] = [1, 2]
    const maskGate: Gate<undefined, boolean | number> = {
      memory: () => undefined,
      opens: (_memory, { state }) => state as number | boolean,
    }
    const watch = new Watch(
      [
        ...behind(maskGate, [sometimes('log', () => true)], LOG),
        ...behind(maskGate, [sometimes('term', () => true)], TERM),
        ...behind(maskGate, [sometimes('any', () => true)]),
      ],
      view,
    )
    for (const changed of [0, LOG, LOG, LOG | TERM, false, true]) watch.look(node('n1', changed))
    expect(watch.seen).toEqual({ log: 4, term: 2, any: 4 })
  })

  test('evaluates a nested gate only when the outer gate opens', () => {
    const evaluated: string[] = []
    const opening = (name: string, opens: (state: number) => boolean, within?: Gate): Gate => ({
      ...(within === undefined ? {} : { within }),
      memory: () => undefined,
      opens: (_memory, { state }) => {
        evaluated.push(name)
        return opens(state as number)
      },
    })
    const outer = opening('outer', (state) => state > 1)
    const inner = opening('inner', (state) => state > 2, outer)
    const watch = new Watch(
      [...behind(inner, [sometimes('in', () => true)]), ...behind(outer, [sometimes('out', () => true)])],
      view,
    )
    for (const state of [1, 2, 3]) watch.look(node('n1', state))
    expect(evaluated).toEqual(['outer', 'outer', 'inner', 'outer', 'inner'])
    expect(watch.seen).toEqual({ out: 2, in: 1 })
  })
})
