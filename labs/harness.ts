/** The workload and the checks that both labs use. They look only at what clients observe. */
import { always, defineScenario, eventually, linearizable, sometimes } from 'petrel'
import type { AnyMachine, ClientContext, ClusterView, Fault, Model, PlannedOperation, Property, Random } from 'petrel'
import type { HistoryProperty, RunPlan, Scenario, ScenarioDefinition, SubmittedMachine, Tagged } from 'petrel'

export type Operation =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'put' | 'append'; readonly key: string; readonly value: string }

type WithoutId<F> = F extends Fault ? Omit<F, 'id'> : never
export type ScriptedFault = WithoutId<Fault>

export const FAULT_PHASE_MS = 5_000
export const CLIENTS = ['c1', 'c2', 'c3']
export const KEYS = ['x', 'y', 'z']
const DURATION_MS = 8_000
/** The limit on messages per time window. The window is long enough to allow a burst while a replica catches up. */
const TRAFFIC_LIMIT = { messages: 25_000, windowMs: 5_000 }
const NEXT_OPERATION = 'next operation'

const store: Model<string, Operation, string> = {
  name: 'kv',
  init: () => '',
  key: ({ key }) => key,
  readOnly: ({ action }) => action === 'get',
  step: (value, input, output) => {
    const next = input.action === 'get' ? value : input.action === 'put' ? input.value : value + input.value
    return output === undefined || output === next ? next : undefined
  },
  describe: (input, output) =>
    `${input.action} ${input.key}${input.action === 'get' ? '' : ` "${input.value}"`}` +
    (output === undefined ? '' : ` -> ${JSON.stringify(output)}`),
}

/** Every write has a unique value that ends with a dot, such as `b7.` for the seventh operation of c2. */
export function writesIn(value: string): string[] {
  return value.split(/(?<=\.)/)
}

/** Checks linearizability, and summarizes a violation by the result that exposed it. */
function linearizability(): HistoryProperty {
  const property = linearizable(store)
  const check: HistoryProperty['check'] = (history, view) => {
    const verdict = property.check(history, view)
    if (verdict.verdict !== 'violated') return verdict
    const violations = verdict.violations.map((violation) => {
      const [last] = history
        .filter(({ id, outcome }) => outcome === 'ok' && violation.operations.includes(id))
        .sort((a, b) => b.returnedAtMs - a.returnedAtMs)
      if (last === undefined) return violation
      const output = last.output as string
      const repeated = writesIn(output).find((write, index, all) => all.indexOf(write) < index)
      const problem = repeated === undefined ? 'fits no order of the operations' : `contains "${repeated}" twice`
      return { ...violation, summary: `${store.describe(last.input as Operation, output)} ${problem}` }
    })
    return { ...verdict, violations }
  }
  return { ...property, check }
}

/** The properties of a key-value service. `isServable` excuses a client that no correct design could answer. */
export function serviceProperties(isServable = (_view: ClusterView, _client: string) => true): Property[] {
  return [
    linearizability(),
    eventually('every operation completes', (view) => {
      const waiting = view.nodes.find(
        ({ id, role, state }) => role === 'client' && progressOf(state)?.remaining !== 0 && isServable(view, id),
      )
      return waiting && `${waiting.id} is still waiting for a result`
    }),
    sometimes(
      'a client completes 3 operations in the first 2.5 s',
      ({ nowMs }, _memory, { role, state }) =>
        nowMs < 2_500 && role === 'client' && (progressOf(state)?.done ?? 0) >= 3,
    ),
  ]
}

interface Progress {
  done: number
  remaining: number
}

function progressOf(state: unknown): Progress | undefined {
  return (state as { operations: Progress } | undefined)?.operations
}

/** Submits operations to a client one at a time, and records their results. The node's state mirrors the client's. */
export function driveClient(
  operations: readonly PlannedOperation[],
  create: (done: (result: unknown) => void) => SubmittedMachine,
): AnyMachine {
  const progress: Progress = { done: 0, remaining: 0 }
  let ctx: ClientContext<Tagged, string>
  let queue: PlannedOperation[]
  let pending: PlannedOperation | undefined
  let state: unknown
  const dueInMs = ({ atMs }: PlannedOperation): number => Math.max(0, atMs - ctx.history.elapsedMs!())
  const scheduleNext = (): void => {
    // A slow design skips overdue operations instead of building a backlog. The last ones cover every key.
    while (queue.length > KEYS.length && dueInMs(queue[1]!) === 0) queue.shift()
    progress.remaining = queue.length
    if (queue.length > 0) ctx.setTimer(NEXT_OPERATION, dueInMs(queue[0]!) + 1)
  }
  const client = create((result) => {
    if (pending === undefined)
      throw new Error('done() was called with no operation pending. Is this a duplicate reply?')
    if (typeof result !== 'string')
      throw new Error(`The result of an operation must be a string, not ${typeof result}.`)
    ctx.history.ok(pending.id, result)
    pending = undefined
    progress.done++
    scheduleNext()
  })
  const mirror = (shown: object): object => Object.assign(shown, state, { operations: progress })
  return {
    start: (context) => {
      ctx = context
      queue = operations.slice(operations.map(({ id }) => ctx.history.begun(id)).lastIndexOf(true) + 1)
      scheduleNext()
      state = client.start(ctx)
      return mirror({})
    },
    onMessage: (shown, _ctx, from, message) => {
      client.onMessage(state, ctx, from, message)
      mirror(shown)
    },
    onTimer: (shown, _ctx, timer) => {
      if (timer !== NEXT_OPERATION) client.onTimer(state, ctx, timer)
      else if (pending === undefined && queue.length > 0) {
        pending = queue.shift()!
        ctx.history.invoke(pending.id, pending.input)
        client.call('submit', state, pending.input)
      }
      mirror(shown)
    },
  }
}

const boundedTraffic = always(
  'traffic is bounded',
  ({ nowMs, truth }, window: { endMs: number; messages: number }) => {
    if (nowMs > window.endMs) Object.assign(window, { endMs: nowMs + TRAFFIC_LIMIT.windowMs, messages: 0 })
    if (truth?.received() === undefined || ++window.messages <= TRAFFIC_LIMIT.messages) return undefined
    return `over ${TRAFFIC_LIMIT.messages} messages in ${TRAFFIC_LIMIT.windowMs} ms. Is a request rejected and resent in a loop?`
  },
  () => ({ endMs: 0, messages: 0 }),
)

export interface LabScenario extends Pick<ScenarioDefinition, 'about' | 'server' | 'client'> {
  readonly nodes: number
  /** Chooses the action of a client on a key. Without it, there are no clients. */
  readonly action: ((random: Random, client: number, key: string) => Operation['action']) | undefined
  readonly properties: readonly Property[]
}

export function labScenario({ nodes, action, properties, ...definition }: LabScenario): Scenario {
  const clients = action === undefined ? 0 : CLIENTS.length
  return {
    ...defineScenario({
      ...definition,
      name: 'lab',
      protocol: {},
      defaults: { nodes, clients, operations: 24 * clients, durationMs: DURATION_MS },
      calmAt: FAULT_PHASE_MS / DURATION_MS,
      maxRecoveryMs: 30_000,
      // Each stage scripts its faults, and shrinking must not add other kinds.
      faults: { kinds: [] },
      operation: () => null,
      properties: [boundedTraffic, ...properties],
    }),
    workload: (client, count, random) => workload(action!, client, count, random),
  }
}

type Action = NonNullable<LabScenario['action']>

function workload(
  action: Action,
  client: number,
  count: number,
  random: Random,
  keys = ['x', 'x', ...KEYS],
): Pick<PlannedOperation, 'atMs' | 'input'>[] {
  return Array.from({ length: count }, (_, index) => {
    const finalKey = KEYS[count - 1 - index]
    const key = finalKey ?? random.pick(keys)
    const chosen = action(random, client, key)
    const value = `${String.fromCharCode(97 + client)}${index + 1}.`
    return {
      atMs: Math.floor(Math.min(1, (index + random.float()) / (count - KEYS.length)) * FAULT_PHASE_MS),
      input: chosen === 'get' ? { action: chosen, key } : { action: chosen, key, value },
    }
  })
}

/** Gives each client of a plan `count` new operations. */
export function withWorkload(plan: RunPlan, random: Random, count: number, action: Action, keys?: string[]): RunPlan {
  const operations = CLIENTS.flatMap((_, client) =>
    workload(action, client, count, random, keys).map((operation, index) => ({
      ...operation,
      id: client + CLIENTS.length * index,
      client,
    })),
  )
  return { ...plan, settings: { ...plan.settings, operations: operations.length }, operations }
}

/**
 * A long run, which overflows any small bound on a log or a duplicate table. Only the first and last operations use the
 * key `z`, so that its value depends on the oldest records.
 */
export function withLongWorkload(plan: RunPlan, random: Random, count: number, action: Action): RunPlan {
  const long = withWorkload(plan, random, count, action, ['x', 'y'])
  const [first, ...rest] = long.operations
  return { ...long, operations: [{ ...first!, input: { action: 'append', key: 'z', value: 'a1.' } }, ...rest] }
}

/** Gives a plan these faults, and the network and disk that the handouts promise. */
export function withFaults(plan: RunPlan, faults: readonly ScriptedFault[]): RunPlan {
  return {
    ...plan,
    network: { latencyMs: [1, 10], loss: 0, duplication: 0 },
    syncMs: [0.2, 2],
    faults: faults.filter(({ atMs }) => atMs < FAULT_PHASE_MS).map((fault, index) => ({ ...fault, id: index + 1 })),
  }
}

/** Times within the fault phase, a random gap apart. */
export function times(random: Random, minGapMs: number, maxGapMs: number): number[] {
  const gapMs = (): number => random.integer(minGapMs, maxGapMs)
  const all: number[] = []
  for (let atMs = gapMs(); atMs < FAULT_PHASE_MS; atMs += gapMs()) all.push(atMs)
  return all
}

export const THROUGHOUT = { atMs: 0, forMs: FAULT_PHASE_MS }

/** A few requests arrive very late, but too few to slow a long run down. */
export function lateRequests(withinMs: number): ScriptedFault[] {
  return [
    { kind: 'duplication', ...THROUGHOUT, from: CLIENTS, probability: 0.2 },
    { kind: 'reordering', ...THROUGHOUT, from: CLIENTS, probability: 0.03, withinMs },
  ]
}
