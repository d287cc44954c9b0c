/** Records which call led to each statement of a trial, and where the application sent it. Findings are explained from this. */
import { asPetrel } from '../../nodejs/host/inline-client.ts'
import { processOf } from '../../nodejs/machine.ts'
import type { Flow } from '../../sim/delivery/connection.ts'
import type { SourceLine } from '../../sim/machine/kernel.ts'
import { isLibraryFrame } from '../../sim/process/stack.ts'
import type { StoreRequest } from '../../stores/contract/data-access.ts'
import type { EventListener, ScriptRun } from '../script/script-run.ts'
import { accessOf, type Step } from '../script/step.ts'
import { TEST_NODE } from '../script/test-node.ts'
import type { Call, Link } from '../script/traffic.ts'
import type { JournalStep } from '../search/data/journal.ts'
import { unique } from '../search/data/lists.ts'
import { isProgram, type Spec } from '../search/data/spec.ts'
import { helperLines, type Line, lineOf, sourceOf, withTellingLines } from '../search/run/sources.ts'
import { findDataLibrary } from '../results/data-libraries.ts'

/** Bounds the size of a result for a service that polls often. */
const MAX_ENTRIES = 2000

/** The index of a call of the trial, or undefined for background work. */
type Caller = number | undefined

interface Entry {
  readonly step: Step
  readonly request: Call
  readonly call: Caller
  readonly isFollowUp: boolean
  /** The application's lines that led to it, innermost first. */
  readonly lines: () => readonly Line[]
  readonly seenAt: number
  answeredAt?: number
}

/** The calls whose code runs in an event. There are several if one read from a shared connection has replies to each. */
interface Callers {
  readonly calls: readonly Caller[]
  /** How many requests it has led to. Code resumes in the order of its replies, so they are taken in turn. */
  requests: number
}

/**
 * An event belongs to the call that its cause belongs to. A response instead belongs to the call of its request, because
 * a server may send it when another client releases a lock.
 */
export class Journal implements EventListener {
  private readonly run: ScriptRun
  private readonly spec: Spec
  private readonly entries = new Map<Call, Entry>()
  private readonly callersOfEvent = new Map<number, Callers>()
  private readonly callOfRequest = new Map<Call, Caller>()
  /** For the messages that are about to be read. */
  private readonly callsOfFlow = new Map<Flow, Caller[]>()
  private readonly usedLinks = new Set<Link>()
  private receiving: Callers | undefined
  private lastEvent: number
  private calls = 0
  private position = 0
  private isFollowUp = false

  constructor(run: ScriptRun, spec: Spec) {
    this.run = run
    this.spec = spec
    this.lastEvent = run.world.hash.events
  }

  callBegan(): void {
    this.callersOfEvent.set(this.run.world.hash.events, { calls: [this.calls++], requests: 0 })
  }

  /** What follows only checks that the services still work. It shows the source lines of steps that the fault prevented. */
  followUpBegan(): void {
    this.isFollowUp = true
  }

  received(flow: Flow): void {
    const calls = this.callsOfFlow.get(flow)
    this.callsOfFlow.delete(flow)
    this.receiving = calls && { calls: unique(calls), requests: 0 }
  }

  stepped(cause: number): void {
    const { callersOfEvent } = this
    const callers = this.receiving ?? callersOfEvent.get(cause)
    const { events } = this.run.world.hash
    if (callers?.calls.some((call) => call !== undefined) === true)
      for (let event = this.lastEvent + 1; event <= events; event++)
        if (!callersOfEvent.has(event)) callersOfEvent.set(event, callers)
    this.lastEvent = events
    this.receiving = undefined
  }

  saw(step: Step): void {
    const { message, kind, from, to } = step
    if (message === undefined) return
    const { flow, calls: requests } = message
    const isRoutine = (request: Call): boolean => request.effect === 'routine'
    // The routine parts of a message, such as the Parse before an Execute, are not requests of their own.
    const main = requests.every(isRoutine) ? [message.call] : requests.filter((request) => !isRoutine(request))
    this.callsOfFlow.set(flow, [...(this.callsOfFlow.get(flow) ?? []), ...main.map((request) => this.callOf(request))])
    const holdsData = from !== TEST_NODE && (!isProgram(this.spec, to) || this.spec.fakes.includes(to))
    for (const request of holdsData ? requests.filter((one) => !isRoutine(one)) : []) {
      const entry = this.entries.get(request)
      if (entry !== undefined) entry.answeredAt ??= this.position++
      else if (kind === 'request' && this.entries.size < MAX_ENTRIES) this.add(step, request)
    }
  }

  /** `hit` is the step at which the trial has aimed. `isLost`: the fault has kept that step from arriving. */
  steps(hit: Step | undefined, isLost: boolean): readonly JournalStep[] {
    const entries = withTellingLines([...this.entries.values()], ({ request }) => request.source?.stack ?? [])
    const links = [...this.usedLinks]
    const helpers = helperLines(entries)
    return entries.map(({ step, request, lines, ...entry }) => {
      const { from, to, kind, node } = step
      const { link } = step.message!
      const alike = step.message!.calls.filter(({ key }) => key === request.key)
      const root = processOf(this.run.world.node(link.client).machine)?.program.place.root
      return {
        ...entry,
        ...accessOf({ id: step.id, kind, from, to, node, request }),
        id: `${from}>${to} ${request.key}`,
        from,
        to,
        name: request.name ?? request.key,
        label: request.label,
        beginsTransaction: request.form === 'begin',
        connection: links.indexOf(link),
        isHit: request === hit?.request,
        isLost: isLost && step === hit,
        statement: (request as Partial<StoreRequest>).describe?.(),
        sent: { node: link.client, event: request.events[1], position: alike.indexOf(request) },
        library: findDataLibrary(request.source?.stack?.map(({ file }) => file) ?? []),
        source: asPetrel(() => sourceOf({ request, lines }, helpers, root)),
      }
    })
  }

  private callOf(request: Call): Caller {
    if (!this.callOfRequest.has(request)) {
      const callers = this.callersOfEvent.get(request.events[1])
      this.callOfRequest.set(request, callers?.calls[callers.requests++ % callers.calls.length])
    }
    return this.callOfRequest.get(request)
  }

  private add(step: Step, request: Call): void {
    const { link } = step.message!
    const isFirst = !this.usedLinks.has(link)
    this.usedLinks.add(link)
    const { isFollowUp } = this
    const lines = (): readonly Line[] => ownLines(request.source, isFirst)
    this.entries.set(request, { step, request, call: this.callOf(request), isFollowUp, lines, seenAt: this.position++ })
  }
}

/** The lines that opened a connection are responsible for its first request only. */
function ownLines(source: SourceLine | undefined, isFirstOnConnection: boolean): readonly Line[] {
  if (source === undefined || (source.isIndirect === true && !isFirstOnConnection)) return []
  const stack = (source.isIndirect === true ? source.socketStack : source.stack) ?? []
  const callers = stack.filter((site) => !isLibraryFrame(site) && lineOf(site) !== lineOf(source))
  // Only its source map shows that a line of a bundle belongs to a package.
  return isLibraryFrame(source) && callers.length > 0 ? callers : [source, ...callers]
}
