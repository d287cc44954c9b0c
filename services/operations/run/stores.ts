import { httpStep } from '../../../sim/protocols/http-steps.ts'
import { mixText } from '../../../sim/random/mix.ts'
import { SqliteState } from './sqlite-state.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import { queryContext } from '../../script/service-handle.ts'
import type { StoredRow, StoredTable, StoreQuery, StoreState } from '../../script/service-provider.ts'
import type { ServiceRequest } from '../../script/types.ts'
import { type Changes, minus, type Spec, type TableChanges } from '../trial.ts'
import { ID_RANGES, parsedIfJson, valuesIn } from '../values.ts'

interface Snapshot {
  /** By `service/table`. */
  readonly tables: ReadonlyMap<string, StoredTable>
  readonly held: number
}

const IDEMPOTENCY_KEY = /idempoten|^paypal-request-id$/i

/** Presents the databases and fakes of a run alike, as tables of rows. */
export class Stores {
  private readonly run: ScriptRun
  private readonly spec: Spec
  private readonly states: readonly (readonly [name: string, StoreState])[]
  private base: Snapshot = { tables: new Map(), held: 0 }
  private oldValues = new Set<string>()
  private restorers: (() => Promise<void>)[] = []
  private requestsBefore = 0
  private startMs = 0

  constructor(run: ScriptRun, spec: Spec) {
    this.run = run
    this.spec = spec
    const { replicas } = run.services
    const hosts = replicas.filter((one) => one === replicas.find(({ node }) => node.disk === one.node.disk))
    this.states = replicas.flatMap(({ node, plan: { name, nodes, provider } }): (readonly [string, StoreState])[] => {
      if (provider === undefined && node.id === nodes[0] && !spec.fakes.includes(name))
        return [[name, new SqliteState(hosts.flatMap((host) => (host.plan.name === name ? [host.node] : [])))]]
      if (provider?.state === undefined || node.id !== nodes[0]) return []
      const query = async (statement: string, parameters?: readonly unknown[]): Promise<unknown> =>
        await provider.query!(queryContext(run, name), statement, parameters)
      return [[name, provider.state(query as StoreQuery, queryContext(run, name))] as const]
    })
  }

  get canReset(): boolean {
    // An operation that writes to SQLite has file steps, which rule out resets anyway.
    const servers = this.states.filter(([, state]) => !(state instanceof SqliteState))
    return servers.length > 0 && servers.every(([, state]) => state.save !== undefined)
  }

  /** Takes the current state as the start of all trials. Returns its tables and a hash of their rows. */
  async begin(idOffset: number, needsReset: boolean): Promise<{ tables: string[]; digest: number }> {
    for (const [, state] of this.states)
      await state.spreadIds?.(ID_RANGES.firstId + idOffset, ID_RANGES.spacing, ID_RANGES.count)
    this.base = await this.snapshot()
    this.startMs = Date.now()
    this.requestsBefore = this.run.traffic.requests().length
    const rows = [...this.base.tables.values()].map((table) => table.rows)
    this.oldValues = valuesIn(rows)
    if (needsReset && this.canReset)
      for (const [, state] of this.states) if (state.save) this.restorers.push(await state.save())
    return { tables: [...this.base.tables.keys()], digest: mixText(0, [...this.oldValues].sort().join()) }
  }

  async reset(): Promise<void> {
    for (const restore of this.restorers) await restore()
    this.requestsBefore = this.run.traffic.requests().length
  }

  /** `more` returns further tables once the stores have been read, and `responses` may contain old values too. */
  async changes(
    more: () => Promise<Changes['tables']>,
    responses: unknown,
  ): Promise<{ changes: Changes; holdsLock: boolean }> {
    const now = await this.snapshot()
    const tables: Record<string, TableChanges> = {}
    for (const [name, { key = [], expires }] of new Map([...this.base.tables, ...now.tables])) {
      const [was, is] = [this.base.tables.get(name)?.rows ?? [], now.tables.get(name)?.rows ?? []]
      if (was === is) continue
      const [removed, added] = [minus(was, is), minus(is, was)]
      if (removed.length + added.length > 0) tables[name] = { key, removed, added, canExpire: expires !== undefined }
    }
    for (const fake of this.spec.fakes) {
      const nodes = new Set(this.run.services.named(fake).map(({ node }) => node.id))
      const requests = this.run.traffic.requests().slice(this.requestsBefore)
      for (const [route, row] of effectsOf(requests.filter(({ to }) => nodes.has(to))))
        tables[`${fake}/${route}`] = {
          key: [],
          removed: [],
          added: [...(tables[`${fake}/${route}`]?.added ?? []), row],
        }
    }
    Object.assign(tables, await more())
    const oldValues = [...valuesIn([tables, responses])].filter((value) => this.oldValues.has(value))
    return { changes: { tables, oldValues, startMs: this.startMs }, holdsLock: now.held > this.base.held }
  }

  private async snapshot(): Promise<Snapshot> {
    const tables = new Map<string, StoredTable>()
    let held = 0
    for (const [service, state] of this.states) {
      const snapshot = await state.snapshot()
      for (const [name, table] of Object.entries(snapshot.tables)) tables.set(`${service}/${name}`, table)
      held += snapshot.held ?? 0
    }
    return { tables, held }
  }
}

/**
 * The side effects of the requests to a fake service. Reads and 4xx responses have none. Calls that share an
 * idempotency key count once, as do identical PUT or DELETE calls.
 */
function effectsOf(requests: readonly ServiceRequest[]): readonly (readonly [route: string, StoredRow])[] {
  const effects = new Map<string | number, readonly [string, StoredRow]>()
  for (const [index, { method, path, headers, body: text, status = 200 }] of requests.entries()) {
    if (/^(?:GET|HEAD|OPTIONS)$/.test(method) || (status >= 400 && status < 500)) continue
    const [route, search] = path.split(/\?(.*)/s)
    const isForm = headers['content-type']?.includes('x-www-form-urlencoded') === true
    const body = isForm ? Object.fromEntries(new URLSearchParams(text)) : parsedIfJson(text)
    const fields = [...Object.entries(headers), ...(typeof body === 'object' ? Object.entries(body ?? {}) : [])]
    const key =
      fields.find(([name, value]) => IDEMPOTENCY_KEY.test(name) && value)?.[1] ??
      (/^(?:PUT|DELETE)$/.test(method) ? text : undefined)
    const identity = key === undefined ? index : `${method} ${path} ${String(key)}`
    const query = search === undefined ? {} : { query: Object.fromEntries(new URLSearchParams(search)) }
    const step = httpStep(method, path)
    if (!effects.has(identity))
      effects.set(identity, [
        step.key,
        { ...(step.key !== step.label && { path: route }), ...query, ...(text !== '' && { body }) },
      ])
  }
  return [...effects.values()]
}
