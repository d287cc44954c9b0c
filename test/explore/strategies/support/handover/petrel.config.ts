import { defineConfig, defineScenario, eventually, type Machine } from 'petrel'

type Message = { type: 'beat' | 'flush' | 'flushed' }

interface State {
  beats: number
  lastBeatMs: number
  isFlushing: boolean
  isStuck: boolean
}

const BEAT_MS = 100

/** A machine without notes. With the bug, a stall during its one short flush leaves it stuck until it restarts. */
function server(hasBug: boolean, servers: readonly string[]): Machine<State, Message, 'beat'> {
  return {
    start: (ctx) => {
      ctx.setTimer('beat', BEAT_MS)
      return { beats: 0, lastBeatMs: ctx.now, isFlushing: false, isStuck: false }
    },
    onTimer: (state, ctx) => {
      state.lastBeatMs = ctx.now
      state.isFlushing = ++state.beats === 5 && ctx.self === 'n1'
      if (state.isFlushing) ctx.send('n2', { type: 'flush' })
      ctx.send(servers[0]!, { type: 'beat' })
      ctx.setTimer('beat', BEAT_MS)
    },
    onMessage: (state, ctx, from, { type }) => {
      if (type === 'flush') ctx.send(from, { type: 'flushed' })
      if (type === 'flushed' && state.isFlushing && hasBug) state.isStuck = ctx.now - state.lastBeatMs > BEAT_MS
    },
  }
}

export const handover = defineScenario({
  name: 'handover',
  about: 'A step that must survive a pause',
  protocol: { beat: { transport: 'datagram' }, flush: { transport: 'datagram' }, flushed: { transport: 'datagram' } },
  defaults: { clients: 0 },
  network: { latencyMs: [0.1, 0.2] },
  faults: { kinds: ['pause', 'loss'] },
  server: ({ bug, servers }) => server(bug === 'stuck', servers),
  bugs: [{ id: 'stuck', about: 'An interrupted flush never ends', violates: 'no node is stuck', rarity: 'rare' }],
  properties: [
    eventually('no node is stuck', ({ nodes }) => nodes.find(({ state }) => (state as State | undefined)?.isStuck)?.id),
  ],
})

export default defineConfig({ scenarios: [handover] })
