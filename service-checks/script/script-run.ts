import { remark } from '../../checks/remarks.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { ScriptPlan } from '../../explore/scenario/directed-search.ts'
import type { Flow, Segment } from '../../sim/delivery/connection.ts'
import type { Director } from '../../sim/delivery/director.ts'
import type { ChoiceFault } from '../../sim/faults/faults.ts'
import type { Unanswered } from '../../sim/machine/kernel.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Endpoint } from '../../sim/network/endpoint.ts'
import { OutputKind, type SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import { processOf } from '../../nodejs/machine.ts'
import { Evidence } from './evidence.ts'
import type { ScriptFailure } from './failures.ts'
import { FaultPoints } from './fault-points.ts'
import type { FaultWindow, Interception } from './fault-window.ts'
import { Injector } from './injector.ts'
import { OutsideCalls } from './outside-calls.ts'
import type { ServicePlan } from './service-plan.ts'
import { type Replica, Services } from './services.ts'
import { fileStep, filterOf, matcherOf, messageStep, sleepStep, type Step, stepName } from './step.ts'
import { TEST_NODE } from './test-node.ts'
import { Traffic } from './traffic.ts'
import type { StepSelector } from './types.ts'
import { UnprovokedExits } from './unprovoked-exits.ts'
import { BODY_OBJECTS_ADVICE } from '../../explore/scenario/async-nodes.ts'

/** The timer that resumes the body when something that it waits for has happened. */
export const WAKE_TIMER = 'script'

const READY_WITHIN_US = 120_000_000
/** Limits how far sleeps extend the time limit. Otherwise an endless polling loop would never time out. */
const MAX_EXTENSIONS = 1000
const MAX_STEPS_PER_HANDLER = 64
const MAX_LISTED_STEPS = 10_000
const NO_SERVICES = remark(
  'user choice',
  `No fault was possible, because this test has no services. ${BODY_OBJECTS_ADVICE}`,
)

interface Waiter {
  /** The current estimate of when the wait ends. It is evaluated after every event. */
  readonly dueUs: () => number
  readonly resume: () => void
}

/** A fault that the body has put at the next matching step. */
export interface Trap {
  /** The text of the `sim` call that requested the fault, for messages. */
  readonly call: string
  readonly matches: (step: Step) => boolean
  readonly spring: (step: Step) => void
}

/** Follows the events of a run. Data is received during the event that `stepped` reports next. */
export interface EventListener {
  received(flow: Flow): void
  stepped(cause: number): void
}

/** The simulator's side of one run of a script test. */
export class ScriptRun implements Director {
  readonly world: World
  readonly test: SimulatedNode
  readonly services: Services
  readonly traffic: Traffic
  readonly injector: Injector
  readonly aliases: readonly NodeId[]
  readonly windows = new Set<FaultWindow>()
  readonly traps = new Set<Trap>()
  isOver = false
  violation: Violation | undefined
  /** Words the failure again with further masks. This may start git, so it is called after the body has ended. */
  maskFailure: (() => ScriptFailure) | undefined
  /** Undefined when a version 3 token is replayed. */
  readonly script: ScriptPlan | undefined
  /** The faults of the plan, by the occurrence and the id of their step. */
  readonly planned = new Map<string, ChoiceFault>()
  readonly evidence: Evidence = new Evidence(this)
  readonly outside: OutsideCalls = new OutsideCalls(this.evidence)
  readonly exits: UnprovokedExits = new UnprovokedExits(this, this.evidence)
  readonly points: FaultPoints | undefined
  /** The requests and file writes since the body began. Undefined until then. */
  steps: Step[] | undefined
  /** The functions that release the held messages. */
  readonly holds = new Set<() => void>()
  /** Sees every step, and may inject a fault at it. */
  watcher: ((step: Step) => Interception | undefined) | undefined
  listener: EventListener | undefined
  /** Makes every service restart after an uncaught error, and is told about it. */
  onCrash: ((node: SimulatedNode, error: unknown) => void) | undefined
  /** Is told when Petrel stops a program. Returns true if it reports that itself, so that the service restarts. */
  onStop: ((node: SimulatedNode, error: unknown) => boolean) | undefined
  randomMaskOf: Director['randomMaskOf']
  rewrite: Director['rewrite']
  /** What the run reports to its search, instead of its fault points. */
  lesson: unknown
  /** The last time at which data was sent or received, or a file written. */
  lastActiveUs = 0
  /** The time that `sleep` and similar calls have added to the time limit. */
  extraUs = 0
  private readonly waiters = new Set<Waiter>()
  private readonly occurrences = new Map<string, number>()
  private readonly postponed = new Map<Segment, Interception>()
  private wakeUs = Infinity
  /** For these files and their journals, commits are the steps. */
  private readonly databaseFiles = new Set<string>()
  private handlerWrites = 0
  private starts = 0
  private extensions = 0

  constructor(world: World, plans: readonly ServicePlan[], script: ScriptPlan | undefined) {
    this.world = world
    this.test = world.node(TEST_NODE)
    this.services = new Services(world, plans)
    this.traffic = new Traffic(world, this.services)
    this.traffic.hasNamedSteps = script !== undefined
    this.script = script
    if (world.io !== undefined) world.io.followsPromises = script?.role !== 'locate' && script?.cached === undefined
    this.points = script?.teaches === true ? new FaultPoints(this, this.evidence) : undefined
    for (const fault of world.options.faults ?? [])
      if (fault.kind === 'choice' && fault.step !== undefined) {
        this.planned.set(fault.step.replace(/^\S+/, String(fault.occurrence)), fault)
        this.traffic.expectStep(fault.step.replace(/^\S+ /, ''))
      }
    this.injector = new Injector(world)
    this.aliases = plans.filter(({ nodes }) => nodes.length > 1).map(({ name }) => name)
  }

  /** True in the runs of `checkOperations` and `checkJourneys`, whose body is Petrel's own. */
  get isCheck(): boolean {
    return this.script?.experiment !== undefined
  }

  route(from: Endpoint, host: NodeId, port: number): NodeId {
    return this.services.route(from, host, port)
  }

  onlyPortOf(node: Endpoint): number | undefined {
    return this.services.planOf(node)?.onlyPort
  }

  unanswered(call: Unanswered): void {
    this.outside.add(call)
    if (this.isCheck || call.request === undefined) return
    const problem = `The fake ${call.host} has no route for ${call.request}, so what follows its response was not tested.`
    this.evidence.doubt({ problem, remedy: "Add the route. The route '*' answers all other requests." })
  }

  maskName(name: string): string {
    return this.traffic.maskName(name)
  }

  sent(flow: Flow, segment: Segment): void {
    this.lastActiveUs = this.world.nowUs
    this.traffic.sent(flow, segment)
  }

  admits(flow: Flow): boolean {
    const { world } = this
    // One read takes all the segments that are due, so each of them is a step now.
    for (const [index, segment] of flow.segments.entries()) {
      if (index > 0 && (segment.atUs > world.nowUs || this.script === undefined)) break
      const message = this.traffic.take(segment)
      const intercept = message
        ? this.reached(messageStep(message, world.node(flow.to.node.id)))
        : this.postponed.get(segment)
      if (intercept === undefined) continue
      this.postponed.delete(segment)
      if (index === 0) return intercept()
      segment.atUs = world.nowUs + 1
      this.postponed.set(segment, intercept)
      break
    }
    return true
  }

  received(flow: Flow, bytes: Uint8Array): void {
    this.lastActiveUs = this.world.nowUs
    this.traffic.received(flow, bytes)
    this.listener?.received(flow)
  }

  wrote({ id }: Endpoint, path: string): void {
    this.lastActiveUs = this.world.nowUs
    // A crash at a handler's first write strikes at a random output, up to its first sync.
    if (this.handlerWrites++ === 0) return this.reachedFile(id, path, 'write')
    if (this.script === undefined || this.handlerWrites > MAX_STEPS_PER_HANDLER) return
    if (![...this.databaseFiles].some((file) => path.startsWith(file))) this.reachedExactly(id, path, 'write')
  }

  committed({ id }: Endpoint, path: string): void {
    this.databaseFiles.add(path)
    this.reachedExactly(id, path, 'COMMIT')
  }

  /** A crash at this step keeps all of the handler's earlier output, and nothing after it. */
  private reachedExactly(id: string, path: string, verb: string): void {
    const node = this.world.node(id)
    const earlier = node.armedCrash
    this.reachedFile(id, path, verb)
    if (node.armedCrash === earlier) return
    this.world.emit(node, OutputKind.crash, node.armedCrash)
    node.armedCrash = earlier
  }

  private reachedFile(id: string, path: string, verb: string): void {
    const node = this.world.node(id)
    const line = this.script?.role === 'locate' ? this.world.io?.locators.get(id)?.() : undefined
    this.reached(fileStep(this.services.nameOf(node), node, this.traffic.maskName(path), line, verb))?.()
  }

  /** Called when the test body begins to sleep, which is a point at which a fault can hit any service. */
  slept(): void {
    for (const window of this.windows) {
      const { sleepWeight } = window
      for (const { node, plan } of this.services.replicas) {
        const step = sleepStep(plan.name, node)
        window.at(step, this.count(step), sleepWeight)?.()
      }
    }
  }

  restartsAfter(node: SimulatedNode, error: unknown): boolean {
    const plan = this.services.planOf(node)
    const program = processOf(node.machine)?.program
    if (plan === undefined || program === undefined) return false
    this.exits.noteThrown(node)
    // Petrel also stops programs itself, for example in an endless loop. A restart must not hide that.
    if (!program.hasCrashed) return this.onStop?.(node, error) === true
    if (plan.restartOnCrash !== true) this.onCrash?.(node, error)
    return plan.restartOnCrash === true || this.onCrash !== undefined
  }

  report(): ReturnType<NonNullable<Director['report']>> {
    const { evidence, script } = this
    const points = this.points?.list()
    const hasMissed = this.world.scheduler.faultsMissed > 0
    this.outside.finish(this.traffic)
    if (this.services.replicas.length === 0) evidence.remark('notice', NO_SERVICES)
    if (this.isCheck) this.exits.listDoubts().forEach((doubt) => evidence.doubt(doubt))
    evidence.finish([...this.traps].map(({ call }) => call))
    if (script?.role === 'single' && !hasMissed) evidence.add('tried')
    if (script?.role === 'baseline')
      evidence.add(
        'possible',
        points!.reduce((sum, { faults }) => sum + faults.length, 0),
      )
    return { facts: evidence.facts, lesson: this.lesson ?? (points && { points, hasMissed }) }
  }

  /** Starts capturing stacks across promises. Call it where the part of the run that reports show begins. */
  followPromises(): void {
    if (this.world.io !== undefined) this.world.io.followsPromises = true
  }

  /** Throws if the selector names an unknown service. */
  matcherOf(selector: StepSelector): (step: Step) => boolean {
    const filter = filterOf(selector)
    for (const name of [filter.from, filter.to]) if (name !== undefined && name !== TEST_NODE) this.services.named(name)
    return matcherOf(filter)
  }

  /** Holds a message that is about to arrive. Returns the function that releases it. */
  hold(step: Step): () => void {
    const name = `${step.kind === 'response' ? 'the response to ' : ''}${stepName(step)}`
    const resume = this.injector.hold(step.message!.flow, name)
    const release = (): void => {
      if (this.holds.delete(release)) this.injector.defer(resume)
    }
    this.holds.add(release)
    return release
  }

  private reached(step: Step): Interception | undefined {
    this.evidence.saw(step)
    if (step.kind !== 'response' && this.steps !== undefined && this.steps.length < MAX_LISTED_STEPS)
      this.steps.push(step)
    let trap: Trap | undefined
    // Every trap counts the step, even if an earlier one takes it.
    for (const one of this.traps) if (one.matches(step)) trap ??= one
    if (trap !== undefined) {
      this.traps.delete(trap)
      this.evidence.add('matched', trap.call)
      this.evidence.add('faulted', stepName(step))
      return () => {
        trap.spring(step)
        return false
      }
    }
    let intercept = this.watcher?.(step)
    for (const window of this.windows) intercept ??= window.at(step, this.count(step))
    return intercept
  }

  private count({ id }: Step): number {
    const occurrence = this.occurrences.get(id) ?? 0
    this.occurrences.set(id, occurrence + 1)
    return occurrence
  }

  stepped(cause: number): void {
    const { world, services, test } = this
    this.listener?.stepped(cause)
    this.handlerWrites = 0
    this.exits.update()
    this.isOver ||= world.findings.length > 0
    if (this.isOver) return
    this.injector.flush()
    services.update()
    // After a service restarts, reset the test's half-open connections, on which it would otherwise wait forever.
    const starts = services.replicas.reduce((sum, { incarnation }) => sum + incarnation, 0)
    if (starts > this.starts) world.kernels.connections.resetHalfOpen(test)
    this.starts = starts
    let dueUs = Math.min(services.nextChangeUs, this.injector.nextActionUs)
    for (const waiter of this.waiters) dueUs = Math.min(dueUs, Math.max(world.nowUs, waiter.dueUs()))
    if (dueUs === this.wakeUs || dueUs === Infinity) return
    this.wakeUs = dueUs
    world.timers.set(test, WAKE_TIMER, (dueUs - world.nowUs) / 1000)
  }

  /** Handles the wake timer, in the test's process. */
  wake(): void {
    this.wakeUs = Infinity
    for (const waiter of this.waiters) {
      if (waiter.dueUs() > this.world.nowUs) continue
      this.waiters.delete(waiter)
      waiter.resume()
    }
  }

  until(dueUs: () => number): Promise<void> {
    return new Promise((resume) => this.waiters.add({ dueUs, resume }))
  }

  sleep(ms: number): Promise<void> {
    const dueUs = this.world.nowUs + Math.round(ms * 1000)
    return this.until(() => dueUs)
  }

  extendTimeLimit(ms: number): void {
    if (this.extensions++ < MAX_EXTENSIONS) this.extraUs += Math.round(1000 * ms)
  }

  /** Runs an action between two events, and resolves afterwards. */
  act(action: () => void): Promise<void> {
    this.injector.defer(action)
    return this.sleep(0)
  }

  /** Waits for replicas to be ready, and returns those that never are. */
  async untilReady(replicas: () => readonly Replica[]): Promise<readonly Replica[]> {
    const { world, services } = this
    const deadlineUs = world.nowUs + READY_WITHIN_US
    const late = (): readonly Replica[] => replicas().filter((replica) => !services.isReady(replica))
    await this.until(() => (late().length === 0 ? 0 : deadlineUs))
    return late()
  }

  /** If they never are ready, the run fails and the promise stays pending. */
  async ready(replicas: () => readonly Replica[]): Promise<void> {
    const { services } = this
    const late = await this.untilReady(replicas)
    const nodes = late.map(({ node }) => node.id)
    if (nodes.length === 0) return
    this.fail({
      property: 'services become ready',
      shape: 'not ready',
      summary: `${nodes.join(', ')} did not become ready`,
      because: late.flatMap((replica) => services.explain(replica)),
      nodes,
    })
    await new Promise(() => {})
  }

  /** Ends the run. The first failure counts. */
  fail(failure: ScriptFailure): void {
    const { nowMs, hash } = this.world
    this.violation ??= { nodes: [TEST_NODE], ...failure, operations: [], atMs: nowMs, atEvent: hash.events }
    this.isOver = true
  }
}
