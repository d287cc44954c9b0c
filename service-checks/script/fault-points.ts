import { remark } from '../../checks/remarks.ts'
import type { ChoiceFault } from '../../sim/faults/faults.ts'
import { isWrite, type StepRequest } from '../../sim/protocols/steps.ts'
import { draw, mixText } from '../../sim/random/mix.ts'
import { type Candidate, choiceOf, type RunParts, STALLS_MS } from './candidates.ts'
import type { Evidence } from './evidence.ts'
import { accessOf, effectOf, type Step, stepName } from './step.ts'

/** A fault that the search can plan. `kind` is its id, followed by the class of its duration if it is a stall. */
export interface PossibleFault {
  readonly kind: string
  readonly weight: number
  readonly choice: ChoiceFault
}

/** An occurrence of a step that is worth a fault of its own. */
export interface FaultPoint extends Pick<Step, 'id' | 'kind' | 'from' | 'to'>, Pick<StepRequest, 'effect' | 'tables'> {
  readonly name: string
  readonly occurrence: number
  /** How many earlier occurrences of the same step are fault points too. */
  readonly rank: number
  readonly isToStore: boolean
  readonly isAfterFault: boolean
  readonly isPoll: boolean
  readonly faults: readonly PossibleFault[]
}

type Weights = Readonly<Record<string, number>>

/** Gives all disk and clock faults the same weight. */
const environment = (role: string): Weights =>
  Object.fromEntries(['disk-error', 'disk-full', 'clock-forward', 'clock-back'].map((id) => [`${id}:${role}`, 0.4]))

/**
 * The single faults that the search enumerates, with their priorities. A fault that is missing has nearly the same effect
 * as one at the neighbouring step, and is left to random runs.
 */
// oxfmt-ignore
const WEIGHTS: Readonly<Record<Step['kind'], Weights>> = {
  request: {
    lose: 0.85, 'delay under': 0.7, 'delay over': 0.5, 'delay long': 0.5, 'partition over': 0.2, 'slow under': 0.25,
    'replica-lag': 1.5, failover: 1.5,
    'delay twice': 0.9, 'orphan under': 0.4, 'http-503': 0.7, 'http-429': 0.6, 'http-500': 0.4,
    'kill:sender': 0.2, 'power-loss:sender': 0.2, 'deploy:sender': 0.45, 'pause:sender long': 0.35,
    'kill:receiver': 0.3, 'power-loss:receiver': 0.3, 'deploy:receiver': 0.45, 'pause:receiver under': 0.35,
    ...environment('receiver'),
  },
  response: {
    lose: 1, 'delay under': 0.45, 'delay over': 0.5, 'delay long': 0.25, 'http-502': 1, 'http-504': 0.6, 'http-500': 0.5,
    'kill:sender': 0.5, 'power-loss:sender': 0.6, 'deploy:sender': 0.4, goodbye: 1.5,
    'kill:receiver': 0.75, 'power-loss:receiver': 0.3, 'pause:receiver over': 0.2,
    ...environment('receiver'),
  },
  file: { 'reset-in-write': 1, 'kill:process': 1, 'power-loss:process': 1, 'deploy:process': 0.3, 'pause:process long': 0.2, ...environment('process') },
  sleep: { 'kill:process': 1, 'power-loss:process': 0.9, 'deploy:process': 0.9, 'pause:process long': 0.7, ...environment('process') },
}
/** Faults during the handling of a request. They apply to programs, since a database answers within one event. */
const IN_HANDLER: Weights = {
  'kill:handler': 0.3,
  'power-loss:handler': 0.3,
  'deploy:handler': 0.45,
  'pause:handler long': 0.2,
}
/** The faults that are tried on reads. A few are enough, because most failures of a read look alike to its caller. */
const FOR_READS = /^(?:request (?:lose|deploy:sender|pause:sender)|response (?:delay (?:under|over)|kill:receiver))/

const MIN_TIMEOUT_MS = 20
const MAX_STALL_MS = 60_000
/** Outlasts common timeouts and leases, up to 30 s. */
const LONG_STALL_MS = 40_000
const STALL_WITHOUT_TIMEOUT_MS = 3000
const MAX_REPEATED_WRITES = 3
const MAX_DIFFERENT_WRITES = 8
const MAX_SIZES = { read: 3, write: 6 }
const LONG_POLL_MS = 1000
/** A worker spends most of its time in a long poll, so that is where a real connection breaks. */
const LOST_LONG_POLL_WEIGHT = 4
const MIN_POLLS = 6
const MAX_HASHED_BYTES = 4096
const MAX_POINTS = 2000
const TOO_MANY_POINTS = remark('stated limit', `Only the first ${MAX_POINTS} steps are enumerated. Split the test.`)

interface Series {
  count: number
  points: number
  readonly sizes: Set<number>
  readonly hashes: Set<number>
}

/** Collects the fault points of a run, from which the search learns. */
export class FaultPoints {
  private readonly run: RunParts
  private readonly evidence: Evidence
  private readonly points: (readonly [Omit<FaultPoint, 'isPoll'>, Series, isNovel: boolean])[] = []
  private readonly series = new Map<string, Series>()
  private readonly ranks = new Map<string, number>()
  private readonly arrivalsMs = new WeakMap<StepRequest, number>()
  private readonly readLinks = new Set<string>()
  /** The latest lifetime that each service has given to a key, which may be a lock. */
  private readonly leasesMs = new Map<string, number>()

  constructor(run: RunParts, evidence: Evidence) {
    this.evidence = evidence
    this.run = run
  }

  /** A step that keeps repeating with the same content is a poll. It counts again only if its size changes. */
  list(): readonly FaultPoint[] {
    return this.points.flatMap(([point, { count, hashes }, isNovel]) => {
      const isPoll = count >= MIN_POLLS && hashes.size === 1
      return isPoll && !isNovel ? [] : { ...point, isPoll }
    })
  }

  add(step: Step, occurrence: number, window: number, candidates: () => readonly Candidate[]): void {
    const { id, kind, from, to, request, message } = step
    const { evidence } = this
    if (kind === 'request') this.arrivalsMs.set(request, this.run.world.nowMs)
    if (request.expiresMs !== undefined) this.leasesMs.set(from, request.expiresMs)
    // After a fault, a step may be a retry or part of a restart.
    const key = `${window} ${evidence.faults} ${id}`
    const series = this.series.get(key) ?? { count: 0, points: 0, sizes: new Set(), hashes: new Set() }
    this.series.set(key, series)
    series.count++
    const contents = series.hashes.size
    if (contents <= MAX_DIFFERENT_WRITES) series.hashes.add(message ? contentHash(message.call.bytes) : series.count)
    const effect = effectOf(step)
    const writes = isWrite({ effect })
    const size = writes || (kind === 'response' && effect === 'read') ? (message?.sizeBytes ?? 0) : 0
    const isNovel = !series.sizes.has(size) && series.points < MAX_SIZES[writes ? 'write' : 'read']
    const isDifferent = series.hashes.size > contents
    if (writes && isDifferent && contents === MAX_DIFFERENT_WRITES && kind !== 'response' && evidence.faults === 0)
      evidence.remark(
        'notice',
        remark(
          'stated limit',
          `Only random runs reach ${stepName(step)} after its first ${MAX_DIFFERENT_WRITES} occurrences.`,
        ),
      )
    const isEarly = series.count <= MAX_REPEATED_WRITES || (isDifferent && contents < MAX_DIFFERENT_WRITES)
    if (!isNovel && !((writes || kind === 'sleep') && isEarly)) return
    if (this.points.length >= MAX_POINTS) return evidence.remark('warning', TOO_MANY_POINTS)
    series.sizes.add(size)
    series.points++
    const rank = this.ranks.get(id) ?? 0
    this.ranks.set(id, rank + 1)
    const isToStore = this.run.services.replicas.some(({ plan }) => plan.name === to && plan.provider !== undefined)
    const faults = this.faultsAt(step, occurrence, isToStore, candidates())
    const touched = accessOf(step)[writes ? 'writes' : 'reads']
    const tables = touched === 'all' ? request.tables : touched
    const point = { id, kind, from, to, effect, tables, name: stepName(step), occurrence, rank, isToStore, faults }
    this.points.push([{ ...point, isAfterFault: evidence.faults > 0 }, series, isNovel])
  }

  private faultsAt(
    step: Step,
    occurrence: number,
    isToStore: boolean,
    candidates: readonly Candidate[],
  ): PossibleFault[] {
    const { world } = this.run
    const effect = effectOf(step)
    const link = `${step.kind} ${step.from} ${step.to} ${effect}`
    const isMinor = isToStore && step.message !== undefined && !isWrite({ effect }) && this.readLinks.has(link)
    this.readLinks.add(link)
    const stalls = this.stallsMs(step)
    const isLongPoll = isToStore && world.nowMs - (this.arrivalsMs.get(step.request) ?? Infinity) >= LONG_POLL_MS
    return candidates.flatMap((candidate) => {
      const { id, scalesMs = [1] } = candidate
      const lasting = id.startsWith('disk') ? scalesMs.slice(-1) : scalesMs
      const drawnMs = lasting[draw(mixText(mixText(world.seed, id), step.id), occurrence) % lasting.length]!
      const durations = scalesMs === STALLS_MS ? stalls : [['', drawnMs] as const]
      return durations.flatMap(([name, ms]) => {
        // The id of a lag names its replica.
        const kind = `${id.replace(/^(replica-lag):.*/, '$1')} ${name}`.trim()
        const choice = choiceOf(step, occurrence, [candidate, ms], world.nowMs)
        if (isLongPoll && id === 'lose') return { kind, weight: LOST_LONG_POLL_WEIGHT, choice }
        const weight =
          WEIGHTS[step.kind][kind] ?? (step.kind === 'request' && !isToStore ? IN_HANDLER[kind] : undefined)
        if (weight === undefined || (isMinor && !FOR_READS.test(`${step.kind} ${kind}`))) return []
        return { kind, weight, choice }
      })
    })
  }

  private stallsMs(step: Step): readonly (readonly [name: string, ms: number])[] {
    const timeoutMs = this.timeoutMs(step)
    const overMs = (ms: number): number => Math.min(MAX_STALL_MS, Math.round(1.2 * ms + MIN_TIMEOUT_MS))
    const leaseMs = this.leasesMs.get(step.from) ?? Infinity
    const limitsMs = [...(timeoutMs === undefined ? [] : [timeoutMs]), ...(leaseMs < MAX_STALL_MS ? [leaseMs] : [])]
    const beyondMs = new Set((limitsMs.length === 0 ? [LONG_STALL_MS / 4] : limitsMs).map(overMs))
    return [
      ['under', timeoutMs === undefined ? STALL_WITHOUT_TIMEOUT_MS : Math.round(0.8 * timeoutMs)],
      ...[...beyondMs].map((ms) => ['over', ms] as const),
      // When a write in a transaction times out, the rollback queues behind it and can time out too.
      ...(timeoutMs !== undefined && effectOf(step) === 'write' ? [['twice', overMs(2 * timeoutMs)] as const] : []),
      ['long', LONG_STALL_MS],
    ]
  }

  /** The time left on the timer that the client set last before this request. Earlier ones may belong to other work. */
  private timeoutMs({ message }: Step): number | undefined {
    if (message === undefined) return undefined
    const { world } = this.run
    const [first, last] = message.call.events
    const timers = [...world.node(message.link.client).timers.values()]
      .filter(({ timer, cause }) => typeof timer !== 'string' && cause >= first && cause <= last)
      .map(({ cause, deadlineUs }) => ({ cause, leftMs: (deadlineUs - world.nowUs) / 1000 }))
      .filter(({ leftMs }) => leftMs > MIN_TIMEOUT_MS && leftMs < MAX_STALL_MS)
    return timers.sort((a, b) => b.cause - a.cause || a.leftMs - b.leftMs)[0]?.leftMs
  }
}

/** Ignores times, which differ from one poll to the next. */
function contentHash(bytes: Uint8Array): number {
  const text = Buffer.from(bytes.subarray(0, MAX_HASHED_BYTES)).toString('latin1')
  return mixText(0, text.replaceAll(/\d{10,}|\d\d:\d\d:[\d.]+/g, ''))
}
