import { isWrite } from '../../../sim/protocols/steps.ts'
import type { TableSet } from '../../../stores/contract/data-access.ts'
import { TEST_NODE } from '../../script/test-node.ts'
import { unique } from '../data/lists.ts'
import { serviceOf } from '../data/paths.ts'
import { isProgram, type Spec } from '../data/spec.ts'
import type { SeenStep, Target, TrialResult } from '../data/trial.ts'

/** Tables as `service/table`. `service/` stands for any table of that service. */
export type DataSet = readonly string[]

/** A step of an operation, of the background work that it causes, or of an idle system. */
export interface ProfiledStep extends SeenStep {
  readonly target: Target
  readonly isLast: boolean
  readonly readData: DataSet
  readonly writtenData: DataSet
}

/** The serial runs that a profile is made from. */
export interface Observations {
  readonly idle: TrialResult
  /** One successful call of each operation that can be checked. */
  readonly singles: readonly TrialResult[]
  /** True if trials start while a job that `setup` has caused is still to run. */
  readonly hasPendingWork: boolean
  /** The operations that a periodic job completes, with steps that look like those of an idle system. */
  readonly completedLater?: readonly string[]
}

/** A step that an idle system repeats this often is a poll. */
const MIN_POLLS = 6
/** Covers short timers and retries that no serial run shows. */
const MIN_WAIT_MS = 2000

/** How statements name a table: without its schema, and in lower case. */
export function shortName(table: string): string {
  return table.toLowerCase().replace(/\/[^.:]*\./, '/')
}

function dataSetOf(service: string, tables: TableSet): DataSet {
  return tables === 'all' ? [`${service.toLowerCase()}/`] : tables.map((table) => shortName(`${service}/${table}`))
}

export function overlaps(one: DataSet, other: DataSet): boolean {
  const covers = (a: string, b: string): boolean => a === b || (a.endsWith('/') && b.startsWith(a))
  return one.some((a) => other.some((b) => covers(a, b) || covers(b, a)))
}

/** What each operation does when it runs alone. */
export class Profile {
  readonly spec: Spec
  readonly observations: Observations
  readonly idle: TrialResult
  readonly singles: readonly TrialResult[]
  /** The operations that can be checked. */
  readonly labels: readonly string[]
  /** The steps of timers and workers in a system that gets no calls. */
  readonly idleSteps: readonly ProfiledStep[]
  private readonly idleSizes: ReadonlyMap<string, readonly number[]>
  private readonly steps: ReadonlyMap<string, readonly ProfiledStep[]>

  constructor(spec: Spec, observations: Observations) {
    const { idle, singles } = observations
    this.spec = spec
    this.observations = observations
    this.idle = idle
    this.singles = singles
    this.labels = singles.map(({ trial }) => trial.operations[0]!)
    const byId = Map.groupBy(idle.steps, ({ id }) => id)
    this.idleSizes = new Map(Array.from(byId, ([id, steps]) => [id, steps.map(({ sizeBytes }) => sizeBytes)]))
    this.idleSteps = this.profiled(
      idle.steps.filter(({ from }) => from !== TEST_NODE),
      () => undefined,
    )
    this.steps = new Map(this.labels.map((label) => [label, this.ownSteps(this.single(label))]))
  }

  single(label: string): TrialResult {
    return this.singles[this.labels.indexOf(label)]!
  }

  stepsOf(label: string): readonly ProfiledStep[] {
    return this.steps.get(label)!
  }

  /** The steps of a trial, without those that also occur while the system is idle. */
  ownSteps({ steps, calls }: TrialResult): readonly ProfiledStep[] {
    const sizesOf = (id: string): readonly number[] => this.idleSizes.get(id) ?? []
    const isPoll = (id: string): boolean => sizesOf(id).length >= MIN_POLLS
    const isIdle = ({ id, sizeBytes, atMs }: SeenStep): boolean =>
      sizesOf(id).includes(sizeBytes) && (isPoll(id) || atMs > calls[0]!.durationMs)
    const own = steps.filter((step) => step.from !== TEST_NODE && !isIdle(step))
    return this.profiled(own, (id) => (isPoll(id) ? unique(sizesOf(id)) : undefined))
  }

  private profiled(
    steps: readonly SeenStep[],
    idleSizesOf: (id: string) => readonly number[] | undefined,
  ): readonly ProfiledStep[] {
    const totals = Map.groupBy(steps, ({ id }) => id)
    const counts = new Map<string, number>()
    return steps.map((step) => {
      const { id, to, reads, writes } = step
      const occurrence = counts.get(id) ?? 0
      counts.set(id, occurrence + 1)
      const idleSizes = idleSizesOf(id)
      return {
        ...step,
        target: { step: id, occurrence, ...(idleSizes && { idleSizes }) },
        isLast: occurrence + 1 === totals.get(id)!.length,
        readData: dataSetOf(to, reads),
        writtenData: dataSetOf(to, writes),
      }
    })
  }

  /** How long the writes of an operation continue after its response. */
  backgroundMs(label: string): number {
    if (this.observations.completedLater?.includes(label) === true) return this.spec.settleMs
    const lastWriteMs = this.stepsOf(label).reduce((atMs, step) => (isWrite(step) ? step.atMs : atMs), 0)
    return Math.max(0, Math.round(lastWriteMs - this.single(label).calls[0]!.durationMs))
  }

  /** A wait that covers the background work of these operations, if nothing goes wrong. */
  waitMs(labels: readonly string[]): number {
    const { settleMs, observe } = this.spec
    const polls = Math.max(0, ...Array.from(this.idleSizes.values(), ({ length }) => length))
    // Work in memory has no steps, so its end cannot be seen.
    if (this.observations.hasPendingWork || (observe !== undefined && polls === 0)) return settleMs
    const backgroundMs = labels.reduce((sum, label) => sum + this.backgroundMs(label), 0)
    // Add one polling interval: work that a poll happened to pick up at once may have to wait that long next time.
    const intervalMs = backgroundMs > 0 && polls > 0 ? (2 * settleMs) / polls : 0
    return Math.min(settleMs, Math.round(MIN_WAIT_MS + 2 * backgroundMs + intervalMs))
  }

  /** The tables whose rows differ from those of an idle system after the operation. */
  changedTables(label: string): readonly string[] {
    const { tables } = this.single(label).changes
    const rowsOf = (changes: (typeof tables)[string] | undefined): string =>
      JSON.stringify([changes?.removed, changes?.added])
    return Object.keys(tables).filter((table) => rowsOf(tables[table]) !== rowsOf(this.idle.changes.tables[table]))
  }

  writes(label: string): DataSet {
    const written = this.stepsOf(label).flatMap(({ writtenData }) => writtenData)
    return unique([...this.changedTables(label).map(shortName), ...written])
  }

  touches(label: string): DataSet {
    return unique([...this.writes(label), ...this.stepsOf(label).flatMap(({ readData }) => readData)])
  }

  /** Whether an idle system keeps querying the table. */
  isPolled(table: string): boolean {
    return this.idleSteps.some((step) => mentions(step, table))
  }

  /** Whether the table is in a database whose reads are visible as steps, and nothing ever reads it. */
  isUnread(table: string): boolean {
    const service = serviceOf(table)
    if (!(service in this.spec.services) || isProgram(this.spec, service) || this.isPolled(table)) return false
    return !this.labels.some((label) => this.stepsOf(label).some((step) => !isWrite(step) && mentions(step, table)))
  }
}

/** Whether the step names the table, rather than only being able to touch it. */
export function mentions({ to, reads, writes }: SeenStep, table: string): boolean {
  const named = [reads, writes].flatMap((tables) => (tables === 'all' ? [] : tables))
  return named.some((name) => shortName(`${to}/${name}`) === shortName(table))
}
