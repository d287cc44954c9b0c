import type { Fault } from '../../sim/faults/faults.ts'
import { type ByTabFault, isTabFault } from '../../sim/faults/tab-faults.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { isNoisy, withoutLuck } from '../../sim/network/network-options.ts'
import { mixText } from '../../sim/random/mix.ts'
import { independentStream } from '../../sim/random/random.ts'
import { hex } from '../../sim/events/run-record.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import type { Violation } from '../../checks/verdict.ts'
import { luckOfFuture } from './futures.ts'
import type { Cause, RunPlan, RunResult } from '../result.ts'
import { topologyOf } from '../plan/plan-run.ts'
import { hasFingerprint } from '../run/fingerprint.ts'
import { executeRun } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'

/**
 * Classifies the cause of a failure in a way that is stable across seeds. The violated property is not enough: two
 * leaders in one term can result from a forgotten vote or from a wrong quorum size. Causes are distinguished by the
 * class of fault that they need, and by how the wrong response was produced.
 */

/** Fault classes in order of severity. Each includes the earlier ones. */
export const ADVERSITIES = ['none', 'network', 'clock', 'crash', 'power loss', 'small disk', 'disk'] as const

export type Adversity = (typeof ADVERSITIES)[number]

/** No other fault is weakened into one of these, so a plan without it is the same as in the class before. */
const ONLY_IF_PLANNED: ReadonlySet<Adversity> = new Set(['clock', 'small disk'])

/** The number of runs in which a milder fault class may reproduce the failure. */
const ATTEMPTS = 32
/** How many of those runs keep the original fault times. */
const ATTEMPTS_WITHOUT_JITTER = 12
const SPREAD_MS = 200
const NOISE = 0.04

/** Each has the class of its counterpart on a server: a freeze is a pause, and a full quota is a full disk. */
const TAB_ADVERSITIES: ByTabFault<Adversity> = {
  close: 'crash',
  reload: 'crash',
  freeze: 'network',
  offline: 'network',
  'storage-abort': 'crash',
  'storage-full': 'crash',
  'storage-lost': 'crash',
  'browser-power-loss': 'power loss',
}

export function adversityOf(fault: Fault): Adversity {
  if (isTabFault(fault)) return TAB_ADVERSITIES[fault.kind]
  switch (fault.kind) {
    case 'spawn':
    case 'members':
    case 'choice':
      return 'none'
    case 'clock-skew':
    case 'clock-drift':
    case 'clock-jump':
      return 'clock'
    case 'kill':
    case 'power-loss':
    case 'crash-in-output':
    case 'crash-in-recovery':
      if (fault.disk === 'old' || fault.disk === 'empty') return 'disk'
      return fault.kind === 'power-loss' || ('power' in fault && fault.power) ? 'power loss' : 'crash'
    case 'lost-sync':
    case 'bit-rot':
    case 'truncated-file':
    case 'lost-file':
    case 'misdirected-write':
      return 'disk'
    case 'disk-error':
    case 'disk-full':
    case 'deploy':
    case 'holder-kill':
      return 'crash'
    case 'small-disk':
      return 'small disk'
    case 'database-restart':
      return fault.power === true ? 'power loss' : 'crash'
    default:
      return 'network'
  }
}

/**
 * Finds the cause of a shrunk failure. Shrinking may leave a fault that is more severe than necessary, such as a power
 * loss where a kill would do. This retries with milder faults and new randomness, and reports the mildest class that
 * still fails. It takes at most 160 runs.
 */
export function causeOf(
  scenario: Scenario,
  { plan, result }: { readonly plan: RunPlan; readonly result: RunResult },
  fingerprint: string,
): Cause {
  const violation = result.violations[0]
  const all = new Set(plan.faults.map(adversityOf))
  if (isNoisy(plan.network)) all.add('network')
  const present = Math.max(0, ...[...all].map((adversity) => ADVERSITIES.indexOf(adversity)))
  const others = ADVERSITIES.slice(0, present).filter((one) => !ONLY_IF_PLANNED.has(one) || all.has(one))
  const milder = others.find((adversity) => reproducesWith(scenario, plan, adversity, fingerprint))
  return {
    adversity: milder ?? ADVERSITIES[present]!,
    answeredBy: violation === undefined || result.trace === undefined ? undefined : answeredBy(result.trace, violation),
  }
}

/**
 * A fingerprint (8 hex digits) that includes the cause. It ignores whether network faults were needed and which message
 * types servers exchanged, because both vary between seeds for the same bug.
 */
export function refinedFingerprint(fingerprint: string, { adversity, answeredBy: types }: Cause): string {
  const asked = types === undefined ? 'no answer' : types.length === 0 ? 'alone' : 'asked'
  return hex(mixText(mixText(mixText(0, fingerprint), adversity === 'none' ? 'network' : adversity), asked))
}

function reproducesWith(scenario: Scenario, plan: RunPlan, adversity: Adversity, fingerprint: string): boolean {
  const random = independentStream(plan.seed, 'cause', adversity)
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const milder = milderPlan(scenario, plan, adversity, attempt < ATTEMPTS_WITHOUT_JITTER ? undefined : random)
    const luck = attempt === 0 ? plan.luck : luckOfFuture(plan, attempt)
    const [first] = executeRun(scenario, { ...milder, luck }).violations
    if (first !== undefined && hasFingerprint(scenario.name, first, fingerprint)) return true
  }
  return false
}

/**
 * Weakens a plan: a power loss becomes a kill, and a crash becomes a partition. The replacement may need different
 * timing, so `random` jitters it. It also adds loss and duplication, unless the class is `none`.
 */
function milderPlan(scenario: Scenario, plan: RunPlan, adversity: Adversity, random: Random | undefined): RunPlan {
  const maxSeverity = ADVERSITIES.indexOf(adversity)
  const { seed, settings, operations, network } = plan
  const ids = topologyOf(scenario, seed, settings, operations).nodes.map(({ id }) => id)
  const faults = plan.faults.flatMap((fault): readonly Fault[] => {
    if (ADVERSITIES.indexOf(adversityOf(fault)) <= maxSeverity) return [fault]
    if (!isCrash(fault) || adversity === 'none') return []
    const own = maxSeverity >= ADVERSITIES.indexOf('crash') ? withoutPower(fault) : cutOff(fault, ids, plan.calmAtMs)
    return [random === undefined ? own : withJitter(own, random)]
  })
  const noisy = random !== undefined && adversity !== 'none' && random.chance(0.5)
  const kept = adversity === 'none' ? withoutLuck(network) : network
  return {
    ...plan,
    faults,
    endMs: settings.durationMs,
    network: noisy ? { ...network, loss: NOISE, duplication: NOISE } : kept,
  }
}

function withJitter(fault: Fault, random: Random): Fault {
  const atMs = Math.max(0, Math.round(fault.atMs + SPREAD_MS * (random.float() - 0.5)))
  return 'forMs' in fault
    ? { ...fault, atMs, forMs: Math.round(fault.forMs * random.pick([1, 2, 4])) }
    : { ...fault, atMs }
}

type Crash = Extract<Fault, { readonly kind: 'kill' | 'power-loss' | 'crash-in-output' | 'crash-in-recovery' }>

function isCrash(fault: Fault): fault is Crash {
  return fault.kind === 'kill' || fault.kind === 'power-loss' || fault.kind.startsWith('crash-')
}

/** The same crash without any loss of disk contents or page cache. */
function withoutPower(fault: Crash): Fault {
  const { disk: _disk, ...kept } = fault
  return kept.kind === 'power-loss' || kept.kind === 'kill' ? { ...kept, kind: 'kill' } : { ...kept, power: false }
}

function cutOff(fault: Crash, ids: readonly string[], calmAtMs: number): Fault {
  const { id, node, atMs, restartAfterMs, forGood, when } = fault
  return {
    id,
    kind: 'partition',
    atMs,
    forMs: restartAfterMs ?? Math.max(0, calmAtMs - atMs),
    groups: [[node], ids.filter((other) => other !== node)],
    ...(forGood === undefined ? {} : { forGood }),
    ...(when === undefined ? {} : { when }),
  }
}

/**
 * The sorted types of the messages between other nodes on the causal path from a request to its wrong response. This
 * distinguishes a server that answers locally from one that consults its peers. Undefined if the violation names no
 * successful operation.
 */
function answeredBy(trace: Trace, { operations }: Violation): readonly string[] | undefined {
  const ends = trace.events.filter(
    ({ kind, operation, reason }) =>
      kind === 'return' && operation !== undefined && operations.includes(operation) && reason === 'ok',
  )
  const last = ends.at(-1)
  if (last === undefined) return undefined
  const asked = trace.events.find(({ kind, operation }) => kind === 'invoke' && operation === last.operation)
  const types = new Set<string>()
  let event: TraceEvent | undefined = last
  while (event !== undefined && event.number > (asked?.number ?? 0)) {
    const { kind, node, peer, label } = event
    if (kind === 'deliver' && node !== peer && node !== last.node && peer !== last.node) types.add(label)
    event = trace.events[(event.cause > 0 && event.cause < event.number ? event.cause : 0) - 1]
  }
  return [...(types.size > 0 || asked === undefined ? types : repliesFromPeers(trace, asked, last))].sort()
}

/** A server's message to itself can complete a quorum, which hides the replies of its peers from the chain of causes. */
function repliesFromPeers({ events }: Trace, invoked: TraceEvent, returned: TraceEvent): ReadonlySet<string> {
  const response = events[returned.cause - 1]
  const trigger = response && events[response.cause - 1]
  const types = new Set<string>()
  if (trigger?.kind !== 'deliver' || trigger.peer !== trigger.node) return types
  for (const { kind, node, peer, label } of events.slice(invoked.number, trigger.number))
    if (kind === 'deliver' && node === trigger.node && peer !== node && label === trigger.label) types.add(label)
  return types
}
