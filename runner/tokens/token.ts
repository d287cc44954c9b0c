/**
 * A replay token encodes a run in one line: `vVERSION.SCENARIO.SEED.PAYLOAD`. The payload holds what the scenario and
 * the seed do not determine, plus the trace hash, checkpoints and code hash.
 */
import { describeDatabases } from '../../explore/plan/programs.ts'
import type { RunPlan } from '../../explore/result.ts'
import { withoutUnknownNodes } from '../../explore/run/node-names.ts'
import type { TokenContent } from '../../explore/run/token-content.ts'
import { checkScenario } from '../../explore/scenario/checked-scenario.ts'
import type { PlannedOperation, Scenario } from '../../explore/scenario/scenario.ts'
import { planOperations } from '../../explore/scenario/topology.ts'
import { packPayload, type Payload, TokenError, unpackPayload } from './payload.ts'
import { TOKEN_VERSION, upgradePayload } from './upgrade.ts'

/** A token longer than this is better kept in a file. */
export const LONGEST_TOKEN = 2000

export function writeToken(scenario: Scenario, content: TokenContent): string {
  const { plan } = content
  const databases = describeDatabases(scenario)
  const passed = content.passed?.map(({ fingerprint }) => fingerprint) ?? plan.failures?.passed ?? []
  const payload: Payload = {
    c: content.code,
    h: content.traceHash,
    k: [content.checkpoints.every, ...content.checkpoints.hashes],
    ...(content.fingerprint === undefined ? {} : { f: content.fingerprint }),
    ...(content.dependencies === undefined ? {} : { q: content.dependencies }),
    ...(passed.length === 0 ? {} : { g: passed }),
    ...(content.wire === true ? { w: true } : {}),
    ...(plan.scheduling === 'fixed' ? { x: true } : {}),
    ...(databases === '' ? {} : { b: databases }),
    ...(plan.script && { t: { random: plan.script.random === true, experiment: plan.script.experiment } }),
    ...(plan.path && { u: plan.path }),
    s: plan.settings,
    n: plan.network,
    d: plan.syncMs,
    a: plan.faults,
    ...(plan.forks === undefined ? {} : { r: plan.forks }),
    m: plan.calmAtMs,
    e: plan.endMs,
    ...(plan.luck === plan.seed ? {} : { l: plan.luck }),
    ...keptOperations(scenario, plan),
  }
  return `v${TOKEN_VERSION}.${content.scenario}.${content.seed.toString(16)}.${packPayload(payload)}`
}

/** The scenario's name of a token, so that the scenario can be found. Throws a {@link TokenError}. */
export function scenarioOfToken(token: string): string {
  return split(token).scenario
}

/** Parses a replay token. Throws a {@link TokenError} if it is invalid or damaged. */
export function readToken(scenario: Scenario, token: string): TokenContent {
  const { version, seed, payload } = split(token)
  const value = upgradePayload(version, unpackPayload(payload))
  const origin: Origin = { seed, settings: value.s }
  const operations = restoreOperations(scenario, origin, value)
  const [every, ...hashes] = value.k
  const passed = Array.isArray(value.g) ? value.g.map(String) : []
  const passesFailures = passed.length > 0 || (scenario.known ?? []).length > 0
  return {
    scenario: scenario.name,
    seed,
    code: value.c,
    ...(typeof value.b === 'string' ? { databases: value.b.replaceAll(/[^ -~]/g, '?') } : {}),
    ...(typeof value.q === 'string' ? { dependencies: value.q } : {}),
    traceHash: value.h,
    fingerprint: value.f,
    wire: value.w === true,
    checkpoints: { every, hashes },
    plan: withoutUnknownNodes(scenario, {
      scenario: scenario.name,
      ...origin,
      luck: value.l ?? seed,
      network: value.n,
      syncMs: value.d,
      faults: value.a,
      ...(value.x === true ? { scheduling: 'fixed' } : {}),
      ...(value.t && { script: { random: value.t.random === true, experiment: value.t.experiment } }),
      ...(value.r === undefined ? {} : { forks: value.r }),
      ...(value.u === undefined ? {} : { path: value.u }),
      ...(passesFailures && { failures: { passed, sought: value.f } }),
      calmAtMs: value.m,
      endMs: value.e,
      operations,
    }),
  }
}

/** A warning if the token was recorded with another server version or schema. */
export function changedDatabases(scenario: Scenario, { databases }: TokenContent): string | undefined {
  if (databases === undefined) return undefined
  const now = describeDatabases(scenario)
  return now === databases
    ? undefined
    : `the token was recorded with ${databases}, but this run uses ${now || 'no database'}. It may behave differently.`
}

interface Parts {
  readonly version: number
  readonly scenario: string
  readonly seed: number
  readonly payload: string
}

function split(token: string): Parts {
  // The name of a scenario may have dots.
  const [, digits, scenario = '', seedHex = '', payload = ''] =
    /^v(\d+)\.(.*)\.([^.]*)\.([^.]*)$/s.exec(token.trim()) ?? []
  if (digits === undefined) {
    throw new TokenError(
      'this is not a replay token. A token looks like v8.raft-kv.5eed1f.kQ4x…; copy the whole line that follows "petrel replay"',
    )
  }
  const version = Number(digits)
  if (version < 1 || version > TOKEN_VERSION)
    throw new TokenError(
      `this token has format v${digits}, but this release reads v1 to v${TOKEN_VERSION}. Install the Petrel release that created it`,
    )
  const seed = /^[0-9a-f]{1,14}$/.test(seedHex) ? Number.parseInt(seedHex, 16) : Number.NaN
  if (!Number.isSafeInteger(seed))
    throw new TokenError(`the token's seed "${seedHex}" is not a hexadecimal number: copy the token again`)
  return { version, scenario, seed, payload }
}

/** The inputs that determine a plan's generated operations. */
type Origin = Pick<RunPlan, 'seed' | 'settings'>

function drawnOperations(scenario: Scenario, { seed, settings }: Origin): readonly PlannedOperation[] {
  checkScenario(scenario)
  return planOperations(scenario, seed, settings)
}

function keptOperations(scenario: Scenario, plan: RunPlan): Pick<Payload, 'o' | 'p'> {
  const all = new Map(drawnOperations(scenario, plan).map((operation) => [operation.id, JSON.stringify(operation)]))
  if (!plan.operations.every((operation) => all.get(operation.id) === JSON.stringify(operation)))
    return { p: plan.operations }
  if (plan.operations.length === all.size) return {}
  const ranges: [number, number][] = []
  for (const id of plan.operations.map((operation) => operation.id).sort((a, b) => a - b)) {
    const last = ranges.at(-1)
    if (last !== undefined && last[1] === id - 1) last[1] = id
    else ranges.push([id, id])
  }
  return { o: ranges }
}

function restoreOperations(scenario: Scenario, origin: Origin, value: Payload): readonly PlannedOperation[] {
  if (value.p !== undefined) return value.p
  const operations = drawnOperations(scenario, origin)
  const ranges = value.o
  if (ranges === undefined) return operations
  return operations.filter(({ id }) => ranges.some(([from, to]) => id >= from && id <= to))
}
