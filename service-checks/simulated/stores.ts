import { awsActionOf } from '../../sim/protocols/aws.ts'
import { mixText } from '../../sim/random/mix.ts'
import { type StoreTracker, trackerOf } from '../../stores/contract/change-tracker.ts'
import { readMail } from '../script/mail.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { queryContext } from '../script/service-handle.ts'
import type { StoredRow, StoreQuery, StoreState } from '../../stores/contract/service-provider.ts'
import type { ServiceRequest } from '../script/types.ts'
import { ID_RANGES } from '../search/data/masks.ts'
import { isProgram, type Spec } from '../search/data/spec.ts'
import type { TableChanges } from '../search/data/trial.ts'
import { valuesIn } from '../search/data/values.ts'
import { AwsState, comparesAwsCalls } from './aws/aws-state.ts'
import { describeReceived, joinReceived, type Received } from '../search/run/fake-effects.ts'
import { SqliteState } from './sqlite-state.ts'

interface TrackedStore {
  readonly service: string
  readonly tracker: StoreTracker
  /** The locks that were held at the start. */
  readonly held: number
}

/** Bounds what the first world of a check sends to the search, which may be in another thread. */
const MAX_REPORTED_ROWS = 5000

/** The values in the latest starting state. Almost all worlds of a check have the same, and it may be large. */
let latestStart: { readonly digest: number; readonly values: ReadonlySet<string> } | undefined

/** By a table's first row. A store that finds a table unchanged returns the same objects in the next world. */
const tableDigests = new WeakMap<object, { readonly rows: readonly object[]; readonly digest: number }>()

function digestOf(rows: readonly object[]): number {
  if (rows.length === 0) return 0
  const known = tableDigests.get(rows[0]!)
  if (known?.rows.length === rows.length && known.rows.every((row, index) => row === rows[index])) return known.digest
  // A sum does not depend on the order of the rows.
  const digest = rows.reduce((sum: number, row) => sum + (mixText(0, JSON.stringify(row)) >>> 0), 0)
  tableDigests.set(rows[0]!, { rows, digest })
  return digest
}

/** Presents the databases and fakes of a run alike, as tables of rows. */
export class Stores {
  /** The rows at the start, without those of large tables. */
  readonly smallTables: Record<string, readonly StoredRow[]> = {}
  private readonly run: ScriptRun
  private readonly spec: Spec
  private readonly states: readonly (readonly [name: string, StoreState])[]
  private readonly tracked: TrackedStore[] = []
  private oldValues: ReadonlySet<string> = new Set()
  private startRows: readonly StoredRow[] = []
  private requestsBefore = 0
  private mailsBefore = 0

  constructor(run: ScriptRun, spec: Spec) {
    this.run = run
    this.spec = spec
    const { replicas } = run.services
    const hosts = replicas.filter((one) => one === replicas.find(({ node }) => node.disk === one.node.disk))
    const stores = replicas.flatMap(({ node, plan: { name, nodes, provider } }): (readonly [string, StoreState])[] => {
      if (provider === undefined && node.id === nodes[0] && !spec.fakes.includes(name))
        return [[name, new SqliteState(hosts.flatMap((host) => (host.plan.name === name ? [host.node] : [])))]]
      if (provider?.state === undefined || node.id !== nodes[0]) return []
      const query = async (statement: string, parameters?: readonly unknown[]): Promise<unknown> =>
        await provider.query!(queryContext(run, name), statement, parameters)
      return [[name, provider.state(query as StoreQuery, queryContext(run, name))] as const]
    })
    const programs = Object.keys(spec.services).filter((name) => isProgram(spec, name) && !comparesAwsCalls(spec, name))
    this.states = [
      ...stores,
      ...programs.map((name) => [name, new AwsState(run, name, spec.fakes.includes(name))] as const),
    ]
  }

  get canReset(): boolean {
    // An operation that writes to SQLite has file steps, which rule out resets anyway.
    const servers = this.states.filter(([, state]) => !(state instanceof SqliteState || state instanceof AwsState))
    return servers.length > 0 && servers.every(([, state]) => (state.track ?? state.save) !== undefined)
  }

  /** Takes the current state as the start of all trials. Returns a hash of its rows. */
  async begin(idOffset: number): Promise<number> {
    const tables: (readonly object[])[] = []
    for (const [service, state] of this.states) {
      await state.spreadIds?.(ID_RANGES.firstId + idOffset, ID_RANGES.spacing, ID_RANGES.count)
      const base = await state.snapshot()
      this.tracked.push({ service, tracker: await trackerOf(state, base), held: base.held ?? 0 })
      for (const [name, { rows }] of Object.entries(base.tables)) {
        tables.push(rows)
        if (rows.length <= MAX_REPORTED_ROWS) this.smallTables[`${service}/${name}`] = [...rows]
      }
    }
    this.forgetCalls()
    const rows = tables.flat()
    const digest = tables.reduce((sum, table) => sum + digestOf(table), 0)
    if (latestStart?.digest !== digest) latestStart = { digest, values: valuesIn(rows) }
    this.oldValues = latestStart.values
    this.startRows = rows as StoredRow[]
    return digest
  }

  async reset(): Promise<void> {
    for (const { tracker } of this.tracked) await tracker.reset?.()
    this.forgetCalls()
  }

  /** The rows that differ from those at the start, and whether more locks are held than then. */
  async changes(): Promise<
    { tables: Record<string, TableChanges>; holdsLock: boolean } & Pick<Received, 'uncountedCalls'>
  > {
    const tables: Record<string, TableChanges> = {}
    let holdsLock = false
    for (const { service, tracker, held } of this.tracked) {
      const now = await tracker.changes()
      holdsLock ||= now.held > held
      for (const [name, { key, removed, added, expires, lifetimeMs }] of Object.entries(now.tables))
        tables[`${service}/${name}`] = { key, removed, added, canExpire: expires !== undefined, lifetimeMs }
    }
    const { tables: received, uncountedCalls } = await this.callsToFakes()
    return { tables: { ...tables, ...received }, uncountedCalls, holdsLock }
  }

  /** The rows that the databases had at the start, and those that they have gained since. */
  async currentRows(): Promise<readonly StoredRow[]> {
    const added: (readonly StoredRow[])[] = []
    for (const { tracker } of this.tracked)
      for (const table of Object.values((await tracker.changes()).tables)) added.push(table.added)
    return [this.startRows, ...added].flat()
  }

  /** The values within `data` that were in the stores at the start. */
  oldValuesIn(data: unknown): string[] {
    return [...valuesIn(data)].filter((value) => this.oldValues.has(value))
  }

  private forgetCalls(): void {
    this.requestsBefore = this.run.traffic.requests().length
    this.mailsBefore = this.run.traffic.mails().length
  }

  private async callsToFakes(): Promise<Received> {
    const { traffic, services } = this.run
    const { idempotencyKeys } = this.spec
    const byFake: Received[] = []
    for (const fake of this.spec.fakes) {
      const nodes = new Set(services.named(fake).map(({ node }) => node.id))
      const isOwn = ({ to }: { readonly to: string }): boolean => nodes.has(to)
      const isInContents = (request: ServiceRequest): boolean =>
        awsActionOf({ ...request, headers: Object.entries(request.headers) }) !== undefined
      const received = traffic.answeredRequests().slice(this.requestsBefore).filter(isOwn)
      const requests = comparesAwsCalls(this.spec, fake) ? received : received.filter((one) => !isInContents(one))
      const mails = await Promise.all(traffic.mails().slice(this.mailsBefore).filter(isOwn).map(readMail))
      byFake.push(describeReceived(fake, requests, mails, idempotencyKeys))
    }
    return joinReceived(byFake)
  }
}
