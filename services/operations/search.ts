/** Learns from serial runs, tries races and faults, and confirms what it finds. See docs/internals/search.md. */
import { counted } from '../../checks/judges/finding.ts'
import type { DirectedRuns } from '../../explore/scenario/directed-search.ts'
import { type FactKind, factKey } from '../../explore/coverage.ts'
import { groupsOf, knownEntryOf, type Related, shown } from './explain/findings.ts'
import { type Anomaly, Judge } from './judge/judge.ts'
import { aloneTrial, canaryOf, canReset, type Knowledge, learn, masksOf } from './learn.ts'
import { Model, pathOf } from './judge/model.ts'
import { planTrials, serialTrials } from './plan/plan-trials.ts'
import { hasMissed, type Masks, type Preparation, type Spec, type Trial, type TrialResult, unique } from './trial.ts'
import { Inconclusive, type Planning, Worlds } from './run/worlds.ts'

/** What a confirming run is given, so that it need not repeat the serial runs. */
export interface Confirmation {
  readonly references: readonly TrialResult[]
  readonly related?: Related
}

/** A simulation that takes more events than this to start and run `setup` counts as expensive to restart. */
const MANY_SETUP_EVENTS = 1500
/** Outlasts the five minutes for which many caches keep their entries. */
const CACHE_EXPIRY_MS = 330_000
const MAX_MISSED_SHARE = 0.2

export function* searchOperations(spec: Spec, seed: number): DirectedRuns {
  const worlds = new Worlds(seed, spec.settleMs)
  try {
    const knowledge = yield* learn(spec, worlds)
    const { profile, preparation, random, isStateless } = knowledge
    const canary = canaryOf(profile, random)
    requireEffects(knowledge)
    worlds.phase = 'trying races and faults'
    const expired = {
      ...preparation,
      idleMs: Math.max(CACHE_EXPIRY_MS, preparation.idleMs),
      resetIdleMs: CACHE_EXPIRY_MS,
    }
    if (!isStateless && canReset(worlds, profile) && worlds.start.setupEvents > MANY_SETUP_EVENTS) {
      // This shortcut may find a bug sooner, but only new worlds can give a pass.
      const trials = [...profile.names, ...profile.names].map(canary.trialOf)
      const [probe] = yield* worlds.run([{ ...expired, trials }])
      if (probe!.results.length === trials.length && probe!.results.every(canary.passes)) {
        const round = new Round(worlds, knowledge, yield* worlds.together(planTrials(profile, true), expired, canary))
        round.add(
          'notice',
          'A service caches data in memory, so trials waited for that to expire. A pass needs a new world for each.',
        )
        if (yield* round.confirm(preparation)) return round.facts
      }
    }
    const trials = planTrials(profile, isStateless)
    worlds.phase = `running ${trials.filter(({ kind }) => kind !== 'serial' && kind !== 'restart').length} trials`
    const results = yield* isStateless
      ? worlds.together(trials, preparation, canary)
      : worlds.separately(trials, preparation)
    const round = new Round(worlds, knowledge, results)
    if (!isStateless)
      round.add(
        'notice',
        'Each trial had a new world, because there is state that cannot be reset, in memory or elsewhere.',
      )
    yield* round.confirm(preparation)
    return round.facts
  } catch (error) {
    if (!(error instanceof Inconclusive)) throw error
    return error.message === '' ? {} : { [factKey('unknown', error.message)]: 1 }
  }
}

function requireEffects({ profile, random }: Knowledge): void {
  const { spec, idle, names } = profile
  const model = new Model(spec, masksOf(profile, random, []))
  const writers = names.filter((name) => spec.operations[name]!.read !== true)
  const reasons = writers.flatMap((name) => {
    const effect = model.allDifferences(profile.single(name).changes, idle.changes)
    if (effect.some(({ excuse }) => excuse === undefined)) return []
    const path = effect[0] && shown(spec, pathOf(effect[0]))
    return `${name} has no visible effect${path ? `, except on ${path}, which ${effect[0]!.excuse} (strict: ['${path}'] compares it)` : ''}.`
  })
  const advice =
    'Declare a read with { run, read: true }, show other state with "observe" or "fakes", or classify errors with "outcome".'
  if (reasons.length > 0) throw new Inconclusive(`${reasons.join(' ')} ${advice}`)
  if (writers.length === 0)
    throw new Inconclusive('every operation is a read, so there is nothing to compare. Add one that writes.')
}

/** Judges the results of all trials. */
class Round {
  readonly facts: Record<string, number> = {}
  private readonly worlds: Worlds
  private readonly profile: Knowledge['profile']
  private readonly results: readonly TrialResult[]
  private readonly masks: Masks
  private readonly judge: Judge

  constructor(worlds: Worlds, { profile, random }: Knowledge, results: readonly TrialResult[]) {
    this.worlds = worlds
    this.profile = profile
    this.results = [profile.idle, ...profile.singles, ...results.filter(({ trial }) => trial.kind !== 'restart')]
    this.masks = masksOf(profile, random, results)
    const references = this.results.filter(({ trial }) => trial.kind === 'serial')
    this.judge = new Judge(profile.spec, new Model(profile.spec, this.masks), references)
  }

  add(kind: FactKind, ...details: readonly string[]): void {
    const key = factKey(kind, ...details)
    this.facts[key] = (this.facts[key] ?? 0) + 1
  }

  /** Repeats anomalies in new worlds until each is confirmed or has vanished. Returns true if any was confirmed. */
  *confirm(preparation: Preparation): Planning<boolean> {
    const { profile, masks, worlds } = this
    const { spec } = profile
    const anomalies = this.results.flatMap((result) => this.judge.anomaliesOf(result))
    const findings = new Map<Anomaly, string>()
    let open = anomalies.filter((anomaly) => knownEntryOf(spec, anomaly) === undefined)
    while (open.length > 0) {
      worlds.phase = 'confirming in new worlds'
      const groups = groupsOf(profile, open)
      const experiments = groups.map(({ anomalies: [first] }) => {
        const { trial } = first!.result
        const judge = { finding: first!.id, seed: worlds.seed, references: this.referencesOf(first!), masks }
        return { ...preparation, trials: [{ ...trial, waitMs: undefined, laterWaitMs: undefined }], judge }
      })
      const references = [
        ...(yield* worlds.separately(
          experiments.flatMap(({ judge }) => judge.references),
          preparation,
        )),
      ]
      const cached = groups.map(({ related }, index): Confirmation => {
        const own = references.splice(0, experiments[index]!.judge.references.length)
        return { related, references: own.map((result) => ({ ...result, steps: [] })) }
      })
      const runs = yield* worlds.run(experiments, cached)
      open = groups.flatMap((group, index) => {
        if (runs[index]!.isConfirmed !== true) return group.anomalies.slice(1)
        for (const anomaly of group.anomalies) findings.set(anomaly, group.anomalies[0]!.id)
        return []
      })
    }
    this.describeTrials(anomalies, findings)
    this.describeMasks()
    return findings.size > 0
  }

  private referencesOf({ check, result }: Anomaly): readonly Trial[] {
    const { operations } = result.trial
    // A retry after a fault comes late and may behave differently, so also compare with a late second call.
    const late = { ...aloneTrial(operations[0]!, operations[0]!), gapMs: this.profile.spec.settleMs }
    return [
      ...(check === 'stuck' && operations.length === 1 ? [late] : []),
      aloneTrial(),
      ...unique(operations).map((name) => aloneTrial(name)),
      ...serialTrials(this.profile, operations, false),
    ]
  }

  private describeTrials(anomalies: readonly Anomaly[], findings: ReadonlyMap<Anomaly, string>): void {
    const { spec, names } = this.profile
    const tried = this.results.filter(({ trial }) => trial.kind !== 'serial')
    const cellOf = ({ trial: { kind, operations } }: TrialResult): string[] => [
      operations[0]!,
      kind,
      kind === 'race' ? operations[1]! : '',
    ]
    for (const result of tried) this.add('trial', ...cellOf(result))
    for (const entry of spec.known) this.facts[factKey('known', String(entry))] = 0
    const confirmedIds = new Set([...findings.keys()].map(({ id }) => id))
    for (const anomaly of anomalies) {
      const entry = knownEntryOf(spec, anomaly)
      if (entry !== undefined) this.add('known', String(entry))
      if (entry !== undefined || findings.has(anomaly))
        this.add('finding', ...cellOf(anomaly.result), findings.get(anomaly) ?? '')
      else if (!confirmedIds.has(anomaly.id)) this.describeUnconfirmed(anomaly, anomalies)
    }
    const races = tried.filter(({ trial }) => trial.kind === 'race')
    const skipped =
      (names.length * (names.length + 1)) / 2 -
      unique(races.map(({ trial }) => [...trial.operations].sort().join('\n'))).length
    const missed = tried.filter(hasMissed)
    this.add(
      'notice',
      `Checked ${counted(races.length, 'race')} and ${counted(tried.length - races.length, 'fault')}, with up to ${spec.settleMs / 1000} s to settle. Steps not reached: ${missed.length}. Pairs skipped for lack of common data: ${skipped}.`,
    )
    for (const name of names) {
      const aimed = tried.filter(({ trial }) => trial.operations[0] === name && trial.target !== undefined)
      const misses = aimed.filter(hasMissed)
      if (misses.length > MAX_MISSED_SHARE * aimed.length)
        this.add(
          'unknown',
          `${misses.length} of ${aimed.length} trials of ${name} did not reach their step, such as ${misses[0]!.trial.target!.step}. It must take the same steps each time.`,
        )
    }
    this.add('complete')
  }

  private describeUnconfirmed({ id, check, result, differences }: Anomaly, all: readonly Anomaly[]): void {
    const { profile } = this
    const mayRepair =
      differences.some(({ table }) => profile.doubtAbout(table)?.startsWith('is polled')) ||
      result.trial.operations.some((name) => profile.backgroundMs(name) > 0)
    // A race without a target depends on timing, so it may vanish without any repair.
    const isRepeatable = all.some((one) => one.id === id && one.result.trial.target !== undefined)
    const text = `"${id}" was seen, but not again in a new world with the full wait.`
    if (check !== 'race' || (mayRepair && isRepeatable))
      this.add('warning', `${text} Background work probably repairs it.`)
    else this.add('unknown', `${text} Try another seed, or accept it with known: ['${id}'].`)
  }

  private describeMasks(): void {
    const { spec } = this.profile
    const list = (paths: readonly string[]): string => unique(paths.map((path) => shown(spec, path))).join(', ')
    const random = this.masks.random.filter((path) => !path.startsWith('response/'))
    this.add(
      'notice',
      `Masked: times of day, new ids${random.length === 0 ? '' : `, and random values in ${list(random)}`}.`,
    )
    const idleTables = this.masks.idleRows.map((row) => row.slice(0, row.indexOf(' {')))
    if (idleTables.length > 0)
      this.add('notice', `Left out: the rows that an idle or restarting system adds to ${list(idleTables)}.`)
    if (spec.ignore.length > 0) this.add('notice', `Ignored: ${spec.ignore.join(', ')}.`)
    const excuses = [
      ...Object.entries(this.masks.bookkeeping),
      ...this.judge.excused.flatMap(({ table, excuse }) => (excuse === 'expires' ? [[table, excuse] as const] : [])),
    ]
    for (const reason of unique(excuses.map(([, excuse]) => excuse)))
      this.add(
        'notice',
        `Not compared unless listed in "strict", because it ${reason}: ${list(excuses.flatMap(([path, excuse]) => (excuse === reason ? path : [])))}.`,
      )
    const remarks = [...this.judge.remarks].map((remark) => remark.split('\t'))
    for (const text of unique(remarks.map(([one]) => one)))
      this.add('notice', `${text}: ${remarks.flatMap(([one, subject]) => (one === text ? subject! : [])).join(', ')}.`)
  }
}
