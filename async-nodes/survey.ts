import type { Acting, Survey } from '../explore/scenario/survey.ts'
import type { Baseline } from './checks/baseline.ts'
import type { Definition } from './definition.ts'
import type { Member } from './layout.ts'
import { DEFAULT_TIMEOUT_MS } from './run/process.ts'

/** Back-off timers and a server's own lifetimes do not show without faults, so a long outage has a minimum. */
const MIN_OUTAGE_MS = 40_000
/** Clients usually give up after two missed heartbeats. */
const TIMERS_PER_OUTAGE = 2.5
/** Longer than the longest timer that counts, and shorter than TCP retransmits. */
const MAX_OUTAGE_MS = 720_000
/** A lease that is only compared with a clock has no timer. This outlasts one of five minutes. */
const LEASE_OUTAGE_MS = 330_000
/** These outlast the usual lifetimes of access tokens: a quarter of an hour, and an hour. */
const IDLE_PERIODS_MS = [62 * 60_000, 16 * 60_000] as const
/** The events that a run may spend on waiting. They cost about as much as ten ordinary runs. */
const MAX_IDLE_EVENTS = 5000
/** An ordinary fault outlasts timers in this range. Shorter ones only yield, and longer ones get long outages. */
const TIMEOUT_RANGE_MS = { min: 20, max: 30_000, maxWithoutOutages: 3000 }
/** The actions of a busy run are this share of a timer apart, which leaves room for their jitter and for latency. */
const BUSY_GAP_SHARE = 0.7
/** Shorter timers are pauses and debounces rather than heartbeats. */
const MIN_BUSY_TIMER_MS = 500
/** A timer that would take more actions than this to postpone for a whole outage is left out. */
const MAX_BUSY_ACTIONS = 400

/** Turns the run without faults into what the planners need. */
export function createSurvey(definition: Definition, baseline: Baseline): Survey {
  const { kinds, longestTimerMs, idleEventsPerSecond } = baseline
  const hasOutages = definition.longOutages !== false
  const affordableMs = (1000 * MAX_IDLE_EVENTS) / idleEventsPerSecond
  const outageMs = Math.min(MAX_OUTAGE_MS, Math.max(MIN_OUTAGE_MS, TIMERS_PER_OUTAGE * longestTimerMs))
  const outlastsLeases = outageMs < LEASE_OUTAGE_MS && LEASE_OUTAGE_MS <= affordableMs
  const maxIdleMs = hasOutages ? (definition.faults?.bounds?.idleMs ?? Infinity) : 0
  const maxTimeoutMs = hasOutages ? TIMEOUT_RANGE_MS.max : TIMEOUT_RANGE_MS.maxWithoutOutages
  return {
    kinds,
    timeoutsMs: thin([...baseline.timerLengthsMs].filter((ms) => ms >= TIMEOUT_RANGE_MS.min && ms <= maxTimeoutMs)),
    outagesMs: hasOutages ? [outageMs, ...(outlastsLeases ? [LEASE_OUTAGE_MS] : [])] : [],
    busyActions: countBusyActions(outageMs, [...baseline.timerLengthsMs]),
    idlePeriodsMs: maxIdleMs === 0 ? [] : IDLE_PERIODS_MS.map((ms) => Math.min(ms, maxIdleMs)),
    affordableMs,
  }
}

function countBusyActions(lengthMs: number, timersMs: readonly number[]): number {
  const counts = timersMs
    .filter((ms) => ms >= MIN_BUSY_TIMER_MS)
    .map((ms) => Math.ceil(lengthMs / (BUSY_GAP_SHARE * ms)))
  return Math.max(0, ...counts.filter((count) => count <= MAX_BUSY_ACTIONS))
}

export function describeActing(definition: Definition, clients: readonly Member[], { readyMs }: Baseline): Acting {
  const actors = clients.map(({ id, role }, client) => ({
    node: id,
    client,
    role: role.name,
    actions: Object.keys(role.actions!),
  }))
  return { actors, readyMs, timeoutMs: definition.timeoutMs ?? DEFAULT_TIMEOUT_MS }
}

/** Keeps the longest of the lengths that lie close together, so that a timer with jitter counts once or twice. */
function thin(lengthsMs: readonly number[]): readonly number[] {
  const keptMs: number[] = []
  for (const ms of [...lengthsMs].sort((a, b) => b - a)) if (2 * ms <= (keptMs.at(-1) ?? Infinity)) keptMs.push(ms)
  return keptMs
}
