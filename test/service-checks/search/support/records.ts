/** Builds the recorded trials that the judge, the masks and the planner take, without running anything. */
import type { TrialKind } from '../../../../service-checks/results/operation-results.ts'
import { type Excuses, NO_EXCUSES, type Origin } from '../../../../service-checks/search/data/masks.ts'
import type { Spec } from '../../../../service-checks/search/data/spec.ts'
import type {
  CallResult,
  Changes,
  SeenStep,
  TableChanges,
  Trial,
  TrialResult,
} from '../../../../service-checks/search/data/trial.ts'
import { type Observations, Profile } from '../../../../service-checks/search/learn/profile.ts'
import { specOf } from '../../../../service-checks/search/options.ts'
import type { OperationOptions, OperationsSetup } from '../../../../service-checks/search/types.ts'
import type { StoredRow } from '../../../../stores/contract/service-provider.ts'
import { outlineSql } from '../../../../stores/databases/sql/outline.ts'

export const NOW = Date.UTC(2023, 10, 14, 22, 13, 20)
export const [SECOND, MINUTE, HOUR] = [1000, 60_000, 3_600_000]
export type Tables = Record<string, TableChanges>

export const iso = (ms: number) => new Date(ms).toISOString()
export const insert = (...added: StoredRow[]): TableChanges => ({ key: [], removed: [], added })
export const copies = (count: number, row: StoredRow): TableChanges =>
  insert(...Array.from({ length: count }, () => row))
export const keyed = (...added: StoredRow[]): TableChanges => ({ key: ['id'], removed: [], added })
export const remove = (...removed: StoredRow[]): TableChanges => ({ key: ['id'], removed, added: [] })
export const update = (before: StoredRow, after: StoredRow): TableChanges => ({
  key: ['id'],
  removed: [{ id: 1, ...before }],
  added: [{ id: 1, ...before, ...after }],
})
export const cached = (key: string, value: unknown, lifetimeMs = MINUTE): TableChanges => ({
  key: ['key'],
  removed: [],
  added: [{ key, value, expires: true }],
  canExpire: true,
  lifetimeMs,
})

export function changesOf(tables: Tables, more: Partial<Changes> = {}): Changes {
  return { tables, oldValues: [], period: [NOW, NOW + 100], setupPeriods: [[NOW - 2100, NOW - 2000]], ...more }
}

/** `'a'` succeeds, `'a 409'` has that status, and `'a hangs'` gets no response. */
export function call(text: string, body?: unknown): CallResult {
  const [operation, answer = '200'] = text.split(' ') as [string, string?]
  if (answer === 'hangs') return { operation, outcome: 'unknown', text: 'no response', hangs: true, durationMs: 90_000 }
  const status = Number(answer)
  const outcome = status < 400 ? 'ok' : status < 500 ? 'refused' : 'unknown'
  return { operation, outcome, status, text: answer, body, durationMs: 20 }
}

type More = Partial<Omit<TrialResult, 'trial'>> & { trial?: Partial<Trial> }

export function recorded(
  kind: TrialKind,
  given: (string | CallResult)[],
  tables: Tables = {},
  more: More = {},
): TrialResult {
  const calls = given.map((one) => (typeof one === 'string' ? call(one) : one))
  const labels = calls.map(({ operation }) => operation)
  const operations = kind === 'serial' || kind === 'race' || kind === 'retry' ? labels : labels.slice(0, 1)
  return {
    calls,
    changes: changesOf(tables),
    steps: [],
    requests: [],
    setsCookie: false,
    order: 0,
    interleaving: 0,
    hasLateWrites: false,
    timers: [],
    crashes: [],
    holdsLock: false,
    ...(calls.length === 0 && { later: { changes: changesOf(tables) } }),
    ...more,
    trial: { kind, operations, ...more.trial },
  }
}

export const serial = (calls: (string | CallResult)[], tables: Tables = {}, more: More = {}) =>
  recorded('serial', calls, tables, more)

export const sent = (method: string, body?: unknown, query = {}) => ({
  requests: [{ method, arguments: { path: ['', 'things'], query, body } }],
})

type Flags = Omit<OperationOptions<unknown>, 'run'>

export function specWith(options: Partial<OperationsSetup<unknown>> = {}, flags: Record<string, Flags> = {}): Spec {
  const operations = Object.fromEntries(['a', 'b', 'c'].map((name) => [name, { run: () => {}, ...flags[name] }]))
  const store = { machine: () => ({}) as never }
  const services = { db: store, cache: store, api: { run: 'api.mjs' }, bank: { run: 'bank.mjs' } }
  return specOf({ services, operations, fakes: ['bank'], ...options })
}

export const randomAt = (path: string): Origin => ({ path, kind: 'opaque', source: 'random', after: '', before: '' })

export function masksWith(origins: Origin[] = [], excuses: Partial<Excuses> = {}) {
  return { origins, excuses: { ...NO_EXCUSES, ...excuses } }
}

/** A request and its response, such as `exchange('read stock')`, `exchange('commit stock orders')` or `exchange('begin')`. */
export function exchange(text: string, more: Partial<SeenStep> = {}): SeenStep[] {
  const [verb, ...tables] = text.split(' ') as ['begin' | 'read' | 'write' | 'commit', ...string[]]
  const { from = 'api', to = 'db' } = more
  const isWrite = verb === 'write' || verb === 'commit'
  return (['request', 'response'] as const).map((kind) => ({
    id: `${kind === 'request' ? '' : 'reply to '}${text}`,
    key: text,
    kind,
    from,
    to,
    form: to !== 'db' ? undefined : verb === 'begin' ? 'begin' : 'sql',
    effect: isWrite ? verb : 'read',
    reads: tables,
    writes: isWrite ? tables : [],
    changed: undefined,
    outlines: to === 'db' ? [outlineSql(more.key ?? '', 'postgres')] : undefined,
    connection: 0,
    sizeBytes: 10,
    atMs: 5,
    ...more,
  }))
}

export const stepsOf = (...texts: string[]) => texts.flatMap((text) => exchange(text))

export function profileOf(singles: TrialResult[], more: Partial<Observations> = {}, spec = specWith()): Profile {
  return new Profile(spec, { idle: serial([]), singles, hasPendingWork: false, ...more })
}
