/** Runs the small services in `cases`. Each has a bug, and the variable FIXED removes it. */
import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'
import {
  checkOperations,
  mongodb,
  mysql,
  postgres,
  redis,
  type ReportedFinding,
  SimulationFailure,
  type SimulationSummary,
} from '../../../../runner/testing/index.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../../support/databases.ts'
import { EXTENDED } from '../../../support/extended.ts'

export type Options = Parameters<typeof checkOperations>[0]

export const HAS_DATABASES = POSTGRES_BINS.length > 0 && MYSQL_BINS.length > 0 && REDIS_BIN !== '' && MONGODB_BIN !== ''
export const pathOf = (name: string) => fileURLToPath(new URL(`../cases/${name}.mjs`, import.meta.url))

export interface Checked {
  readonly verdict: 'PASS' | 'FAIL' | 'UNKNOWN'
  /** The ids of all trials that belong to a finding, and not only of those that head one. */
  readonly ids: readonly string[]
  readonly findings: readonly ReportedFinding[]
  readonly report: string
  readonly summary: SimulationSummary
}

const request = (method: string) => (path: string, body?: unknown, headers?: Record<string, string>) =>
  fetch(`http://api:3000${path}`, {
    method,
    ...(headers && { headers }),
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
const post = request('POST')
const HTTP = {
  post,
  get: request('GET'),
  put: request('PUT'),
  patch: request('PATCH'),
  del: request('DELETE'),
  make: async (...args: Parameters<typeof post>) => (await post(...args)).json(),
  read: (run: unknown) => ({ run, read: true }),
  retry: (run: unknown) => ({ run, retryable: true }),
}

/** An extended test also runs the trials that were left out, which must not change the findings. */
export async function check(options: Options): Promise<Checked> {
  const checked = await checkOnce(options)
  if (EXTENDED && (checked.summary?.operations?.prunedTrials ?? 0) > 0) {
    const { verdict, ids } = await checkOnce({ ...options, prune: false })
    expect({ verdict, ids }, 'without pruning').toEqual({ verdict: checked.verdict, ids: checked.ids })
  }
  return checked
}

export async function checkOnce(options: Options): Promise<Checked> {
  let summary!: SimulationSummary
  const error: unknown = await checkOperations({ ...options, onSummary: (given) => (summary = given) }).catch(
    (thrown) => thrown,
  )
  if (error !== undefined && !(error instanceof SimulationFailure)) throw error
  const report = error?.message ?? ''
  const heads = Array.from(report.matchAll(/^\d+\. (.*)/gm), ([, id]) => id!)
  const findings = error?.findings ?? []
  const related = findings.flatMap(({ id, related: { ids } }) => ids.filter((other) => other !== id))
  const verdict = error === undefined ? 'PASS' : report.includes('verdict is unknown') ? 'UNKNOWN' : 'FAIL'
  return { verdict, ids: [...new Set([...heads, ...related])].sort(), findings, report, summary }
}

/** `description` is given to a case that builds its service from one. */
export async function checkCase(
  name: string,
  isFixed: boolean,
  more: Partial<Options> = {},
  description = {},
): Promise<Checked> {
  return await check({ ...(await loadCase(name, isFixed, description)), ...more })
}

export async function loadCase(name: string, isFixed: boolean, description = {}): Promise<Options> {
  const { default: spec } = await import(pathOf(name))
  const { uses = ['pg'], replicas = 2 } = spec
  const schema = typeof spec.schema === 'function' ? spec.schema(isFixed, description) : spec.schema
  const [run, env] = [
    pathOf('service'),
    { CASE: name, FIXED: isFixed ? '1' : '0', SERVICE: JSON.stringify(description) },
  ]
  const services = {
    api: { run, replicas, env },
    ...(uses.includes('pg') && { db: postgres({ schema, binaries: POSTGRES_BINS[0], ...spec.db }) }),
    ...(uses.includes('mysql') && { db: mysql({ schema, binaries: MYSQL_BINS[0] }) }),
    ...(uses.includes('mongo') && { db: mongodb({ schema, binaries: MONGODB_BIN || undefined }) }),
    ...(uses.includes('redis') && { cache: redis({ binaries: REDIS_BIN || undefined }) }),
    ...(uses.includes('ext') && { ext: { run: pathOf('ext') } }),
    ...(spec.worker && { worker: { run, env: { ...env, ROLE: 'worker' }, ready: /ready/ } }),
  }
  return {
    name: name.replace('/', '-'),
    services,
    fakes: services.ext ? ['ext'] : [],
    // The bug of some cases is only a warning.
    failOn: 'warning',
    ...spec.test(HTTP, description),
  }
}

/** The options that a report offers, apart from `known`. */
export function offeredIn(report: string): Partial<Options> {
  const options: Record<string, unknown> = {}
  for (const [, name, code] of report.matchAll(
    /(?<!If it is harmless): (ignore|atLeastOnce|settle|failureStates|compensations): (.*)/g,
  )) {
    const value: unknown = JSON.parse(code!.replaceAll("'", '"'))
    options[name!] = Array.isArray(value) ? [...((options[name!] as string[] | undefined) ?? []), ...value] : value
  }
  return options
}

/** The `ignore` that the reason for UNKNOWN asks for if the guesses are harmless, added to that of the case. */
export async function settlingGuesses(name: string, report: string): Promise<Partial<Options>> {
  const [, paths] = /only a guess excuses the differences in (.*?)\. List each/.exec(report.replaceAll(/\s+/g, ' '))!
  const { ignore = [] } = await loadCase(name, true)
  return { ignore: [...ignore, ...paths!.split(', ')] }
}
