import { describeDoubt, type Doubt, type Remark } from '../../checks/remarks.ts'
import { type FactKind, factKey, type RemarkFact } from '../../explore/coverage.ts'
import { isWrite } from '../../sim/protocols/steps.ts'
import type { RunParts } from './candidates.ts'
import { type Step, stepName } from './step.ts'
import { TEST_NODE } from './test-node.ts'

const MAX_REASON_LENGTH = 160

export type PlainFact = Exclude<FactKind, RemarkFact>

/** Records what one run exercised. `explore/coverage.ts` draws conclusions from all runs together. */
export class Evidence {
  readonly facts: Record<string, number> = {}
  /** The number of faults that `withFaults` calls have injected. */
  faults = 0
  hasManualFaults = false
  /** The number of fault windows (calls of `withFaults`) opened so far. */
  windows = 0
  /** When the first of them began. */
  firstWindowUs = Infinity
  private readonly run: RunParts
  private readonly openWindows = new Set<number>()
  /** Writes seen before the first `withFaults` call. They count as background work, not as effects of its requests. */
  private readonly earlierWrites = new Set<string>()
  private readonly sources = new Map<string, NonNullable<Step['source']>>()

  constructor(run: RunParts) {
    this.run = run
  }

  add(kind: PlainFact, ...details: readonly (string | number)[]): void {
    this.count(kind, ...details)
  }

  /** Adds a sentence to the summary of a pass. */
  remark(kind: RemarkFact, text: Remark): void {
    this.count(kind, text)
  }

  /** Rules out a pass. */
  doubt(doubt: Doubt): void {
    this.count('unknown', describeDoubt(doubt))
  }

  /** Whether the test or the search has injected any fault so far. */
  get hasHadFault(): boolean {
    return this.faults > 0 || this.hasManualFaults
  }

  private count(kind: FactKind, ...details: readonly (string | number)[]): void {
    const key = this.run.world.secrets.mask(factKey(kind, ...details))
    this.facts[key] = (this.facts[key] ?? 0) + 1
  }

  addForWindows(kind: PlainFact, ...details: readonly (string | number)[]): void {
    for (const number of this.openWindows) this.add(kind, number, ...details)
  }

  injected(step: string): void {
    this.faults++
    this.add('faulted', step)
  }

  saw(step: Step): void {
    const { kind, from, to, message, source } = step
    if (message?.status !== undefined) {
      this.add('status', from, to, message.status)
      if (from === TEST_NODE && message.status < 400) this.addForWindows('succeeded')
      else if (from === TEST_NODE && this.faults === 0)
        this.addForWindows('refused', `${step.request.key} got ${message.status}`)
    } else if (
      kind === 'response' &&
      from === TEST_NODE &&
      message?.link.decoder === undefined &&
      step.request.key === 'data'
    )
      this.addForWindows('succeeded')
    if (kind === 'request' && step.request.effect !== 'routine') this.add('called', to)
    if (kind === 'response' || from === TEST_NODE || !isWrite(step.request) || this.faults > 0) return
    const name = stepName(step)
    if (this.windows === 0) this.earlierWrites.add(name)
    else if (this.openWindows.size > 0) this.add('write', name)
    else if (!this.earlierWrites.has(name)) this.add('late write', name)
    if (source !== undefined && this.windows > 0) this.sources.set(name, source)
  }

  /** Returns the number of the new window. */
  opened(): number {
    this.firstWindowUs = Math.min(this.firstWindowUs, this.run.world.nowUs)
    this.openWindows.add(++this.windows)
    return this.windows
  }

  closed(number: number, groups: ReadonlySet<string>, targets: Iterable<Step['kind']>): void {
    this.openWindows.delete(number)
    if (groups.size === 0) return
    if (this.faults === 0) this.add('window', number)
    // A disk fault can start at any message, but it matters only to a service that uses its disk.
    const needsFile = groups.size === 1 && groups.has('disk')
    for (const kind of targets)
      this.add('target', number, kind === 'sleep' ? kind : needsFile && kind !== 'file' ? 'no file' : 'step')
  }

  finish(unmatchedCalls: readonly string[]): void {
    const { world, services } = this.run
    for (const [name, { file, line }] of this.sources) this.add('source', name, `${file}:${line}`)
    for (const { node, reason } of world.processes.stops)
      this.add('exit', services.nameOf(node), reason.slice(0, MAX_REASON_LENGTH))
    for (const { node, plan, kind } of services.replicas) {
      if (kind === 'server') this.add('server', plan.name)
      if (node.exitReason !== undefined && plan.ready !== 'exit') this.add('exit', plan.name, node.exitReason)
    }
    for (const { notices, doubts } of world.nodes) {
      for (const notice of notices) this.remark('notice', notice)
      for (const [problem, remedy] of doubts) this.doubt({ problem, remedy })
    }
    if (this.faults === 0) for (const call of unmatchedCalls) this.add('unmatched', call)
  }
}
