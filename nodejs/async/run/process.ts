import type { PlannedOperation } from '../../../explore/scenario/scenario.ts'
import { UsageError } from '../../../explore/usage-error.ts'
import type { AnyMachine, NodeId } from '../../../sim/machine/machine.ts'
import type { ProcessKernel } from '../../../sim/process/process-kernel.ts'
import { isConnectionFailure, messageOf } from '../../client-errors.ts'
import type { Program } from '../../host/program.ts'
import { examine, type Thrown } from '../../host/thrown.ts'
import { machineOf } from '../../machine.ts'
import { encodeValue } from '../data.ts'
import type { Definition, ResolvedRole } from '../definition.ts'
import { IoHost } from '../io/host.ts'
import { createNode } from '../io/node.ts'
import { createWebSocketClass } from '../io/sockets.ts'
import { NodeScope } from '../isolation/scope.ts'
import type { Member, PlannedAction } from '../layout.ts'
import type { AsyncNode, NodeNote } from '../types.ts'
import { type ActionRecord, performAction } from './actions.ts'
import { fetchTimers } from '../../builtins/http/fetch/connection.ts'
import type { ProgramTimers } from '../../host/timers.ts'
import type { TabStep } from '../../../sim/faults/tab-faults.ts'
import { isBrowserTimer, Page } from '../browser/page.ts'
import type { Profile } from '../browser/profile.ts'

/** What the nodes of one run have in common. */
export interface RunState {
  readonly definition: Definition
  /** The latest process of each node. */
  readonly processes: Map<NodeId, NodeProcess>
  readonly actions: Map<number, ActionRecord>
  readonly notes: NodeNote[]
  readonly profiles: ReadonlyMap<string, Profile>
  /** How often the tabs have reached each step at which faults can be aimed. */
  readonly tabSteps: Map<TabStep, number>
  readonly pageUrl: string
  /** Whether the nodes may define globals after they have started. */
  hasLateGlobals: boolean
  payloads?: Uint8Array[]
  /** Wraps the handling of each event. */
  around?: (process: NodeProcess, handle: () => void) => void
}

export interface NodePlan extends Member {
  readonly members: readonly NodeId[]
  /** The node's actions, in order of time. */
  readonly operations: readonly PlannedOperation[]
  /** The operation at which the newcomer starts. Other nodes have none. */
  readonly arrival?: PlannedOperation
}

/** The result of running a check on a node's object. */
export type Inspection<Value> = { readonly value: Value } | { readonly thrown: Thrown }

const DEFAULT_TIMEOUT_MS = 1000
const MORE_ACTIONS = 'more actions'

/** One process of an async node, from its start to a crash or the end of the run. */
export class NodeProcess {
  readonly id: NodeId
  readonly role: ResolvedRole
  readonly machine: AnyMachine
  object: unknown
  hasStarted = false
  /** The expected error with which `start` has failed, in this process or the one before. */
  startError: string | undefined
  private readonly plan: NodePlan
  private readonly run: RunState
  private readonly begun: ActionRecord[] = []
  private host!: IoHost
  private scope!: NodeScope
  private page: Page | undefined
  private hasActionsLeft = true
  private moreActions: readonly PlannedOperation[] = []

  constructor(plan: NodePlan, run: RunState) {
    this.id = plan.id
    this.role = plan.role
    this.plan = plan
    this.run = run
    const inner = machineOf(
      plan.role.spec,
      () => this.main(),
      (program, globals) => this.attach(program, globals),
    )
    const handle = (work: () => void): void => (run.around === undefined ? work() : run.around(this, work))
    this.machine = {
      ...inner,
      onMessage: (...items) => handle(() => inner.onMessage(...items)),
      onKernel: (...items) => handle(() => inner.onKernel!(...items)),
      onTimer: (state, ctx, timer) => {
        if (timer === MORE_ACTIONS) this.program.enter(() => void this.perform(this.moreActions))
        else if (isBrowserTimer(timer))
          for (const task of this.page!.listTasks(timer)) handle(() => this.program.enter(task))
        else handle(() => inner.onTimer!(state, ctx, timer))
      },
    }
  }

  get program(): Program {
    return this.host.program
  }

  /** Whether the node is up and `start` has returned. Checks read no other node. */
  get isReady(): boolean {
    return this.hasStarted && !this.program.hasEnded
  }

  get runningAction(): ActionRecord | undefined {
    return this.begun.find(({ status }) => status === 'running')
  }

  get isBusy(): boolean {
    return this.hasActionsLeft || this.runningAction !== undefined
  }

  get hasLateGlobals(): boolean {
    return this.scope.hasLateGlobals
  }

  /** The pending timers of the node's own code. */
  listTimers(): readonly { readonly lengthMs: number; readonly remainingMs: number }[] {
    if (this.program.hasEnded) return []
    const timers = this.program.family.members[0]!.timers as ProgramTimers
    const own = timers.timeouts.filter((timer) => !fetchTimers.has(timer))
    return own.map((timer) => ({ lengthMs: timer._idleTimeout, remainingMs: timers.remainingMs(timer) }))
  }

  /** Has the node perform further actions. Call it between events. */
  addActions(operations: readonly PlannedOperation[]): void {
    this.moreActions = operations
    this.hasActionsLeft = true
    const kernel = this.program.ctx.kernel as ProcessKernel
    kernel.wake(MORE_ACTIONS)
  }

  /** The encoded result of the role's `read`. */
  read(): Inspection<string> {
    return this.inspect('read', async () => encodeValue(await this.role.read!(this.object)))
  }

  /** Runs a check between two events, with this node's clock and globals. */
  inspect<Value>(name: string, check: () => Value | Promise<Value>): Inspection<Value> {
    const { host, program } = this
    const countCalls = (): number => host.refusedCalls + program.family.lastNumber
    const callsBefore = countCalls()
    let result: Inspection<Value> | undefined
    host.isInspected = true
    program.enter(async () => {
      try {
        result = { value: await check() }
      } catch (error) {
        result = { thrown: examine(error, program.place) }
      }
    })
    host.isInspected = false
    if (result !== undefined && countCalls() === callsBefore) return result
    throw new UsageError(
      'bad-scenario',
      `${name} uses or waits for a timer, the disk or the network on ${this.id}. It must only look at memory.`,
    )
  }

  private attach(program: Program, globals: Record<string, unknown>): NodeScope {
    this.host = new IoHost(program, this.run.payloads)
    this.startError = this.run.processes.get(this.id)?.startError
    this.run.processes.set(this.id, this)
    globals['WebSocket'] = createWebSocketClass(this.host)
    // Clients that were written for browsers do not connect without this.
    Object.assign(globals['navigator'] as object, { onLine: true })
    this.page = this.openPage()
    this.scope = new NodeScope(program, globals, this.page?.install(globals))
    // An idle object stays alive.
    program.references++
    return this.scope
  }

  private openPage(): Page | undefined {
    const { program, role, run } = this
    if (role.browser === undefined) return undefined
    // A page outlives an uncaught error, so one that a fault explains is only noted.
    program.onUncaught = (error) => {
      if (this.isExpected(error)) program.ctx.note(`Uncaught ${messageOf(error)}`)
      else program.crash(error)
    }
    const profile = run.profiles.get(role.browser)!
    return new Page(this.host, { profile, url: new URL(run.pageUrl), stepCounts: run.tabSteps })
  }

  private async main(): Promise<void> {
    const { program, run, isExpected } = this
    const { arrival, members, operations } = this.plan
    const { history } = program.ctx
    if (arrival !== undefined && !history.begun(arrival.id)) {
      await program.sleep(Math.max(0, arrival.atMs - history.elapsedMs!()))
      history.invoke(arrival.id, arrival.input)
      history.ok(arrival.id, null)
    }
    const loadDelayMs = this.page?.chooseLoadDelayMs() ?? 0
    if (loadDelayMs > 0) await program.sleep(loadDelayMs)
    try {
      this.object = await this.start(createNode(this.host, { members, notes: run.notes, isExpected }))
    } catch (error) {
      if (!isExpected(error)) return program.crash(error)
      // A service that cannot reach its server while it starts exits, and its supervisor starts it again.
      this.startError = messageOf(error)
      program.ctx.note(`start failed: ${this.startError}`)
      program.die(1)
    }
    this.hasStarted = true
    this.startError = undefined
    this.scope.finishStart(run.hasLateGlobals)
    await this.perform(operations)
  }

  private async start(node: AsyncNode): Promise<unknown> {
    const { start, spec } = this.role
    if (typeof start === 'function') return await start(node)
    const module = await node.import<{ readonly default?: unknown }>(spec.place.seen(spec.file))
    if (typeof module.default === 'function') return await module.default(node)
    throw new UsageError('bad-scenario', `${spec.file} must export its start function as the default export.`)
  }

  private async perform(operations: readonly PlannedOperation[]): Promise<void> {
    const { program, run, isExpected } = this
    const context = { program, isExpected, timeoutMs: run.definition.timeoutMs ?? DEFAULT_TIMEOUT_MS }
    for (const { id, atMs, input } of operations) {
      // An action that was due while the node was down is performed late, but none is performed twice.
      if (run.actions.has(id)) continue
      const waitMs = atMs - program.ctx.history.elapsedMs!()
      await program.sleep(Math.max(0, waitMs))
      const { role, action: name, seed } = input as PlannedAction
      const record: ActionRecord = {
        role,
        action: name,
        seed,
        id,
        node: this.id,
        drawn: [],
        uniques: [],
        status: 'running',
      }
      const action = this.role.actions?.[name]
      if (action === undefined)
        throw new UsageError(
          'bad-scenario',
          `The run needs the action "${name}", which ${this.role.name} no longer has.`,
        )
      run.actions.set(id, record)
      this.begun.push(record)
      await performAction(record, (draw) => action(this.object, draw), context)
    }
    this.hasActionsLeft = false
  }

  private readonly isExpected = (error: unknown): boolean => {
    // Messages and responses arrive whole or fail, so invalid JSON is never the network's doing.
    const isOfNetwork = isConnectionFailure(error) && !(error instanceof SyntaxError)
    return isOfNetwork || Boolean(this.run.definition.mayFail?.(error))
  }
}

/** The nodes that are up, have started and have a value. */
export function listReplicas({ processes }: RunState): readonly NodeProcess[] {
  return [...processes.values()].filter(({ isReady, role }) => isReady && role.read !== undefined)
}
