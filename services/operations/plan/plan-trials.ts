import { TEST_NODE } from '../../script/service-plan.ts'
import { isWrite } from '../../script/step.ts'
import type { ServiceOptions } from '../../script/types.ts'
import { overlaps, type OwnStep, type Profile } from '../learn/profile.ts'
import { type Trial, unique } from '../trial.ts'

/** A step in a loop is tried at its first occurrences and its last one. */
const MAX_OCCURRENCES = 4
/** With at most this many steps in total, reads are delayed and dropped too, and not only writes. */
const FEW_STEPS = 40
const HOLD_MARGIN_MS = 100
/** A longer hold would run into timeouts and expire leases, which makes it a fault rather than a race. */
const MAX_BACKGROUND_HOLD_MS = 1500
/** Outlasts the idle timeouts of pools, after which a pending timer suggests a retry. */
const RECOVERY_MS = 15_000
const SQL = /^(?:select \S+ |insert|update|delete|with|commit)/i

/** The serial orders of these operations. Without `isQuick`, background work gets the whole of `settle`. */
export function serialTrials(profile: Profile, [a, b = a]: readonly string[], isQuick: boolean): readonly Trial[] {
  if (a === undefined) return []
  return (
    a === b
      ? [[a, a]]
      : [
          [a, b!],
          [b!, a],
        ]
  ).flatMap((operations) => {
    const waitMs = isQuick ? profile.waitMs(operations) : undefined
    // With background work, try the second operation both right after the first's response and after that work.
    const gapsMs = profile.backgroundMs(operations[0]!) === 0 ? [0] : [0, waitMs ?? profile.spec.settleMs]
    return gapsMs.map((gapMs): Trial => ({ kind: 'serial', operations, gapMs, waitMs }))
  })
}

/** `isStateless`: the services keep nothing in memory, so their steps show all the data that operations share. */
export function planTrials(profile: Profile, isStateless: boolean): readonly Trial[] {
  const { names, spec } = profile
  const isSmall =
    names.flatMap((name) => profile.stepsOf(name)).filter(({ kind }) => kind !== 'response').length <= FEW_STEPS
  const affects = (a: string, b: string): boolean => overlaps(profile.writes(a), profile.touches(b))
  const hasReplicas = Object.values(spec.services).some((service) => ((service as ServiceOptions).replicas ?? 1) > 1)
  const races = names.flatMap((a, index) =>
    names.slice(index).flatMap((b) => {
      if (isStateless && a !== b && !affects(a, b) && !affects(b, a)) return []
      const held = unique([a, b]).flatMap((first) => {
        const second = first === a ? b : a
        return holdsOf(profile, first, second, isSmall, isStateless).map((step) => race(profile, first, second, step))
      })
      const all = [...held, race(profile, a, b, undefined)]
      return [
        ...serialTrials(profile, [a, b], true),
        ...all,
        ...(hasReplicas ? all.map((trial) => ({ ...trial, isSpread: true })) : []),
      ]
    }),
  )
  const faults = names.flatMap((name) => faultTrials(profile, name, isSmall, hasReplicas))
  const restart: Trial = { kind: 'restart', operations: [] }
  return [...races, ...faults, ...(faults.some(({ kind }) => kind === 'kill') ? [restart] : [])]
}

function race(profile: Profile, first: string, second: string, step: OwnStep | undefined): Trial {
  const operations = [first, second]
  const backgroundMs = profile.backgroundMs(second) === 0 ? 0 : MAX_BACKGROUND_HOLD_MS
  const gapMs = Math.round(1.5 * profile.single(second).calls[0]!.durationMs + HOLD_MARGIN_MS + backgroundMs)
  return { kind: 'race', operations, target: step?.target, gapMs, waitMs: profile.waitMs(operations) }
}

/**
 * The steps of `first` at which to pause it while `second` runs. A race needs a pause between two steps that both
 * conflict with `second`.
 */
function holdsOf(
  profile: Profile,
  first: string,
  second: string,
  isSmall: boolean,
  isStateless: boolean,
): readonly OwnStep[] {
  const [written, touched] = [profile.writes(second), profile.touches(second)]
  const holdsReads = isSmall || profile.spec.operations[first]!.read === true
  const holds: OwnStep[] = []
  let hasConflicted = !isStateless
  let hasCommitted = false
  let previous: OwnStep | undefined
  for (const step of profile.stepsOf(first)) {
    const conflicts = !isStateless || overlaps(step.data, isWrite(step) ? touched : written)
    if (step.kind === 'response') previous = step
    else if (step.kind === 'request' && conflicts) {
      if (hasConflicted && (isWrite(step) || hasCommitted || holdsReads)) {
        holds.push(step)
        // Outside SQL pools, both operations often share a connection, and a held request would hold them both.
        if (previous !== undefined && isWrite(step) && !SQL.test(step.key)) holds.push(previous)
      }
      hasCommitted = step.effect === 'commit'
    }
    hasConflicted ||= conflicts
  }
  // The last response may still change something in memory.
  if (!isStateless && previous !== undefined) holds.push(previous)
  // On a single shared connection no hold lets the second operation overtake, but from here they take turns.
  const start = profile.stepsOf(first).find(({ kind, key }) => kind === 'request' && SQL.test(key))
  if (start !== undefined && (isSmall || first === second)) holds.push(start)
  return unique(holds).filter(isTried)
}

function isTried({ target, isLast }: OwnStep): boolean {
  return target.occurrence < MAX_OCCURRENCES || (isLast && target.idleSizes === undefined)
}

function faultTrials(profile: Profile, name: string, isSmall: boolean, isSpread: boolean): readonly Trial[] {
  const { spec, idle } = profile
  const steps = profile.stepsOf(name).filter((step) => !spec.fakes.includes(step.from) && isTried(step))
  // A background job may repair the damage, or cause it, at any time.
  const waitMs =
    idle.steps.length > 0 ? undefined : Math.min(spec.settleMs, Math.max(RECOVERY_MS, profile.waitMs([name])))
  const laterWaitMs = profile.waitMs([name])
  const at = (kind: Trial['kind'], targets: readonly (Pick<OwnStep, 'target'> | undefined)[]): Trial[] =>
    unique(targets).flatMap((step) =>
      step
        ? { kind, operations: [name], target: step.target, waitMs, laterWaitMs, isSpread: isSpread && kind !== 'leak' }
        : [],
    )
  const requests = steps.filter(({ kind }) => kind === 'request')
  const calls = requests.filter(({ to }) => 'run' in (spec.services[to] ?? {}))
  const committed = steps.filter(({ kind, effect }) => kind !== 'request' && effect === 'commit')
  const begin = requests.find(({ key }) => /^(?:begin|start)\b/i.test(key))
  // Work that is left for after the response may exist only in memory, where a kill would lose it.
  const {
    steps: all,
    calls: [call],
  } = profile.single(name)
  const acknowledgements = all
    .filter(({ kind, from, to }) => kind === 'response' && from === TEST_NODE && spec.services[to]?.faults !== false)
    .filter(({ to }) => steps.some((step) => step.from === to && isWrite(step) && step.atMs > call!.durationMs))
    .map(({ id }) => ({ target: { step: id, occurrence: 0 } }))
  const retry: Trial = { kind: 'retry', operations: [name, name], waitMs, isSpread }
  return [
    ...(spec.operations[name]!.retryable === true
      ? [retry, { ...retry, gapMs: Math.min(RECOVERY_MS, profile.waitMs([name])) }]
      : []),
    ...at('lose', [...requests.filter((step) => isSmall || isWrite(step)), ...calls]),
    ...at(
      'lose',
      committed.filter(({ kind }) => kind === 'response'),
    ),
    ...at('stall', calls.filter(isWrite)),
    ...at(
      'kill',
      committed.filter(({ from }) => spec.services[from]?.faults !== false),
    ),
    ...at('kill', acknowledgements.slice(-1)),
    ...at('leak', [begin, requests.find(isWrite) ?? requests[0], calls[0]]),
  ]
}
