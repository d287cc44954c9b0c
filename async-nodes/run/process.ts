import type { PlannedOperation } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { AnyMachine, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { CallSite } from '../../sim/process/call-site.ts'
import { bugBehind, isConnectionFailure, messageOf, shortMessageOf } from '../../nodejs/client-errors.ts'
import type { Program } from '../../nodejs/host/program.ts'
import { examine, type Thrown } from '../../nodejs/host/thrown.ts'
import { listModulesIn, machineOf } from '../../nodejs/machine.ts'
import { encodeValue } from '../data.ts'
import type { Definition, ResolvedRole } from '../definition.ts'
import { fatal, IoHost } from '../io/host.ts'
import { createNode } from '../io/node.ts'
import { createWebSocketClass } from '../io/sockets.ts'
import { watchFetch } from '../io/watch-fetch.ts'
import { NodeScope } from '../isolation/scope.ts'
import type { Member, PlannedAction } from '../layout.ts'
import type { AsyncNode, Draw, NodeNote, Page } from '../types.ts'
import { type ActionRecord, type Excuse, type Interrupt, performAction } from './actions.ts'
import { fetchTimers } from '../../nodejs/builtins/http/fetch/connection.ts'
import { MAX_TIMEOUT_MS, type ProgramTimer, type ProgramTimers, type Timeout } from '../../nodejs/host/timers.ts'
import { isBrowserTimer, Tab } from '../browser/tab.ts'
import { explores } from '../explore-option.ts'
import type { Visitor } from './visitor.ts'
import type { Profile } from '../browser/profile.ts'
import type { Contacts } from '../steps/contacts.ts'
import { addressOf, fillProfile } from './first-page.ts'
import { Navigations } from './navigations.ts'
import type { WorkMeter } from './work.ts'
import type { Cascades } from './cascades.ts'
import type { ConnectionLog } from './connection-log.ts'
import { type PendingTimer, ProcessSites, type SiteNeeds } from '../steps/process-sites.ts'
import type { Sites } from '../steps/sites.ts'
import type { FaultReach } from './excuses.ts'
import { isPromise } from '../../sim/machine/promise.ts'

/** What the nodes of one run have in common. */
export interface RunState {
  readonly definition: Definition
  /** The latest process of each node. */
  readonly processes: Map<NodeId, NodeProcess>
  readonly actions: Map<number, ActionRecord>
  readonly notes: NodeNote[]
  readonly profiles: ReadonlyMap<string, Profile>
  readonly sites: Sites
  /** The nodes that the name of a role reaches through a gateway. */
  readonly aliases: ReadonlyMap<string, readonly NodeId[]>
  /** This field and the next six are set once the world exists. */
  siteNeedsOf: (role: string, id: NodeId) => SiteNeeds
  cascades: Cascades
  work: WorkMeter
  contacts: Contacts
  /** For example `with seed 0x1b`. */
  runName: string
  log: ConnectionLog
  reach: FaultReach
  /** While timers are suspected of piling up: the sites whose timers have done something when they fired. */
  firedSites?: Set<CallSite> | undefined
  readonly pageUrl: string
  /** The user of the role that has `explore`. */
  readonly visitor: Visitor | undefined
  /** Whether the nodes may define globals after they have started. */
  hasLateGlobals: boolean
  payloads?: Uint8Array[]
  storedSecrets?: unknown[]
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

type Start = (node: AsyncNode, page: Page | undefined) => unknown

export const DEFAULT_TIMEOUT_MS = 1000
/** A user of a page types, and waits for several responses. */
const DEFAULT_PAGE_TIMEOUT_MS = 10_000
const RELOAD = 'reload'
const MORE_ACTIONS = 'more actions'

/** One process of an async node, from its start to a crash or the end of the run. */
export class NodeProcess {
  readonly id: NodeId
  readonly role: ResolvedRole
  readonly machine: AnyMachine
  readonly begun: ActionRecord[] = []
  object: unknown
  hasStarted = false
  /** The error with which `start` has failed, in this process or the one before. */
  startError: string | undefined
  private readonly plan: NodePlan
  private readonly run: RunState
  private sites!: ProcessSites
  private host!: IoHost
  private scope!: NodeScope
  private tab: Tab | undefined
  /** Undefined unless the role has a page. */
  private navigations: Navigations | undefined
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
        else if (timer === RELOAD)
          this.program.enter(() => this.tab!.reload('the user reloads a page that failed to load'))
        else if (isBrowserTimer(timer))
          for (const task of this.tab!.listTasks(timer)) handle(() => this.program.enter(task))
        else handle(() => this.followTimer(timer, () => inner.onTimer!(state, ctx, timer)))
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

  /** Whether the node shows a page that is not an error page. */
  get hasGoodPage(): boolean {
    return this.tab?.page !== undefined && this.outage === undefined
  }

  /** Says why the tab shows an error page, if it does, for a run in which no fault explains that. */
  get outage(): string | undefined {
    const served = this.tab?.page?.served
    if (served?.isOutage !== true) return undefined
    const { url, status } = served
    const outcome = status === undefined ? 'could not be reached' : `answered with status ${status}`
    return `${this.role.name} shows an error page, because ${url.origin}${url.pathname} ${outcome} without any fault.`
  }

  /** Says so if the tab has loaded page after page without getting through `start`. */
  get endlessStart(): string | undefined {
    return this.navigations?.describeEndlessStart()
  }

  get hasUsedStorage(): boolean {
    return this.host.hasUsedStorage
  }

  get hasLateGlobals(): boolean {
    return this.scope.hasLateGlobals
  }

  /** The actions that wait until the run has settled. */
  get finalActions(): readonly PlannedOperation[] {
    return this.plan.operations.filter(({ isFinal }) => isFinal === true)
  }

  /** The pending timers of the node's own code. */
  listTimers(): readonly PendingTimer[] {
    return this.listTimeouts().map((timer) => ({
      lengthMs: timer._idleTimeout,
      remainingMs: this.timers.remainingMs(timer),
      repeats: timer._repeat !== null,
      site: this.sites.ofTimer(timer),
    }))
  }

  /** The host's paths of the modules that it has imported, or that its page has. */
  listLoadedFiles(): readonly string[] {
    return [...listModulesIn(this.program), ...(this.role.site?.().inputs ?? [])]
  }

  findSyncingKey(request: number): string | undefined {
    return this.host.syncingKeys.get(request)
  }

  /** Has the node perform further actions. Call it between events. */
  addActions(operations: readonly PlannedOperation[]): void {
    this.moreActions = operations
    this.hasActionsLeft = true
    this.host.kernel.wake(MORE_ACTIONS)
  }

  /** Whether a fault has failed or stalled the loading of the page, and the user is free to reload it. */
  get needsReload(): boolean {
    const { tab } = this
    if (tab === undefined || this.program.hasEnded) return false
    const hasFailed = tab.page !== undefined && tab.network.hasFailedToLoad && this.runningAction === undefined
    return (hasFailed || tab.isStalled) && this.run.reach.hasReached(this.id)
  }

  /** Call this between events. */
  reload(): void {
    this.tab!.network.hasFailedToLoad = false
    this.host.kernel.wake(RELOAD)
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

  private get visitor(): Visitor | undefined {
    return explores(this.role) ? this.run.visitor : undefined
  }

  private get timers(): ProgramTimers {
    return this.program.family.members[0]!.timers as ProgramTimers
  }

  private listTimeouts(): readonly Timeout[] {
    return this.program.hasEnded ? [] : this.timers.timeouts.filter((timer) => !fetchTimers.has(timer))
  }

  private countCalls(): number {
    return this.program.family.lastNumber + this.host.kernel.calls
  }

  /** A timer does something if it sets a timer, uses the network or the storage, or is refreshed. */
  private followTimer({ id }: ProgramTimer, fire: () => void): void {
    const { firedSites } = this.run
    const timer = firedSites && this.listTimeouts().find((one) => one.id === id)
    const callsBefore = this.countCalls()
    fire()
    if (timer === undefined) return
    const site = this.sites.ofTimer(timer)
    if (site !== undefined && (this.countCalls() > callsBefore || this.timers.isArmed(timer))) firedSites!.add(site)
  }

  private attach(program: Program, globals: Record<string, unknown>): NodeScope {
    this.host = new IoHost(program, this.run.payloads, this.run.storedSecrets)
    this.startError = this.run.processes.get(this.id)?.startError
    this.run.processes.set(this.id, this)
    this.sites = new ProcessSites(program, this.run.sites, this.run.siteNeedsOf(this.role.name, this.id))
    globals['fetch'] = watchFetch(globals['fetch'] as typeof fetch, ({ method, path, hasKeepalive }) => {
      this.sites.remember(method, path)
      this.run.log.markFetch(this.id, `${method} ${path}`, hasKeepalive)
    })
    globals['WebSocket'] = createWebSocketClass(this.host)
    // Clients that were written for browsers do not connect without this.
    Object.assign(globals['navigator'] as object, { onLine: true })
    this.tab = this.openTab()
    this.navigations = this.role.site && new Navigations(this.tab!, () => this.run.reach.hasReached(this.id))
    const { name, realm, workLimit = 1 } = this.run.definition
    const label = `${this.id} of ${name} ${this.run.runName}`
    this.scope = new NodeScope(program, label, globals, realm, this.tab?.install(globals))
    program.maxSteps *= workLimit
    // An idle object stays alive.
    program.references++
    return this.scope
  }

  private openTab(): Tab | undefined {
    const { program, role, run, visitor } = this
    if (role.browser === undefined) return undefined
    // A tab outlives an uncaught error, so one that a fault explains is only noted.
    program.onUncaught = (error, origin) => {
      if (this.tab!.page?.handles(error, origin) === true) return
      if (this.isExpected(error, this.host.elapsedMs)) program.ctx.note(`Uncaught ${messageOf(error)}`)
      else if (visitor === undefined) program.crash(error)
      else visitor.noteError(error, origin === 'unhandledRejection', program)
    }
    this.host.onIdleConnection = (socket) => run.log.markIdle(this.id, socket)
    this.host.onRequest = (socket, isBeacon) => run.log.markRequest(this.id, socket, isBeacon)
    return new Tab(this.host, {
      profile: run.profiles.get(role.browser)!,
      url: visitor?.chooseFirstAddress(addressOf(role, run)) ?? addressOf(role, run),
      watch: visitor && ((request) => visitor.watch(request)),
      sessionStorage: role.sessionStorage,
      onLeave: (navigation, document) => this.navigations!.leave(navigation, document),
      site: role.site?.(),
      aliases: run.aliases,
      hasIndexedDb: role.indexedDB !== false,
      ignoreMissing: role.ignoreMissing ?? [],
      onRequest: (method, { pathname }) => this.sites.remember(method, pathname),
    })
  }

  private async main(): Promise<void> {
    if (this.role.browser !== undefined) fillProfile(this.role.browser, this.run, this.host)
    const { program, run, isExpected } = this
    const { arrival, members, operations } = this.plan
    const { history } = program.ctx
    if (arrival !== undefined && !history.begun(arrival.id)) {
      await program.sleep(Math.max(0, arrival.atMs - history.elapsedMs!()))
      history.invoke(arrival.id, arrival.input)
      history.ok(arrival.id, null)
    }
    if (this.visitor !== undefined) await this.visitor.arrive(this.tab!)
    const loadDelayMs = this.tab?.chooseLoadDelayMs() ?? 0
    if (loadDelayMs > 0) await program.sleep(loadDelayMs)
    const startMs = this.host.elapsedMs
    this.scope.beginStart()
    try {
      const { notes, aliases } = run
      this.object = await this.start(createNode(this.host, { members, notes, aliases, isExpected }))
    } catch (error) {
      if (program.hasEnded) return
      this.startError = shortMessageOf(error)
      if (!isExpected(error, startMs)) return program.crash(error)
      // A service that cannot reach its server while it starts exits, and its supervisor starts it again.
      program.ctx.note(`start failed: ${this.startError}`)
      program.die(1)
    }
    const navigation = this.navigations?.pending
    if (navigation !== undefined) await navigation
    if (this.tab !== undefined) this.tab.session.unfinishedLoads = 0
    this.hasStarted = true
    this.startError = undefined
    this.scope.finishStart(run.hasLateGlobals)
    if (this.visitor !== undefined) await this.visitor.continueOn(this.tab!)
    else await this.perform(operations.filter(({ isFinal }) => isFinal !== true))
  }

  private async start(node: AsyncNode): Promise<unknown> {
    const { start, spec, site } = this.role
    const page = site && (await this.tab!.loadPage(site()))
    if (typeof start === 'function') return await (start as Start)(node, page)
    const module = await node.import<{ readonly default?: unknown }>(spec.place.seen(spec.file))
    if (typeof module.default === 'function') return await module.default(node, page)
    throw new UsageError('bad-scenario', `${spec.file} must export its start function as the default export.`)
  }

  private async perform(operations: readonly PlannedOperation[]): Promise<void> {
    const { program, run, findExcuse, navigations } = this
    const hasPage = this.role.site !== undefined
    const givenMs = run.definition.timeoutMs ?? (hasPage ? DEFAULT_PAGE_TIMEOUT_MS : DEFAULT_TIMEOUT_MS)
    // A page has one keyboard, so its next action waits even for one that has timed out.
    const timing = { timeoutMs: Math.min(MAX_TIMEOUT_MS, givenMs), mayOverlap: !hasPage }
    const onBegin = (interrupt: Interrupt): void => navigations?.follow(interrupt)
    const context = { program, findExcuse, onBegin, ...timing }
    for (const { id, atMs, input } of operations) {
      // An action that was due while the node was down is performed late, but none is performed twice.
      if (run.actions.has(id)) continue
      const waitMs = atMs - program.ctx.history.elapsedMs!()
      await program.sleep(Math.max(0, waitMs))
      const navigation = navigations?.pending
      if (navigation !== undefined) await navigation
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
        startMs: this.host.elapsedMs,
        overlap: this.runningAction && { earlier: this.runningAction, timeoutMs: context.timeoutMs },
      }
      const action = this.role.actions?.[name]
      if (action === undefined)
        throw new UsageError(
          'bad-scenario',
          `The run needs the action "${name}", which ${this.role.name} no longer has.`,
        )
      run.actions.set(id, record)
      this.begun.push(record)
      this.tab?.network.endLoading()
      this.host.kernel.reach('action', name)
      const act = (draw: Draw): unknown => action(this.object, draw)
      await performAction(
        record,
        navigations === undefined ? act : (draw) => navigations.perform(() => act(draw)),
        context,
      )
    }
    this.hasActionsLeft = false
  }

  /** A call over a socket times out without any connection failing. */
  private mayHaveTimedOut(sinceMs: Millis): boolean {
    const { log, reach } = this.run
    return this.host.elapsedMs > sinceMs && log.lastConnectedMs(this.id) > -Infinity && reach.hasReached(this.id)
  }

  private readonly isExpected = (error: unknown, sinceMs: Millis): boolean =>
    this.findExcuse(error, sinceMs) !== undefined

  private readonly findExcuse = (error: unknown, sinceMs: Millis): Excuse | undefined => {
    const { reach, definition } = this.run
    if (reach.explains(error, this.id, sinceMs)) return 'fault'
    if (reach.explainsByStorage(error, this.host.storageFailedAtMs, sinceMs)) return 'fault'
    if (this.role.site !== undefined && reach.explainsMissingElement(error, this.id)) return 'fault'
    // Anything may go wrong on an error page, or on a page that lacks one of its scripts.
    if (this.tab?.page?.isIncomplete === true && reach.hasReached(this.id)) return 'fault'
    this.program.crashAdvice = this.outage ?? this.program.crashAdvice
    const accepts: unknown = definition.mayFail?.(error)
    if (isPromise(accepts)) fatal('ERR_PETREL_ASYNC_MAY_FAIL', 'mayFail returned a promise. It must return a boolean.')
    else if (accepts) return 'mayFail'
    else if (isConnectionFailure(error) && !reach.hasReached(this.id))
      this.program.crashAdvice = `No fault had reached ${this.id}. If this error is expected without one, accept it with mayFail.`
    else if (bugBehind(error) === undefined && this.mayHaveTimedOut(sinceMs))
      this.program.crashAdvice =
        'No failed request or connection explains this error. If it is expected after a fault, accept it with mayFail.'
    return undefined
  }
}

/** The nodes that are up, have started and have a value. */
export function listReplicas({ processes }: RunState): readonly NodeProcess[] {
  return [...processes.values()].filter(({ isReady, role }) => isReady && role.read !== undefined)
}
