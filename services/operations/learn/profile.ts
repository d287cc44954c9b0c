import { TEST_NODE } from '../../script/service-plan.ts'
import { isWrite } from '../../script/step.ts'
import { type Difference, type Model, pathOf } from '../judge/model.ts'
import { type SeenStep, type Spec, type Target, type TrialResult, unique } from '../trial.ts'
import { mapLeaves } from '../values.ts'

/** A step of an operation, or of the background work that it causes. */
export interface OwnStep extends SeenStep {
  readonly target: Target
  readonly isLast: boolean
  /** The data that the step accesses: `service/table`, or `service/` if it may access any table of that service. */
  readonly data: readonly string[]
}

/** A step that an idle system repeats this often is a poll. */
const MIN_POLLS = 6
const MIN_WAIT_MS = 2000

/** How statements name a table: without its schema, and in lower case. */
function shortName(table: string): string {
  return table.toLowerCase().replace(/\/[^.:]*\./, '/')
}

export function overlaps(one: readonly string[], other: readonly string[]): boolean {
  const covers = (a: string, b: string): boolean => a === b || (a.endsWith('/') && b.startsWith(a))
  return one.some((a) => other.some((b) => covers(a, b) || covers(b, a)))
}

/** What each operation does when it runs alone. */
export class Profile {
  readonly spec: Spec
  readonly names: readonly string[]
  readonly idle: TrialResult
  readonly singles: readonly TrialResult[]
  private readonly idleSizes = new Map<string, number[]>()
  private readonly tables: ReadonlySet<string>
  private readonly steps: ReadonlyMap<string, readonly OwnStep[]>

  constructor(spec: Spec, tables: readonly string[], idle: TrialResult, singles: readonly TrialResult[]) {
    this.spec = spec
    this.names = Object.keys(spec.operations)
    this.idle = idle
    this.singles = singles
    this.tables = new Set([...tables, ...singles.flatMap(({ changes }) => Object.keys(changes.tables))].map(shortName))
    for (const { id, sizeBytes } of idle.steps) {
      if (!this.idleSizes.has(id)) this.idleSizes.set(id, [])
      this.idleSizes.get(id)!.push(sizeBytes)
    }
    this.steps = new Map(this.names.map((name) => [name, this.ownSteps(this.single(name))]))
  }

  single(name: string): TrialResult {
    return this.singles[this.names.indexOf(name)]!
  }

  stepsOf(name: string): readonly OwnStep[] {
    return this.steps.get(name)!
  }

  /** The steps of a trial, without those that also occur while the system is idle. */
  ownSteps({ steps, calls }: TrialResult): readonly OwnStep[] {
    const counts = new Map<string, number>()
    const own = steps.flatMap((step) => {
      const { id, from, to, tables, sizeBytes } = step
      const sizes = this.idleSizes.get(id) ?? []
      const isPoll = sizes.length >= MIN_POLLS
      if (from === TEST_NODE || (sizes.includes(sizeBytes) && (isPoll || step.atMs > calls[0]!.durationMs))) return []
      const occurrence = counts.get(id) ?? 0
      counts.set(id, occurrence + 1)
      // An unknown name may be a view.
      const named = tables?.map((table) => shortName(`${to}/${table}`))
      const data = named?.every((table) => this.tables.has(table)) ? named : [`${to}/`]
      return { ...step, data, target: { step: id, occurrence, ...(isPoll && { idleSizes: unique(sizes) }) } }
    })
    return own.map((step) => ({ ...step, isLast: step.target.occurrence + 1 === counts.get(step.id) }))
  }

  /** How long the writes of an operation continue after its response. */
  backgroundMs(name: string): number {
    const lastMs = this.stepsOf(name).reduce((atMs, step) => (isWrite(step) ? step.atMs : atMs), 0)
    return Math.max(0, Math.round(lastMs - this.single(name).calls[0]!.durationMs))
  }

  /** A wait that covers the background work of these operations, if nothing goes wrong. */
  waitMs(names: readonly string[]): number {
    const totalMs = names.reduce((sum, name) => sum + this.backgroundMs(name), 0)
    const polls = Math.max(0, ...[...this.idleSizes.values()].map(({ length }) => length))
    // Add one polling interval: work that a poll happened to pick up at once may have to wait that long next time.
    const periodMs = totalMs > 0 && polls > 0 ? this.spec.settleMs / polls : 0
    // Work in memory has no steps, so its end cannot be seen.
    if (this.spec.observe !== undefined && polls === 0) return this.spec.settleMs
    return Math.min(this.spec.settleMs, Math.round(MIN_WAIT_MS + 2 * totalMs + 2 * periodMs))
  }

  writes(name: string): readonly string[] {
    const { tables } = this.single(name).changes
    const changed = Object.keys(tables).filter(
      (table) => JSON.stringify(tables[table]) !== JSON.stringify(this.idle.changes.tables[table]),
    )
    return unique([
      ...changed.map(shortName),
      ...this.stepsOf(name).flatMap((step) => (isWrite(step) ? step.data : [])),
    ])
  }

  touches(name: string): readonly string[] {
    return unique([...this.writes(name), ...this.stepsOf(name).flatMap(({ data }) => data)])
  }

  /** Redis counters whose value names a new key, with the paths of that key which contain it. Such ids may have gaps. */
  idCounters(): readonly { readonly counter: string; readonly paths: readonly string[] }[] {
    return this.singles.flatMap(({ steps, changes: { tables } }) =>
      steps.flatMap(({ kind, key, to }, index) => {
        const counter = `${to}/${key.slice('INCR '.length)}`
        const id =
          kind === 'response' && /^INCR (?=.*(?:id|seq|next))[^*]+$/i.test(key)
            ? tables[counter]?.added[0]?.['value']
            : undefined
        if (id === undefined) return []
        const paths = Object.entries(tables).flatMap(([table, { added, removed }]) => {
          const isUsedAfter = steps.findIndex((step) => `${step.to}/${step.key.split(' ')[1]}` === table) > index
          if (removed.length > 0 || !isUsedAfter) return []
          const found: string[] = []
          mapLeaves(
            added,
            table,
            (leaf, path) =>
              /(?:\.key|\.value|id)$/i.test(path) && String(leaf).split(/[:_-]/).at(-1) === id && found.push(path),
          )
          return found
        })
        return paths.some((path) => path.endsWith('.key')) ? { counter, paths } : []
      }),
    )
  }

  /** Why a table may be bookkeeping, although that is not certain. */
  doubtAbout(table: string): string | undefined {
    const mentions = ({ to, tables }: SeenStep): boolean =>
      tables?.some((name) => shortName(`${to}/${name}`) === shortName(table)) === true
    if (!table.includes('/') || ['response', ...this.spec.fakes].includes(table.split('/')[0]!)) return undefined
    // Reads of SQLite are not steps.
    if ('run' in (this.spec.services[table.split('/')[0]!] ?? {})) return undefined
    if (this.idle.steps.some(mentions)) return 'is polled in the background'
    const isRead = this.names.some((name) =>
      this.stepsOf(name).some((step) => step.effect === 'read' && mentions(step)),
    )
    return isRead ? undefined : 'is written, but no operation reads it'
  }

  /** The tables and columns that are certainly bookkeeping, each with the reason. `pairs` are serial trials. */
  bookkeeping(model: Model, pairs: readonly TrialResult[], seenTables: readonly string[]): Record<string, string> {
    const reasons: Record<string, string> = {}
    const add = (differences: readonly Difference[], reason: string): void => {
      for (const difference of differences) reasons[pathOf(difference)] ??= reason
    }
    const isUnread = ({ table }: Difference): boolean => this.doubtAbout(table)?.startsWith('is written') === true
    add(model.differences(this.idle.later!.changes, this.idle.changes), 'changes while the system is idle')
    for (const name of this.names)
      if (this.spec.operations[name]!.read === true)
        add(model.differences(this.single(name).changes, this.idle.changes).filter(isUnread), 'changes even with reads')
    for (const { calls, changes } of pairs)
      if (calls[0]?.outcome === 'ok' && calls[1]?.outcome === 'refused')
        add(
          model.differences(changes, this.single(calls[0].operation).changes).filter(isUnread),
          'changes even with refused calls',
        )
    for (const { counter } of this.idCounters()) reasons[counter] = 'issues ids'
    // A job queue in Redis blocks on one key of its namespace, and changes the others only in scripts.
    const namespaces = this.idle.steps.flatMap(({ to, key }) => {
      const prefix = /^B\w+ (\S+:\S+:)[^:]+$/.exec(key)?.[1]
      return prefix === undefined ? [] : `${to}/${prefix}`
    })
    const direct = new Set(
      this.names.flatMap((name) => this.stepsOf(name).flatMap((step) => (step.key.startsWith('B') ? [] : step.data))),
    )
    for (const table of seenTables)
      if (namespaces.some((prefix) => table.startsWith(prefix)) && !direct.has(shortName(table)))
        reasons[table] ??= 'belongs to a job queue'
    return reasons
  }
}
