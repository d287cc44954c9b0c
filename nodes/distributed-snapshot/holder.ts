import type { Context, Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { close, overhear, record, type Recordings } from './chandy-lamport.ts'
import type { Message } from './messages.ts'
import { snapshotRules, type SnapshotRules } from './rules.ts'

export interface HolderOptions {
  readonly members: readonly NodeId[]
  /** The node's initial items. */
  readonly items: readonly number[]
  /** The range of the delay between passing items. */
  readonly passEveryMs: readonly [least: Millis, most: Millis]
}

/** A snapshot for which this node, as initiator, collects the reports. */
interface Gathering {
  readonly client: NodeId
  readonly awaited: Set<NodeId>
  readonly items: number[]
}

export interface HolderState {
  readonly items: number[]
  readonly recordings: Recordings<number>
  readonly gatherings: Map<number, Gathering>
}

type HolderContext = Context<Message, 'pass'>

/** A node that keeps passing items to random peers and takes part in snapshots of them. */
export function holder(
  options: HolderOptions,
  overrides: Partial<SnapshotRules> = {},
): Machine<HolderState, Message, 'pass'> {
  const { members, passEveryMs } = options
  const rules = { ...snapshotRules, ...overrides }

  const begin = (state: HolderState, ctx: HolderContext, snapshot: number, initiator: NodeId): void => {
    const others = members.filter((member) => member !== ctx.self)
    record(state.recordings, snapshot, initiator, [...state.items], others)
    for (const other of others) ctx.send(other, { type: 'Marker', snapshot, initiator })
  }
  const gather = (
    state: HolderState,
    ctx: HolderContext,
    snapshot: number,
    from: NodeId,
    items: readonly number[],
  ): void => {
    const gathering = state.gatherings.get(snapshot)
    if (gathering === undefined || !gathering.awaited.delete(from)) return
    gathering.items.push(...items)
    if (!rules.isWhole(gathering.awaited.size, members.length)) return
    state.gatherings.delete(snapshot)
    ctx.send(gathering.client, { type: 'Snapshot', snapshot, items: gathering.items.sort((a, b) => a - b) })
  }

  return {
    start: (ctx) => {
      ctx.setTimer('pass', passEveryMs)
      return { items: [...options.items], recordings: new Map(), gatherings: new Map() }
    },
    onMessage: (state, ctx, from, message) => {
      switch (message.type) {
        case 'Pass':
          state.items.push(message.item)
          overhear(state.recordings, from, message.item)
          break
        case 'TakeSnapshot':
          state.gatherings.set(message.snapshot, { client: from, awaited: new Set(members), items: [] })
          // Without peers no marker would ever arrive to complete the recording.
          if (members.length === 1) gather(state, ctx, message.snapshot, ctx.self, state.items)
          else begin(state, ctx, message.snapshot, ctx.self)
          break
        case 'Marker': {
          const { snapshot, initiator } = message
          if (!state.recordings.has(snapshot)) begin(state, ctx, snapshot, initiator)
          const recording = close(state.recordings, snapshot, from)
          if (recording === undefined) break
          const items = rules.contents(recording)
          if (initiator === ctx.self) gather(state, ctx, snapshot, ctx.self, items)
          else ctx.send(initiator, { type: 'Report', snapshot, items })
          break
        }
        case 'Report':
          gather(state, ctx, message.snapshot, from, message.items)
          break
      }
    },
    onTimer: (state, ctx) => {
      ctx.setTimer('pass', passEveryMs)
      if (state.items.length === 0 || members.length === 1) return
      const [item] = state.items.splice(ctx.random.integer(0, state.items.length - 1), 1)
      ctx.send(ctx.random.pick(members.filter((member) => member !== ctx.self)), { type: 'Pass', item: item! })
    },
  }
}
