import { describeDoubt, type Doubt, type Remark, remark } from '../checks/remarks.ts'
import type { DirectedSearch, Facts, SearchOutline, SearchResult } from './scenario/directed-search.ts'
import { type CallPhase, type UndeclaredCall, undeclaredCalls, undeclaredText } from './undeclared.ts'
import { BODY_OBJECTS_ADVICE } from './scenario/async-nodes.ts'

/** What the runs of a script test exercised. */
export interface RunCoverage {
  readonly runs: number
  /** How many single faults (a step, a kind and a duration) the fault-free run allows, and how many were tried. */
  readonly faults: { readonly tried: number; readonly possible: number }
  /** Writes by services at which no fault was ever injected. `source` is `file:line`. */
  readonly untestedWrites: readonly { step: string; source: string | undefined; isAfterWindow: boolean }[]
  readonly statuses: readonly { from: string; to: string; status: number; count: number }[]
  /** Processes that ended by themselves. */
  readonly exits: readonly { service: string; reason: string; count: number }[]
  /** Services that listened on a port and never received a request. */
  readonly neverCalled: readonly string[]
  /** How often each entry of `known` occurred. */
  readonly known: Readonly<Record<string, number>>
  /** Further remarks, such as differences from production. */
  readonly notes: readonly string[]
  /** What needs attention, although it casts no doubt on the pass. */
  readonly warnings: readonly Remark[]
  /** For both checks: what the operations call in vain, unless it is in `ignore`. */
  readonly undeclared?: readonly UndeclaredCall[]
}

/**
 * The kinds of facts (named counters) that runs of a script test record, mostly in `service-checks/script/evidence.ts`. A
 * fact about a `withFaults` call has the number of that call as its first detail.
 */
// oxfmt-ignore
export type FactKind =
  | 'possible' | 'tried' | 'faulted' | 'write' | 'late write' | 'source'
  | 'status' | 'server' | 'called' | 'exit'
  | 'window' | 'target' | 'succeeded' | 'refused' | 'watched' | 'examined' | 'status read' | 'expects errors' | 'requests read'
  | 'matched' | 'unmatched' | 'ended at known' | 'unknown'
  | 'unanswered' | 'unreadable' | RemarkFact

/** The facts whose only detail is a `Remark`. A notice is printed among the notes, and a warning stands out. */
export type RemarkFact = 'notice' | 'warning'

const FIX_REQUESTS = 'Fix the requests. If they are meant to fail, pass { expectsErrors: true } to withFaults.'
const SEPARATOR = '\u001f'
const MAX_EXAMPLES = 3

export function factKey(kind: FactKind, ...details: readonly (string | number)[]): string {
  return [kind, ...details].join(SEPARATOR)
}

/** The last details of an `unanswered` fact, after its phase and its number of calls. */
export function detailsOfCall({ host, port, request }: UndeclaredCall): readonly (string | number)[] {
  return [host, port ?? '', request ?? '']
}

interface Totals {
  readonly runs: number
  readonly facts?: Facts | undefined
  readonly check?: SearchResult | undefined
  readonly known?: RunCoverage['known'] | undefined
}

/** Summarizes what a script test exercised, from the counters ("facts") of all its runs and the result of its search. */
export class Coverage {
  readonly check: SearchResult | undefined
  private readonly outline: SearchOutline | undefined
  private readonly facts: Facts
  private readonly runs: number
  private readonly known: RunCoverage['known']

  constructor({ runs, facts = {}, check, known }: Totals, search: DirectedSearch | undefined) {
    this.check = check
    this.outline = check && search?.results?.outline(check)
    this.facts = facts
    this.runs = runs
    this.known = known ?? {}
  }

  count(kind: FactKind, ...details: readonly string[]): number {
    return this.facts[factKey(kind, ...details)] ?? 0
  }

  /** The reasons why a pass would prove nothing, or could be wrong. Empty if there are none. */
  gaps(): readonly string[] {
    const known = this.count('ended at known')
    const undeclared = this.undeclared()
    return [
      ...(undeclared.length > 0 ? [undeclaredText(undeclared)] : []),
      ...this.list('unreadable').map(
        ([fake]) =>
          `The fake ${fake} receives something other than HTTP requests or SMTP, which Petrel cannot compare. Return what it has received from "observe", and add it to "ignore".`,
      ),
      ...new Set([...(this.outline?.problems ?? []), ...this.list('unknown').map(([reason]) => reason)]),
      ...(known >= this.runs && this.runs > 1 && this.check === undefined
        ? ['every run ended at a known failure.']
        : []),
      ...this.list('window')
        .flatMap(([window]) => this.gapOf(window) ?? this.doubtsAbout(window).map(describeDoubt))
        .slice(0, MAX_EXAMPLES),
      ...this.list('unmatched').flatMap(([call]) =>
        this.count('matched', call) > 0 || this.runs === 1 ? [] : `${call} matched nothing in any run.`,
      ),
    ]
  }

  /** What the simulator itself has to say about the runs, such as what a database engine leaves out. */
  notices(): readonly Remark[] {
    return this.remarks('notice')
  }

  summary(): RunCoverage {
    const writes = new Set([...this.list('write'), ...this.list('late write')].map(([step]) => step))
    const { outline } = this
    const undeclared = this.undeclared()
    return {
      runs: this.runs,
      faults: outline?.faults ?? { tried: this.count('tried'), possible: Number(this.list('possible')[0]?.[0] ?? 0) },
      untestedWrites: [...writes]
        .filter((step) => this.count('faulted', step) === 0)
        .map((step) => ({
          step,
          source: this.list('source', step)[0]?.[0],
          isAfterWindow: this.count('write', step) === 0,
        })),
      statuses: this.list('status').map(([from, to, status]) => {
        return { from, to, status: Number(status), count: this.count('status', from, to, status) }
      }),
      exits: this.list('exit').map(([service, reason]) => ({
        service,
        reason,
        count: this.count('exit', service, reason),
      })),
      neverCalled: this.list('server').flatMap(([service]) => (this.count('called', service) > 0 ? [] : service)),
      known: { ...this.known, ...outline?.known },
      notes: [...new Set([...(outline?.notes ?? []), ...this.notices()])],
      warnings: this.warnings(),
      ...outline?.details,
      ...(undeclared.length > 0 && { undeclared }),
    }
  }

  /** Finds the facts of this kind whose details start with `details`, and returns their remaining details. */
  list(kind: FactKind, ...details: readonly string[]): (readonly [string, string, string, ...string[]])[] {
    const prefix = factKey(kind, ...details, '')
    return Object.keys(this.facts)
      .filter((key) => key.startsWith(prefix))
      .map((key) => key.slice(prefix.length).split(SEPARATOR) as [string, string, string])
  }

  private undeclared(): readonly UndeclaredCall[] {
    const counts = this.list('unanswered').map(([phase, count, host, port, request]) => ({
      phase: phase as CallPhase,
      call: { host, ...(port ? { port: Number(port) } : {}), ...(request ? { request } : {}) },
      count: Number(count),
    }))
    return undeclaredCalls(counts)
  }

  private nameOf(window: string): string {
    return window === '1' && this.count('window', '2') === 0 ? 'withFaults' : `call ${window} of withFaults`
  }

  private refusalsOf(window: string): string | undefined {
    const refusals = this.list('refused', window).map(([text]) => text)
    if (refusals.length === 0 || this.count('succeeded', window) > 0) return undefined
    if (this.count('expects errors', window) > 0) return undefined
    return `request in ${this.nameOf(window)} ever succeeded, even without faults (${refusals.slice(0, MAX_EXAMPLES).join('; ')})`
  }

  private gapOf(window: string): string | undefined {
    if (this.list('target', window).length === 0)
      return (
        `${this.nameOf(window)} had nothing to aim at: no request or file write reached a service that these faults can hit. ` +
        `Check the host names and ports, and that its callback returns a promise for its requests. ${BODY_OBJECTS_ADVICE}`
      )
    if (this.count('target', window, 'no file') > 0 && this.count('target', window, 'step') === 0)
      return `${this.nameOf(window)} had nothing to aim at: it has only disk faults, and no service wrote a file.`
    const refusals = this.refusalsOf(window)
    const isIgnored =
      this.count('watched', window) > 0 && this.count('examined', window) + this.count('requests read') === 0
    if (refusals === undefined || !isIgnored) return undefined
    return `no ${refusals}, and the test never examined the responses. ${FIX_REQUESTS}`
  }

  private doubtsAbout(window: string): readonly Doubt[] {
    const refusals = this.refusalsOf(window)
    const isDeliberate =
      this.list('refused', window).every(([text]) => / got 4(?!04)\d\d$/.test(text)) &&
      this.count('status read', window) > 0
    if (refusals !== undefined && !isDeliberate) return [{ problem: `no ${refusals}.`, remedy: FIX_REQUESTS }]
    if (this.count('target', window, 'step') > 0) return []
    const problem = `no request or file write met a fault in ${this.nameOf(window)}, which only slept.`
    const remedy = 'Send the requests inside it. To stop a service that is idle, use sim.service(name).kill() instead.'
    return [{ problem, remedy }]
  }

  private warnings(): readonly Remark[] {
    const unseen = Object.keys(this.known).filter((entry) => this.known[entry] === 0 && this.runs > 1)
    return [...unseen.map(describeUnseen), ...(this.outline?.warnings ?? []), ...this.remarks('warning')]
  }

  /** Facts travel as plain text. `Evidence` accepts nothing but remarks for these kinds. */
  private remarks(kind: RemarkFact): readonly Remark[] {
    return this.list(kind).map(([text]) => text as Remark)
  }
}

/** The warning about an entry of `known` or of the baseline that no run has matched. */
export function describeUnseen(entry: string): Remark {
  const advice = 'If it is fixed, remove it from "known", or from the baseline with petrel accept.'
  return remark('unused entry', `The known failure "${entry}" did not occur. ${advice}`)
}
