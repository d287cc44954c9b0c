import type { ChoiceFault, Fault, FaultNow } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { onHostOf, type SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import { GRACE_MS, type Injector } from './injector.ts'
import { replicationFaults } from './replication.ts'
import type { Services } from './services.ts'
import { effectOf, type Step } from './step.ts'
import type { Message } from './traffic.ts'
import type { FaultGroup } from './types.ts'
import { TEST_NODE } from './test-node.ts'

/** A fault that could happen at a step. */
export interface Candidate {
  /** Stored in tokens, such as `lose` or `kill:sender`. */
  readonly id: string
  readonly description: string
  /** The relative probability of this fault in random runs. */
  readonly weight: number
  /** The scales from which its duration is drawn. Missing if it has none. */
  readonly scalesMs?: readonly number[]
  /** True if it takes effect only once the message has arrived. */
  readonly isAfterArrival?: boolean
  readonly inject: (ms: number) => void
}

/** The parts of a run that faults need. */
export interface RunParts {
  readonly world: World
  readonly services: Services
  readonly injector: Injector
}

interface NodeFault extends Pick<Candidate, 'id' | 'weight'> {
  readonly group: FaultGroup
  readonly verb: string
  readonly scalesMs: readonly number[]
  readonly hitsHost?: true
  readonly make: (node: NodeId, ms: number) => FaultNow
}

/** Delays that exceed common timeouts of up to 30 s. */
export const STALLS_MS = [20, 100, 400, 1500, 1500, 5000, 10_000, 30_000]
/** Longer than the first reconnect of most clients. */
const SLOW_WRITES_MS = [400, 2000]
const DOWNTIMES_MS = [20, 100, 400, 2000]
/** The steps that a server may send without a request. */
const UNPROMPTED = /^(?:data$|NOTIFY$|WebSocket |[ps]?message )/
const SKEWS_MS = [500, 5000, 60_000, 3_600_000]

const NODE_FAULTS: readonly NodeFault[] = [
  {
    id: 'kill',
    group: 'kill',
    verb: 'is killed',
    weight: 0.5,
    scalesMs: DOWNTIMES_MS,
    make: (node, restartAfterMs) => ({ kind: 'kill', node, restartAfterMs }),
  },
  {
    id: 'power-loss',
    group: 'power-loss',
    verb: 'loses power',
    weight: 0.5,
    scalesMs: DOWNTIMES_MS,
    hitsHost: true,
    make: (node, restartAfterMs) => ({ kind: 'power-loss', node, restartAfterMs }),
  },
  {
    id: 'deploy',
    group: 'deploy',
    verb: 'is redeployed',
    weight: 0.5,
    scalesMs: DOWNTIMES_MS,
    make: (node, restartAfterMs) => ({ kind: 'deploy', node, graceMs: GRACE_MS, restartAfterMs }),
  },
  {
    id: 'pause',
    group: 'pause',
    verb: 'is paused',
    weight: 0.5,
    scalesMs: STALLS_MS,
    make: (node, forMs) => ({ kind: 'pause', node, forMs }),
  },
  {
    id: 'disk-error',
    group: 'disk',
    verb: 'gets disk errors',
    weight: 0.3,
    scalesMs: DOWNTIMES_MS,
    hitsHost: true,
    make: (node, forMs) => ({ kind: 'disk-error', node, probability: 0.5, forMs }),
  },
  {
    id: 'disk-full',
    group: 'disk',
    verb: 'runs out of disk space',
    weight: 0.3,
    scalesMs: DOWNTIMES_MS,
    hitsHost: true,
    make: (node, forMs) => ({ kind: 'disk-full', node, forMs }),
  },
  ...[1, -1].map((sign): NodeFault => ({
    id: sign > 0 ? 'clock-forward' : 'clock-back',
    group: 'clock',
    verb: `has its clock set ${sign > 0 ? 'forward' : 'back'}`,
    weight: 0.3,
    scalesMs: SKEWS_MS,
    hitsHost: true,
    make: (node, ms) => ({ kind: 'clock-skew', node, byMs: sign * ms, forMs: Infinity }),
  })),
]

export const FAULT_GROUPS = [
  'network',
  'crash',
  ...new Set(NODE_FAULTS.map(({ group }) => group)),
  'http-error',
  'replica-lag',
  'failover',
]

/** 429 and 503 promise that the request was not processed, so they never replace a response. */
const STATUSES = { request: [503, 429, 500], response: [502, 504, 500] }

/** Lists the faults of some groups that are possible at a step. */
export class Candidates {
  /** The injected faults that have a duration. */
  readonly begun: Fault[] = []
  readonly groups: ReadonlySet<FaultGroup>
  private readonly world: World
  private readonly services: Services
  private readonly injector: Injector

  constructor(run: RunParts, groups: readonly FaultGroup[]) {
    this.world = run.world
    this.services = run.services
    this.injector = run.injector
    this.groups = new Set(groups.flatMap((group) => (group === 'crash' ? ['kill', 'power-loss'] : [group])))
  }

  at(step: Step): readonly Candidate[] {
    const { kind, node, message } = step
    if (message !== undefined) return this.atMessage(message, kind === 'request' && effectOf(step) === 'commit')
    if (kind === 'sleep') return this.onNode(node, 'process', 'while the test sleeps', this.beginLater)
    // A crash here keeps only some of the writes of the running handler.
    const onWriter = this.onNode(node, 'process', 'while writing a file', (fault) => {
      if (fault.kind !== 'kill' && fault.kind !== 'power-loss') this.beginLater(fault)
      else this.begin({ ...fault, kind: 'crash-in-output', power: fault.kind === 'power-loss' })
    })
    return [...this.resetInSlowWrite(node), ...onWriter]
  }

  /** Lets another service reconnect and repeat its request while the first one is still being stored. */
  private resetInSlowWrite(node: SimulatedNode): readonly Candidate[] {
    const clients = this.world.kernels.connections.clientsOf(node).filter((id) => id !== node.id && id !== TEST_NODE)
    if (!this.groups.has('network') || clients.length === 0 || this.services.planOf(node)?.isSpared !== false) return []
    const inject = (ms: number): void => {
      this.beginLater({ kind: 'slow-sync', node: node.id, byMs: ms, forMs: ms })
      this.beginLater({ kind: 'stream-reset', from: [node.id], to: clients })
    }
    const description = `${node.id} loses the connections of its clients during a slow write`
    // Only the search plans it, so that the random runs of existing seeds keep their faults.
    return [{ id: 'reset-in-write', description, weight: 0, scalesMs: SLOW_WRITES_MS, inject }]
  }

  private atMessage(message: Message, isCommitRequest: boolean): readonly Candidate[] {
    const { world, injector } = this
    const { flow, isResponse, call } = message
    const [from, to] = [world.node(flow.from.node.id), world.node(flow.to.node.id)]
    const isAnswer = isResponse && !UNPROMPTED.test(call.key)
    const what = `${message.calls.length === 0 ? 'part of ' : ''}${isAnswer ? 'the response to ' : ''}${call.name ?? call.key}`
    const subject = `${what} from ${from.id} to ${to.id}`
    const stall = (id: string, text: string, weight: number, inject: Candidate['inject']): Candidate => {
      return { id, description: `${subject} ${text}`, weight, scalesMs: STALLS_MS, inject }
    }
    const hasNetwork = this.groups.has('network') && from !== to
    const onSender = this.onNode(from, 'sender', `after sending ${what}`, this.begin)
    const kill = onSender.find(({ id }) => id === 'kill:sender')
    const network = [
      { id: 'lose', description: `${subject} is lost`, weight: 3, inject: () => injector.lose(flow) },
      stall('delay', 'is delayed', 2, (ms) => injector.delay(flow, ms)),
      stall('partition', 'meets a partition', 0.7, (forMs) =>
        this.begin({ kind: 'partition', groups: [[from.id], [to.id]], forMs }),
      ),
    ]
    const orphan = stall('orphan', `is delayed, and ${from.id} is killed meanwhile`, 0.3, (ms) => {
      injector.delay(flow, ms)
      kill!.inject(DOWNTIMES_MS[0]!)
    })
    // The client then reads the reply and the server's goodbye together, before it has set up the connection.
    const deploy = onSender.find(({ id }) => id === 'deploy:sender')
    const isHandshake = isResponse && call.key === 'handshake'
    const goodbye = stall('goodbye', `is delayed, and ${from.id} is redeployed meanwhile`, 0.3, (ms) => {
      injector.delay(flow, ms)
      deploy!.inject(DOWNTIMES_MS[0]!)
    })
    // Unlike a delay in the network, this happens inside the server, after the statement has taken its snapshot.
    const slow = stall('slow', 'runs slowly', 1.5, (byMs) => {
      this.begin({ kind: 'slow-statement', node: to.id, byMs, forMs: Infinity })
      injector.lateUntilUs = Math.max(injector.lateUntilUs, world.nowUs + byMs * 1000)
    })
    return [
      ...(hasNetwork ? network : []),
      ...onSender,
      ...this.onNode(to, 'receiver', `before receiving ${what}`, this.begin),
      ...this.onNode(to, 'handler', `after receiving ${what}`, this.beginLater),
      ...(hasNetwork && to.machine?.database !== undefined ? [{ ...slow, isAfterArrival: true }] : []),
      ...(hasNetwork && kill !== undefined && isCommitRequest ? [orphan] : []),
      ...(hasNetwork && deploy !== undefined && isHandshake ? [{ ...goodbye, scalesMs: STALLS_MS.slice(1, 2) }] : []),
      ...this.httpErrors(message, subject),
      ...(isCommitRequest
        ? replicationFaults({ world, injector, services: this.services }, this.groups, to, `${what} from ${from.id}`)
        : []),
    ]
  }

  private httpErrors(message: Message, subject: string): readonly Candidate[] {
    const { isResponse, flow } = message
    const caller = this.services.planOf((isResponse ? flow.to : flow.from).node)
    if (!this.groups.has('http-error') || caller === undefined || !isHttpHead(message)) return []
    return STATUSES[isResponse ? 'response' : 'request'].map((status) => ({
      id: `http-${status}`,
      description: `${subject} ${isResponse ? 'is replaced by' : 'is not processed, and gets'} status ${status}`,
      weight: 1,
      inject: () => this.injector.answer(flow, status),
    }))
  }

  private readonly begin = (fault: FaultNow): void => void this.begun.push(this.injector.begin(fault))

  private readonly beginLater = (fault: FaultNow): void => this.injector.defer(() => this.begin(fault))

  private onNode(
    node: SimulatedNode,
    role: string,
    when: string,
    begin: (fault: FaultNow) => void,
  ): readonly Candidate[] {
    const isExposed = (one: SimulatedNode): boolean => this.services.planOf(one)?.isSpared === false
    if (!node.up || !isExposed(node)) return []
    const isHostExposed = onHostOf(node, this.world.nodes).every(isExposed)
    return NODE_FAULTS.filter(({ group, hitsHost }) => this.groups.has(group) && (isHostExposed || !hitsHost)).map(
      ({ id, verb, weight, scalesMs, make }) => {
        const upgrade = id === 'deploy' && hasNextVersion(node)
        return {
          id: `${id}:${role}`,
          description: `${node.id} ${verb}${upgrade ? ' with its next version' : ''} ${when}`,
          weight,
          scalesMs,
          isAfterArrival: role === 'handler',
          inject: (ms) => begin({ ...make(node.id, ms), ...(upgrade && { upgrade }) }),
        }
      },
    )
  }
}

export function hasNextVersion({ spec, upgraded }: SimulatedNode): boolean {
  return spec.upgraded !== undefined && !upgraded
}

/** Whether a message begins an HTTP/1 request or response. */
export function isHttpHead({ link, calls, call }: Message): boolean {
  return link.decoder !== undefined && calls.length > 0 && !call.key.startsWith('WebSocket')
}

export function drawDurationMs(scalesMs: readonly number[] | undefined, random: () => number): number {
  return scalesMs ? Math.round(scalesMs[Math.floor(random() * scalesMs.length)]! * (1 + random())) : 1
}

/**
 * In a random run, the nth step gets a fault with probability `rate / (n + offset)`. The length of a window is not known
 * in advance, and this gives both short and long ones a few faults. Each run uses one of these pairs.
 */
const INTENSITIES = [
  { rate: 1.2, offset: 3 },
  { rate: 1.5, offset: 10 },
  { rate: 2.5, offset: 8 },
  { rate: 1.5, offset: 40 },
] as const
const MAX_PROBABILITY = 0.6

/** `ofRun` is in [0, 1), and `weightSoFar` is the total of the window's earlier steps. */
export function faultProbability(weight: number, weightSoFar: number, ofRun: number): number {
  const { rate, offset } = INTENSITIES[Math.floor(ofRun * INTENSITIES.length)]!
  return Math.min(MAX_PROBABILITY, (weight * rate) / (weightSoFar + offset))
}

export type Choice = readonly [Candidate, ms: number]

export function choiceOf(step: Step, occurrence: number, [candidate, value]: Choice, atMs: number): ChoiceFault {
  const names = { operation: candidate.description, step: `${candidate.id} ${step.id}` }
  // Reading a shard's file moves `atMs` to this position, and the token depends on the order of the keys.
  return { kind: 'choice', atMs, type: 'fault', node: step.node.id, ...names, occurrence, value }
}

export function pickWeighted<Item extends { readonly weight: number }>(items: readonly Item[], unit: number): Item {
  let rest = unit * items.reduce((sum, { weight }) => sum + weight, 0)
  return items.find(({ weight }) => (rest -= weight) < 0) ?? items.at(-1)!
}
