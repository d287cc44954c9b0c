import { describe, expect, test } from 'vitest'
import { always, type ClusterView, type Property, sometimes } from '../../../checks/property.ts'
import type { Bounds } from '../../../explore/exhaustive/bounds.ts'
import { exploreAll } from '../../../explore/exhaustive/search.ts'
import type { Machine } from '../../../sim/machine/machine.ts'

interface State {
  list: object[]
  other: object[]
}

type Ticker = Machine<State, { type: 'note'; id?: number; list: object[] }, 'tick'>

const holds = always('holds', () => undefined)
const stateOf = (view: ClusterView, id: string): State => (view.node(id)!.state as State) ?? { list: [], other: [] }
const grow: Partial<Ticker> = { onTimer: (state) => void state.list.push({}) }

/** Node `a` ticks twice, and `b` only receives. */
function check(handlers: Partial<Ticker>, properties: readonly Property[], bounds: Partial<Bounds> = {}) {
  const machine: Ticker = {
    start: (ctx) => {
      if (ctx.self === 'a') ctx.setTimer('tick', 1)
      return { list: [], other: [] }
    },
    onMessage: handlers.onMessage ?? (() => {}),
    onTimer: (state, ctx, timer) => {
      ctx.setTimer('tick', 1)
      handlers.onTimer!(state, ctx, timer)
    },
  }
  const nodes = ['a', 'b'].map((id) => ({ id, role: 'server', machine: () => machine }))
  return exploreAll({ protocol: { note: { transport: 'datagram' } }, nodes, properties }, { timeouts: 2, ...bounds })
}

describe('cached steps keep the identity of objects:', () => {
  const sameList = always(
    'same list',
    (view, memory: { list?: object[] }) => {
      const { list } = stateOf(view, 'a')
      memory.list ??= list
      return memory.list === list ? undefined : `replaced at length ${memory.list.length}`
    },
    () => ({}),
  )

  test('a memory follows an object that changes in place', () => {
    expect(check(grow, [sameList])).toMatchObject({ verdict: 'ok', states: 3 })
  })

  test.each([0, 1])('a memory keeps an object that is replaced after %i changes', (changes) => {
    const onTimer = (state: State): void => {
      if (changes > 0) state.list.push({})
      state.list = []
    }
    expect(check({ onTimer }, [sameList]).violation?.summary).toBe(`replaced at length ${changes}`)
  })

  test('equal objects stay distinct, and aliases stay aliased', () => {
    const distinct = always('distinct', (view) => {
      const { list } = stateOf(view, 'a')
      return new Set(list).size === list.length ? undefined : 'aliased'
    })
    expect(check(grow, [distinct]).verdict).toBe('ok')
    expect(check({ onTimer: ({ list }) => void list.push(list[0] ?? {}) }, [distinct]).verdict).toBe('violated')
  })

  test('a receiver holds the objects that were sent, even if they are equal', () => {
    const handlers: Partial<Ticker> = {
      onTimer: ({ list }, ctx) => ctx.send('b', { type: 'note', id: list.push({}), list: list.slice(-1) }),
      onMessage: (state, _ctx, _from, { list }) => void state.list.push(...list),
    }
    const shared = always('shared', (view) => {
      const { list } = stateOf(view, 'b')
      const common = stateOf(view, 'a').list.filter((item) => list.includes(item))
      return common.length === list.length ? undefined : 'copied or merged'
    })
    expect(check(handlers, [shared]).verdict).toBe('ok')
  })

  test('a property can compare the changed node with those of the view', () => {
    const onTimer: Ticker['onTimer'] = (state, ctx) =>
      ctx.send('b', { type: 'note', id: state.list.push({}), list: [] })
    const others = always('others', (view, ...[, changed]) =>
      view.nodes.some((node) => node !== changed && stateOf(view, node.id).list.length > 0) ? 'ahead' : undefined,
    )
    expect(check({ onTimer }, [others])).toMatchObject({ depth: 2, violation: { nodes: ['b'] } })
  })
})

describe('a sent object', () => {
  const onTimer: Ticker['onTimer'] = ({ list }, ctx) => ctx.send('b', { type: 'note', list })

  test('must not be changed by its receiver', () => {
    const result = check({ onTimer, onMessage: (_state, _ctx, _from, { list }) => void list.push({}) }, [holds])
    expect(result).toMatchObject({ depth: 2, violation: { summary: 'note from a was changed after it was sent' } })
  })

  test('may be changed by its sender once it has arrived', () => {
    const onMessage: Ticker['onMessage'] = (state, ctx) => {
      if (ctx.self === 'a') state.list.push({})
      else ctx.send('a', { type: 'note', list: [] })
    }
    expect(check({ onTimer, onMessage }, [holds], { timeouts: 1 }).verdict).toBe('ok')
    expect(check({ onTimer, onMessage }, [holds], { timeouts: 1, duplicates: 1 }).verdict).toBe('violated')
  })
})

test('a handler that depends on data outside its state makes the verdict unknown', () => {
  let calls = 0
  const result = check({ onTimer: ({ list }) => void list.push({ call: calls++ }) }, [holds])
  expect(result).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('a handler of a gave two results'),
  })
})

describe('view.truth', () => {
  test.each([
    always('guarded', ({ truth }) => (truth?.isLinkOpen('a', 'b') === false ? 'cut' : undefined)),
    always('unguarded', ({ truth }) => (truth!.isLinkOpen('a', 'b') ? undefined : 'cut')),
    always(
      'stateful',
      ({ truth }) => (truth!.isLinkOpen('a', 'b') ? undefined : 'cut'),
      () => ({}),
    ),
    sometimes('goal', ({ truth }) => truth !== undefined),
  ])('leaves the property $name not judged', (property) => {
    expect(check(grow, [holds, property])).toMatchObject({ verdict: 'ok', leftOut: [property.name], neverSeen: [] })
    expect(check(grow, [property]).verdict).toBe('unknown')
  })

  test('does not excuse the error of a property that has not read it', () => {
    expect(() => check(grow, [always('throws', (view) => view.node('absent')!.id)])).toThrow(TypeError)
  })
})

test.each<[Partial<Bounds>, string[], number]>([
  [{}, ['timeouts'], 2],
  [{ depth: 1 }, ['depth'], 1],
  [{ timers: [] }, ['timers'], 0],
  [{ timers: [], kills: 1 }, ['kills', 'timers'], 2],
  [{ within: (view) => stateOf(view, 'a').list.length < 2 }, ['within'], 1],
  [{ maxStates: 1 }, ['maxStates'], 1],
])('the result of %j names the limits %j and the complete depth', (bounds, cutBy, completeDepth) => {
  expect(check(grow, [holds], bounds)).toMatchObject({ cutBy, completeDepth })
})

test('a constraint that excludes every state is no pass', () => {
  expect(check(grow, [holds], { within: () => false }).verdict).toBe('unknown')
})
