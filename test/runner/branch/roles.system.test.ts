import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { always } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { NodeSpec, Scenario } from '../../../explore/scenario/scenario.ts'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { branchRecording, type RecordingBranch } from '../../../runner/branch/branch-recording.ts'
import type { BranchPoint } from '../../../runner/branch/branch-point.ts'
import { hostMachine, type HostedMachine } from '../../../runtime/host/host-machine.ts'
import { passiveService, type PeerService } from '../../../runtime/host/services.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import type { RecordedCode } from '../../../runtime/recording/replay/replay-node.ts'
import { handlerOf, replayRecording } from '../../../runtime/recording/replay/replay-recording.ts'
import type { AnyMachine, Context, NodeId } from '../../../sim/machine/machine.ts'
import { protocol } from '../../../sim/machine/protocol.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

type Message =
  | { readonly type: 'job'; readonly id: number }
  | { readonly type: 'news' }
  | { readonly type: 'audit'; readonly id: number }
  | { readonly type: 'http/request'; readonly id: number; readonly request: object }
  | { readonly type: 'http/response'; readonly id: number; readonly response: { readonly status: number } }
  | { readonly type: 'http/error'; readonly id: number; readonly code: string }
type Ctx = Context<Message, string>

const stream = { transport: 'stream', open: true } as const
const messages = protocol<Message>({
  job: stream,
  news: stream,
  audit: stream,
  'http/request': stream,
  'http/response': stream,
  'http/error': stream,
})

/** How the real provider answers the call with each id. It never answers the last. */
const ANSWERS = [200, 500, 'ECONNRESET', 'ECONNREFUSED', 302, 404, undefined] as const
const UNANSWERED = ANSWERS.length - 1
const idle: AnyMachine = { start: () => ({}), onMessage: () => undefined }

/** Passes each job to the worker, and keeps sending news to whoever submitted one. */
const server: AnyMachine = {
  start: () => ({}),
  onMessage: (state: { watcher?: NodeId }, ctx: Ctx, from, message: Message) => {
    state.watcher = from
    ctx.send('w1', message)
    ctx.setTimer('news', 50)
  },
  onTimer: ({ watcher }: { watcher: NodeId }, ctx: Ctx) => {
    ctx.send(watcher, { type: 'news' })
    ctx.setTimer('news', 50)
  },
}

/** Tells the auditor of each job, and calls the provider. It drains for a while before it stops. */
const worker: AnyMachine = {
  start: () => ({ called: [], answered: [] }),
  onMessage: (state: { called: number[]; answered: number[] }, ctx: Ctx, _from, { type, id }) => {
    if (type !== 'job') state.answered.push(id)
    else {
      state.called.push(id)
      ctx.send('auditor', { type: 'audit', id })
      ctx.send('provider', { type: 'http/request', id, request: {} })
    }
  },
  onStop: (_state, ctx: Ctx) => ctx.setTimer('drained', 20),
  onTimer: (_state, ctx: Ctx) => ctx.exit('drained'),
}

/** A fake that lists the ids it has handled, in memory and on its disk. */
const fake: AnyMachine = {
  start: (ctx: Ctx) => ({ handled: [...(ctx.disk.read('ids') ?? [])] }),
  onMessage: (state: { handled: number[] }, ctx: Ctx, from, { type, id }) => {
    if (id !== UNANSWERED && ctx.buggify('overlook')) return
    state.handled.push(id)
    ctx.disk.append('ids', Uint8Array.of(id))
    ctx.disk.sync()
    if (type === 'http/request') ctx.send(from, { type: 'http/response', id, response: { status: 200 } })
  },
}

const NODES: readonly NodeSpec[] = [
  { id: 'provider', role: 'outside', machine: () => fake },
  { id: 'auditor', role: 'outside', machine: () => fake },
  { id: 'w1', role: 'worker', machine: () => worker },
  { id: 'c1', role: 'client', machine: () => idle },
]

function scenarioWithout(...leftOut: readonly NodeId[]): Scenario {
  return {
    name: 'jobs',
    about: 'A server passes jobs to a worker',
    defaults: { nodes: 3, clients: 1, operations: 0, durationMs: 4_000 },
    network: { latencyMs: [1, 5], loss: 0, duplication: 0 },
    calmAt: 0.5,
    evidence: 0,
    faults: { quorumRole: 'server' },
    workload: () => [],
    properties: () => [always('nothing', () => undefined)],
    topology: ({ settings }) => {
      const servers = Array.from({ length: settings.nodes }, (_, place) => ({
        id: `n${place + 1}`,
        role: 'server',
        machine: () => server,
      }))
      return { protocol: messages, nodes: [...NODES, ...servers].filter(({ id }) => !leftOut.includes(id)) }
    },
  }
}

function realProvider(): PeerService {
  let deliver: (message: Message) => boolean
  return {
    ...passiveService,
    start: async (given) => void (deliver = given),
    receive: (message) => {
      const { id } = message as Extract<Message, { type: 'http/request' }>
      const answer = ANSWERS[id]
      if (typeof answer === 'number') deliver({ type: 'http/response', id, response: { status: answer } })
      if (typeof answer === 'string') deliver({ type: 'http/error', id, code: answer })
    },
  }
}

const folder = sharedFolder()
const recording = join(folder, 'recording')
const codeOf = ({ self }: { readonly self: NodeId }): RecordedCode => ({
  machine: () => (self === 'w1' ? worker : server),
  protocol: messages,
})
/** The number of the worker's request to stop. */
let stopEvent: number

beforeAll(async () => {
  const host = (self: NodeId, services: Record<NodeId, PeerService>): Promise<HostedMachine> => {
    const tap = recordTo(recording, { system: 'jobs', configuration: null })
    return hostMachine({ self, ...codeOf({ self }), dataDirectory: join(folder, self), services, tap })
  }
  const w1 = await host('w1', { provider: realProvider(), auditor: passiveService })
  const n1 = await host('n1', { c1: passiveService, '.http': passiveService })
  try {
    n1.introduce('w1', w1.listening.streams[0]!)
    for (const id of ANSWERS.keys()) n1.deliver(id === 0 ? 'c1' : '.http', { type: 'job', id } as Message)
    await until(() => (w1.state() as { called: number[] }).called.length === ANSWERS.length)
    // The events before the stop must have earlier timestamps on both nodes.
    await new Promise((resolve) => setTimeout(resolve, 5))
    await w1.stop()
  } finally {
    await Promise.all([n1.kill(), w1.kill()])
  }
  replayRecording(recording, {
    codeOf,
    onEvent: (replayed, number) => void (handlerOf(replayed) === 'the request to stop' && (stopEvent = number)),
  })
})

function branch(
  scenario = scenarioWithout(),
  at: BranchPoint = { event: stopEvent - 1 },
  code = codeOf,
): RecordingBranch {
  return branchRecording(recording, { codeOf: code, scenario, at })
}

function statesAtEnd({ scenario, settings }: RecordingBranch, seed = 1, faults?: ReturnType<typeof planRun>['faults']) {
  const plan = planRun(scenario, seed, settings, { nemesis: [] })
  const { nodesAtEnd } = executeRun(scenario, { ...plan, faults: faults ?? [] }, { nodesAtEnd: true })
  return Object.fromEntries(nodesAtEnd!.map(({ id, up, state }) => [id, up ? state : 'down']))
}

function verdictOf({ scenario, settings }: RecordingBranch) {
  const merge = new SweepMerge(scenario, settings, [])
  merge.add(sweepSeeds(scenario, { settings, nemesis: [] }, 1, 3))
  return merge.totals()
}

describe('a branch of a server, a worker and their services', () => {
  test('resumes both roles, counts only the server as a node, and renames only the client', () => {
    const from = branch()
    expect(from.cast.map(({ id, role }) => `${id} ${role}`)).toEqual(['n1 server', 'w1 worker'])
    expect(from.settings.nodes).toBe(1)
    const states = statesAtEnd(from)
    expect(Object.keys(states)).toEqual(['n1', 'w1', 'provider', 'auditor', 'new-c1'])
    expect(states['w1']).toMatchObject({ called: [...ANSWERS.keys()] })
  })

  test('takes the role of a node that the scenario lacks from its code', () => {
    expect(() => branch(scenarioWithout('w1'))).toThrow(/^w1 is in the recording, but jobs/)
    const withRole: typeof codeOf = (node) => ({ ...codeOf(node), role: node.self === 'w1' ? 'worker' : 'server' })
    const from = branch(scenarioWithout('w1'), undefined, withRole)
    expect(from.cast.map(({ role }) => role)).toEqual(['server', 'worker'])
    expect(from.settings.nodes).toBe(1)
  })

  test('feeds a fake the calls that may have had an effect, and delivers the open one, on every seed', () => {
    const from = branch()
    for (let seed = 1; seed <= 30; seed++) {
      const { provider, auditor, w1 } = statesAtEnd(from, seed)
      expect(provider).toEqual({ handled: [0, 1, 2, 4, UNANSWERED] })
      expect(auditor).toEqual({ handled: [...ANSWERS.keys()] })
      // Only the open call is answered by the fake.
      expect(w1).toMatchObject({ answered: [...ANSWERS.keys()] })
    }
  })

  test('feeds a fake only once, and keeps what it wrote to its disk', () => {
    const restart = { id: 1, kind: 'power-loss', node: 'auditor', atMs: 1_000, restartAfterMs: 10 } as const
    expect(statesAtEnd(branch(), 1, [restart])['auditor']).toEqual({ handled: [...ANSWERS.keys()] })
  })

  test('passes although the server keeps writing to an HTTP server that the branch lacks', () => {
    expect(verdictOf(branch())).toMatchObject({ verdict: 'ok' })
    expect(verdictOf(branch())).not.toHaveProperty('unknownNodes')
  })

  test('does not pass if the worker calls a service that has no fake', () => {
    expect(verdictOf(branch(scenarioWithout('provider')))).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('send messages to "provider"'),
    })
  })

  test.each([
    ['during its stop', (): BranchPoint => ({ event: stopEvent })],
    ['after its exit', (): BranchPoint => 'end'],
  ])('restarts a worker that was told to stop, from %s', (_when, at) => {
    expect(statesAtEnd(branch(undefined, at()))['w1']).toEqual({ called: [], answered: [] })
  })
})
