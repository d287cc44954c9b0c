/** Judges the trials, settles doubts about their values, and repeats each anomaly in a new world. */
import { DAMAGES } from '../results/finding-cause.ts'
import { differsOnlyInTimes } from '../../sim/encoding/time-cells.ts'
import type { Evidence } from './data/executor.ts'
import { SECOND_MS } from './data/instants.ts'
import { distinct, unique } from './data/lists.ts'
import type { Masks } from './data/masks.ts'
import type { Spec } from './data/spec.ts'
import {
  type Confirmation,
  type Experiment,
  type ExperimentResult,
  serialTrial,
  type Trial,
  type TrialResult,
  type UnreadData,
  withFullWait,
} from './data/trial.ts'
import { causeKeyOf, causeOf } from './explain/cause.ts'
import { findingOf, groupFactsOf, wouldFail } from './explain/finding.ts'
import {
  type Group,
  groupByCause,
  isCrashWithoutFault,
  isFalseRefusal,
  majorTablesOf,
  subjectOf,
} from './explain/groups.ts'
import { Adviser } from './explain/hints.ts'
import { acceptingEntry } from './explain/known.ts'
import type { Outcome } from './explain/result.ts'
import { SeverityRules } from './explain/severity.ts'
import { SideEffects } from './explain/side-effects.ts'
import { withTestedIndex } from './explain/unique-index.ts'
import { type Anomaly, checkOf, identityOf, idOf, namesIn } from './judge/anomaly.ts'
import { judge, type Judgement } from './judge/judge.ts'
import { SerialRuns } from './judge/serial-runs.ts'
import { type Knowledge, masksOf } from './learn/learn.ts'
import { lateSingle, pairsBySecond, serialPairs } from './learn/serial-trials.ts'
import { aroundJob } from './plan/jobs.ts'
import { type Planning, unlessStopped, type Worlds } from './run/worlds.ts'

const RANDOM_UUID = /^[\da-f]{8}-[\da-f]{4}-[47][\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/i

/** All trials, judged with the masks that are known at one time. */
interface Verdicts {
  readonly masks: Masks
  readonly serial: SerialRuns
  readonly judgements: ReadonlyMap<TrialResult, Judgement>
  readonly anomalies: readonly Anomaly[]
  readonly adviser: Adviser
  readonly unread: UnreadData
}

/** The first trial of a group in a new world, compared with serial runs in new worlds. */
interface Repeat {
  readonly group: Group
  readonly references: readonly TrialResult[]
  /** Undefined if the anomaly has vanished. */
  readonly anomaly: Anomaly | undefined
  /** Equal for groups whose steps show the same cause. */
  readonly causeKey: string | undefined
}

export class Confirmer {
  private readonly worlds: Worlds
  private readonly knowledge: Knowledge
  private readonly results: TrialResult[]
  /** The identities of the findings that the user has been told of. */
  private readonly announced = new Set<string>()
  /** By trial and id of an anomaly: the id of its finding, or undefined if it has vanished. */
  private readonly settled = new Map<TrialResult, Map<string, string | undefined>>()
  /** The anomalies that there was no time to confirm. */
  private readonly abandoned: Anomaly[] = []
  private readonly announce: (anomaly: Anomaly) => void
  private verdicts: Verdicts

  /** `results` must include all serial trials and the restart, from which the masks are made. */
  constructor(
    worlds: Worlds,
    knowledge: Knowledge,
    results: readonly TrialResult[],
    announce: (anomaly: Anomaly) => void,
  ) {
    const { profile, startUpRuns } = knowledge
    this.worlds = worlds
    this.announce = announce
    this.knowledge = knowledge
    this.results = [profile.idle, ...profile.singles, ...startUpRuns, ...results]
    this.verdicts = this.judgeAll()
  }

  get serial(): SerialRuns {
    return this.verdicts.serial
  }

  /** Judges further trials, and announces each new finding. Reports wait for the end, when all its trials are known. */
  *add(results: readonly TrialResult[]): Planning<void> {
    this.results.push(...results)
    this.verdicts = this.judgeAll(this.verdicts)
    const isNews = (group: Group): boolean => !group.some((anomaly) => this.announced.has(this.identityOf(anomaly)))
    for (let groups = this.openGroups().filter(isNews); groups.length > 0; groups = this.openGroups().filter(isNews))
      yield* this.repeat(groups)
  }

  /** `unjudged` are the trials with an anomaly that there was no time to confirm. */
  *reportAll(): Planning<Pick<Outcome, 'masks' | 'serial' | 'judgements' | 'findingOf'> & { unjudged: Trial[] }> {
    for (let groups = this.openGroups(); groups.length > 0; groups = this.openGroups())
      yield* this.report(mergedByCause(yield* this.repeat(groups)))
    const settledAs = (anomaly: Anomaly): string | undefined =>
      this.settled.get(anomaly.result)?.get(this.idOf(anomaly))
    const isAbandoned = (anomaly: Anomaly): boolean =>
      this.abandoned.some((one) => one.result === anomaly.result && this.idOf(one) === this.idOf(anomaly))
    const judgements = new Map(
      Array.from(this.verdicts.judgements, ([result, judgement]) => {
        const anomalies = judgement.anomalies.filter((anomaly) => !isAbandoned(anomaly))
        return [result, { ...judgement, anomalies }] as const
      }),
    )
    const unjudged = unique(this.abandoned.map(({ result }) => result.trial))
    return { ...this.verdicts, judgements, findingOf: settledAs, unjudged }
  }

  private idOf(anomaly: Anomaly): string {
    return idOf(this.knowledge.profile.spec, anomaly)
  }

  private identityOf(anomaly: Anomaly): string {
    return identityOf(this.knowledge.profile.spec, anomaly)
  }

  /** Keeps the masks and the judgements of `previous`, if given. */
  private judgeAll(previous?: Verdicts): Verdicts {
    const { profile } = this.knowledge
    const masks = previous?.masks ?? masksOf(this.knowledge, this.results)
    const serial =
      previous?.serial ??
      new SerialRuns(
        profile.spec,
        masks,
        this.results.filter(({ trial }) => trial.kind === 'serial'),
      )
    const judged = this.results.filter(({ trial }) => trial.kind !== 'restart')
    const ungraded = judged.map((result) => previous?.judgements.get(result) ?? judge(result, serial))
    const unread = new SideEffects(
      profile,
      serial,
      ungraded.flatMap((judgement) => judgement.anomalies),
    ).unread()
    const severity = new SeverityRules(serial, masks, unread)
    const judgements = new Map(judged.map((result, index) => [result, severity.grade(ungraded[index]!)]))
    const anomalies = [...judgements.values()].flatMap((judgement) => judgement.anomalies)
    return { masks, serial, judgements, anomalies, unread, adviser: new Adviser(profile, serial, masks, anomalies) }
  }

  private openGroups(): readonly Group[] {
    const { spec } = this.knowledge.profile
    const { anomalies, adviser } = this.verdicts
    const isOpen = (anomaly: Anomaly): boolean =>
      this.settled.get(anomaly.result)?.has(this.idOf(anomaly)) !== true && acceptingEntry(spec, anomaly) === undefined
    return groupByCause(spec, adviser, anomalies.filter(isOpen))
  }

  private settle(anomaly: Anomaly, finding: string | undefined): void {
    this.settled.set(anomaly.result, (this.settled.get(anomaly.result) ?? new Map()).set(this.idOf(anomaly), finding))
  }

  private abandon(anomalies: readonly Anomaly[]): void {
    for (const anomaly of anomalies) {
      this.settle(anomaly, undefined)
      this.abandoned.push(anomaly)
    }
  }

  /**
   * Repeats the first trial of each group in a new world, and returns those that show their anomaly again. If that has
   * taught more about the values, it returns none, and all trials are judged again.
   */
  private *repeat(wanted: readonly Group[]): Planning<readonly Repeat[]> {
    if (yield* this.addClockReferences(wanted)) return []
    const { preparation, learner } = this.knowledge
    const { spec } = this.knowledge.profile
    const trialsOf = ([first]: readonly [Anomaly, ...Anomaly[]]): readonly Trial[] => [
      withFullWait(first.result.trial),
      ...this.referencesOf(first),
    ]
    // Ask for all worlds in one batch, so that they can run in parallel.
    yield* unlessStopped(this.worlds.separately(wanted.flatMap(trialsOf), preparation))
    const hasRun = (anomaly: Anomaly): boolean =>
      trialsOf([anomaly]).every((trial) => this.worlds.hasRun(trial, preparation))
    const groups = wanted.filter(([first]) => hasRun(first))
    // Out of time, a member that was repeated earlier takes over its group.
    this.abandon(wanted.flatMap((group) => (groups.includes(group) ? [] : group.filter((one) => !hasRun(one)))))
    const repeats: Repeat[] = []
    const changed: TrialResult[] = []
    for (const group of groups) {
      const [result, ...references] = yield* this.worlds.separately(trialsOf(group), preparation)
      const serial = new SerialRuns(spec, this.verdicts.masks, references)
      const { anomalies } = new SeverityRules(serial, this.verdicts.masks, this.verdicts.unread).grade(
        judge(result!, serial),
      )
      const anomaly = anomalies.find((one) => this.identityOf(one) === this.identityOf(group[0]))
      // With the full wait, a half-done write may turn into a repeated one. That is judged as a further trial.
      if (anomaly === undefined && anomalies.length > 0 && !this.results.includes(result!)) changed.push(result!)
      // The warnings about one log or mail have many causes, and stay together.
      const hasOneCause = anomaly !== undefined && subjectOf(anomaly.warning) === undefined
      const causeKey = hasOneCause
        ? causeKeyOf(causeOf(spec, anomaly, serial), namesIn(spec, anomaly.result))
        : undefined
      repeats.push({ group, references, anomaly, causeKey })
    }

    if (changed.length > 0) {
      this.results.push(...unique(changed))
      this.verdicts = this.judgeAll(this.verdicts)
      return []
    }

    // A value that no serial run had may be generated on a path that only this trial takes. Twins of it can tell.
    const doubtful = repeats.filter(({ group: [first], anomaly = first }) =>
      anomaly.differences.some(({ isUnexplained }) => isUnexplained),
    )
    const twinned = doubtful.flatMap(({ group: [first], anomaly: { result, serial } = first }) =>
      serial ? [result.trial, serial.trial] : [result.trial],
    )
    const hasLearned = yield* unlessStopped(learner.examine(twinned.map(withFullWait)))
    if (hasLearned === undefined) this.abandon(doubtful.flatMap(({ group }) => group))
    if (hasLearned !== false) {
      this.verdicts = this.judgeAll()
      return []
    }

    for (const { group, anomaly } of repeats) {
      if (anomaly === undefined) this.settle(group[0], undefined)
      else if (!this.announced.has(this.identityOf(anomaly))) {
        this.announced.add(this.identityOf(anomaly))
        if (wouldFail(spec, anomaly)) this.announce(anomaly)
      }
    }
    return repeats.filter(({ anomaly }) => anomaly !== undefined)
  }

  /** Runs each trial once more, as a run that fails with its finding and can be replayed. */
  private *report(repeats: readonly Repeat[]): Planning<void> {
    const { preparation, profile } = this.knowledge
    const { masks, adviser, unread } = this.verdicts
    const experiments: Experiment[] = []
    const evidence: Evidence[] = []
    for (const { group, references, anomaly } of repeats) {
      const confirms = {
        finding: this.idOf(group[0]),
        seed: this.worlds.executor.seed,
        references: references.map(({ trial }) => trial),
        excuses: masks.excuses,
        unread,
        ordinal: this.worlds.ordinalOf(this.idOf(group[0]), [
          anomaly!.warning === undefined,
          majorTablesOf(anomaly!.differences),
          isFalseRefusal(anomaly!),
          isCrashWithoutFault(anomaly!.symptom, anomaly!.result.trial),
        ]),
      }
      experiments.push({ ...preparation, trials: [anomaly!.result.trial], confirms })
      const advice = group.map((one) => adviser.adviceFor(one))
      const facts = groupFactsOf(
        profile.spec,
        [...group, anomaly!],
        group.length,
        advice,
        DAMAGES.find((damage) => group.some((one) => adviser.damageOf(one) === damage)),
      )
      evidence.push({
        references: references.map((result) => ({ ...result, steps: [] })),
        origins: masks.origins,
        facts,
        causeTrials: group.map(({ result: { trial, changes } }) => ({ trial, tables: Object.keys(changes.tables) })),
        states: this.worlds.serialStates.ofGrowing(anomaly!.result.changes.tables),
      })
    }
    const runs = yield* this.worlds.run(experiments, evidence)
    for (const [index, { group }] of repeats.entries()) {
      if (runs[index]!.isConfirmed === true) for (const anomaly of group) this.settle(anomaly, this.idOf(group[0]))
      else this.settle(group[0], undefined)
    }
  }

  /**
   * A value that is made from the current second is equal for some pairs of calls, and two rows may then become one. On a real
   * clock, chance decides that for a race as for a serial run, so the race is compared with both possibilities.
   */
  private clockReferencesOf(anomaly: Anomaly): readonly Trial[] {
    const { trial } = anomaly.result
    if (this.worlds.executor.hasRealClock !== true || trial.kind !== 'race' || checkOf(anomaly) !== 'race') return []
    if (!this.mayUseWholeSeconds(anomaly)) return []
    return pairsBySecond(this.knowledge.profile, trial.operations[0]!, trial.operations[1]!)
  }

  /** A finer time differs between any two calls, and so does an id. Any other generated value may be a hash of the second. */
  private mayUseWholeSeconds({ result: { changes, calls } }: Anomaly): boolean {
    const { comparer, spec } = this.verdicts.serial
    const rows = Object.keys(changes.tables).flatMap((table) => comparer.maskedRows(changes, table))
    const responses = calls.map(({ operation, body }) =>
      comparer.maskedResponse(spec.operations[operation]!.name, body, changes),
    )
    return [...rows, ...responses].some(({ instants, names }) => {
      const hasWholeSecond = instants.some(({ ms }) => ms % SECOND_MS === 0)
      return hasWholeSecond || names.some(({ name, isUnique }) => !isUnique && !RANDOM_UUID.test(name))
    })
  }

  /** Returns true if there were new ones, with which all trials have been judged again. */
  private *addClockReferences(groups: readonly Group[]): Planning<boolean> {
    const trials = groups.flatMap(([first]) => this.clockReferencesOf(first))
    const references = yield* this.worlds.separately(trials, this.knowledge.preparation)
    const added = unique(references).filter((result) => !this.results.includes(result))
    if (added.length === 0) return false
    this.results.push(...added)
    this.verdicts = this.judgeAll()
    return true
  }

  private referencesOf(anomaly: Anomaly): readonly Trial[] {
    const { profile } = this.knowledge
    const { trial } = anomaly.result
    const [a, b = a] = trial.operations
    if (a === undefined) return [serialTrial()]
    if (anomaly.symptom.kind === 'start-up') return [serialTrial(), { ...serialTrial(a), startsInTurn: true }]
    const labels = unique(trial.operations)
    // A retry after a fault comes late and may behave differently, so also compare with a late second call.
    const isRetried = checkOf(anomaly) === 'stuck' && trial.operations.length === 1
    return distinct([
      serialTrial(),
      ...labels.map((label) => serialTrial(label)),
      ...(profile.observations.hasPendingWork ? labels.map((label) => lateSingle(profile, label)) : []),
      ...aroundJob(profile, trial),
      ...serialPairs(profile, a, b!, 'full'),
      ...this.clockReferencesOf(anomaly),
      ...(isRetried ? [{ ...serialTrial(a, a), gapMs: profile.spec.settleMs }] : []),
    ])
  }
}

/** One group of each cause takes over the trials of the others: a race with itself if there is one, as that is the simplest. */
function mergedByCause(repeats: readonly Repeat[]): readonly Repeat[] {
  const isWithItself = ({ anomaly }: Repeat): boolean => {
    const [a, b] = anomaly!.result.trial.operations
    return a === b && anomaly!.differences.length > 0 && !differsOnlyInTimes(anomaly!)
  }
  return Array.from(Map.groupBy(repeats, (repeat) => repeat.causeKey ?? repeat).values(), (alike) => {
    const errors = alike.filter(({ anomaly }) => anomaly!.warning === undefined)
    const head = errors.find(isWithItself) ?? errors[0] ?? alike[0]!
    return { ...head, group: [...head.group, ...alike.flatMap((other) => (other === head ? [] : other.group))] }
  })
}

/** Judges the trial of an experiment with `confirms`. The finding is the expected one if it shows, or else any other. */
export function judgeConfirmation(
  spec: Spec,
  { finding: expectedId, excuses, unread }: Confirmation,
  { references, origins, facts, states = {} }: Evidence,
  result: TrialResult,
): Required<Pick<ExperimentResult, 'finding' | 'isConfirmed'>> {
  const serial = new SerialRuns(spec, { origins, excuses }, references)
  const { anomalies } = new SeverityRules(serial, { origins, excuses }, unread).grade(judge(result, serial))
  const open = anomalies.filter((anomaly) => acceptingEntry(spec, anomaly) === undefined)
  const hasExpectedSeverity = ({ warning }: Anomaly): boolean =>
    facts?.warningReasons === undefined || (facts.warningReasons.length === 0) === (warning === undefined)
  const expected = open.find((anomaly) => idOf(spec, anomaly) === expectedId && hasExpectedSeverity(anomaly))
  const anomaly = expected ?? open[0]
  const finding = anomaly && findingOf(spec, anomaly, expected && facts, serial)
  const cause = withTestedIndex(finding?.cause, (table) => states[table] ?? [])
  return { finding: finding && { ...finding, cause }, isConfirmed: expected !== undefined }
}
