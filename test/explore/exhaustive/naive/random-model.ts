import { always, type ClusterView, inHistory, type Property } from '../../../../checks/property.ts'
import { type Bounds, defaultBounds } from '../../../../explore/exhaustive/bounds.ts'
import type { SmallSystem } from '../../../../explore/exhaustive/system.ts'
import type { AnyMachine, ClientContext, Random } from '../../../../sim/machine/machine.ts'

export interface RandomModel {
  readonly system: SmallSystem
  readonly bounds: Bounds
  readonly readsDisks: boolean
}

interface Message {
  readonly type: 'datagram' | 'stream'
  readonly value: number
}

interface ServerState {
  box: { value: number }
  peer: string | null
}

type Context = ClientContext<Message, 'tick'>

const VALUES = 4
const EFFECTS = [
  'mutate',
  'mutate',
  'replace',
  'reply',
  'send',
  'send',
  'remember',
  'write',
  'write',
  'sync',
  'sync',
  'read',
  'arm',
  'cancel',
] as const

interface Instruction {
  readonly effect: (typeof EFFECTS)[number] | 'exit' | 'throw'
  readonly message: Message
}

/** Servers that treat all names alike and follow a random program, with clients, properties and bounds. */
export function randomModel(random: Random): RandomModel {
  const servers = ['n1', 'n2', 'n3'].slice(0, random.integer(2, 3))
  const clients = ['c1', 'c2'].slice(0, random.pick([0, 0, 1, 2]))
  const syncs = random.pick(['immediate', 'pending'] as const)
  // Where disks are left out of the state, the progress of a sync is too, and counts depend on the order of the search.
  const readsDisks = syncs === 'pending' || random.chance(0.3)
  const server = randomServer(random, servers, readsDisks)
  const budget = (): number => random.pick([0, 0, 0, 1, 1, Infinity])
  const excludedSum = random.integer(1, VALUES)
  return {
    readsDisks,
    system: {
      // Random programs send to anyone.
      socketRules: false,
      protocol: { datagram: { transport: 'datagram' }, stream: { transport: 'stream' } },
      nodes: [
        ...servers.map((id) => ({ id, role: 'server', machine: () => server })),
        ...clients.map((id, operation) => ({ id, role: 'client', machine: () => client(operation, servers) })),
      ],
      properties: randomProperties(random),
    },
    bounds: {
      ...defaultBounds,
      timeouts: random.pick([1, 2, Infinity]),
      drops: budget(),
      duplicates: budget(),
      kills: budget(),
      powerLosses: budget(),
      network: random.pick(['unordered', 'duplicating', 'ordered'] as const),
      syncs,
      within: random.chance(0.2) ? (view) => sumValues(view) !== excludedSum : undefined,
    },
  }
}

function randomServer(random: Random, servers: readonly string[], readsDisks: boolean): AnyMachine {
  const instruction = (): Instruction => ({
    effect: random.chance(0.04) ? random.pick(['exit', 'exit', 'throw'] as const) : random.pick(EFFECTS),
    message: { type: random.chance(0.7) ? 'datagram' : 'stream', value: random.integer(0, VALUES - 1) },
  })
  // There is one program for each value of the state, and each value of a message or the timer.
  const programs = Array.from({ length: VALUES * (VALUES + 1) }, () =>
    Array.from({ length: random.pick([0, 2, 3, 4, 5]) }, instruction),
  )
  const handle = (state: ServerState, ctx: Context, from: string, input: number): void => {
    const stored = readsDisks ? (ctx.disk.read('file')?.[0] ?? 0) : 0
    for (const { effect, message } of programs[input * VALUES + state.box.value]!) {
      if (effect === 'mutate') state.box.value = message.value
      else if (effect === 'replace') state.box = { value: message.value }
      else if (effect === 'reply') ctx.send(state.peer ?? from, { ...message })
      else if (effect === 'send') ctx.send(ctx.random.pick(servers.filter((id) => id !== ctx.self)), { ...message })
      else if (effect === 'remember') state.peer = from
      else if (effect === 'write') ctx.disk.write('file', 0, Uint8Array.of(message.value))
      else if (effect === 'sync') ctx.disk.sync()
      else if (effect === 'read') state.box.value = stored
      else if (effect === 'arm') ctx.setTimer('tick', 1)
      else if (effect === 'cancel') ctx.cancelTimer('tick')
      else if (effect === 'exit') ctx.exit('done')
      else throw new Error('planted')
    }
    if (!servers.includes(from)) ctx.send(from, { type: 'datagram', value: state.box.value })
  }
  return {
    start: (ctx: Context): ServerState => {
      ctx.setTimer('tick', 1)
      return { box: { value: ctx.disk.read('file')?.[0] ?? 0 }, peer: null }
    },
    onMessage: (state: ServerState, ctx: Context, from: string, { value }: Message) => handle(state, ctx, from, value),
    onTimer: (state: ServerState, ctx: Context) => handle(state, ctx, ctx.self, VALUES),
  }
}

function client(operation: number, servers: readonly string[]): AnyMachine {
  return {
    start: (ctx: Context) => {
      ctx.setTimer('tick', 1)
      return { isWaiting: false }
    },
    onTimer: (state: { isWaiting: boolean }, ctx: Context) => {
      state.isWaiting = true
      ctx.history.invoke(operation, null)
      ctx.send(ctx.random.pick(servers), { type: 'datagram', value: operation })
    },
    onMessage: (state: { isWaiting: boolean }, ctx: Context, _from: string, { value }: Message) => {
      if (state.isWaiting) ctx.history.ok(operation, value)
      state.isWaiting = false
    },
  }
}

function boxOf(state: unknown): ServerState['box'] | undefined {
  return (state as Partial<ServerState> | undefined)?.box
}

function sumValues({ nodes }: ClusterView): number {
  return nodes.reduce((sum, { state }) => sum + (boxOf(state)?.value ?? 0), 0)
}

/** Partial-order reduction does not support this property, because it has a memory and reads another node. */
export const READS_PEER = 'reads a peer'

function randomProperties(random: Random): readonly Property[] {
  const badSum = random.integer(VALUES, 3 * VALUES)
  const badValue = random.integer(1, VALUES)
  const failIf = (isBad: boolean): string | undefined => (isBad ? 'violated' : undefined)
  const optional: readonly Property[] = [
    always(
      'refers to a state',
      (_view, boxes: Record<string, ServerState['box'] | null>, { id, state }) => {
        const before = boxes[id]
        boxes[id] = boxOf(state) ?? null
        return failIf(before !== boxes[id] && before?.value === badValue)
      },
      () => ({}),
      { nodeByNode: true },
    ),
    always(
      'shares a memory',
      (_view, seen: Record<number, true>, { state }) => {
        seen[boxOf(state)?.value ?? 0] = true
        return failIf(Object.keys(seen).length === VALUES)
      },
      () => ({}),
    ),
    always(
      READS_PEER,
      (view, memory: { highest: number }, { state }) => {
        const peer = view.node((state as ServerState | undefined)?.peer ?? '')
        memory.highest = Math.max(memory.highest, boxOf(peer?.state)?.value ?? 0)
        return failIf(memory.highest === badValue)
      },
      () => ({ highest: 0 }),
    ),
    {
      ...inHistory('responses', (history) =>
        history.some(({ output }) => output === badValue) ? { summary: 'violated' } : undefined,
      ),
      prefixClosed: true,
    },
  ]
  return [always('sum', (view) => failIf(sumValues(view) === badSum)), ...optional.filter(() => random.chance(0.5))]
}
