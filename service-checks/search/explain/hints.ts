/** Finds the options with which correct code would pass. Each is checked by judging the trial again with it. */
import type { Damage } from '../../results/finding-cause.ts'
import type { Difference, Hint } from '../../results/operation-results.ts'
import { distinct, unique } from '../data/lists.ts'
import type { Masks } from '../data/masks.ts'
import { pathOf, responsePath, serviceOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { isTree } from '../data/values.ts'
import { type Anomaly, checkOf } from '../judge/anomaly.ts'
import { judge } from '../judge/judge.ts'
import { type JudgeSpec, SerialRuns } from '../judge/serial-runs.ts'
import type { Profile } from '../learn/profile.ts'
import { damageOf } from './damage.ts'
import { type SideEffect, SideEffects } from './side-effects.ts'

/** The options that together make one anomaly disappear. */
export interface Advice {
  readonly hints: readonly Hint[]
  readonly isPossiblyHarmless: boolean
}

const NO_ADVICE: Advice = { hints: [], isPossiblyHarmless: false }

export class Adviser {
  private readonly profile: Profile
  private readonly serial: SerialRuns
  private readonly masks: Masks
  private readonly sideEffects: SideEffects
  private readonly withHints = new Map<string, SerialRuns>()
  private readonly advice = new Map<Anomaly, Advice>()

  constructor(profile: Profile, serial: SerialRuns, masks: Masks, anomalies: readonly Anomaly[]) {
    this.profile = profile
    this.serial = serial
    this.masks = masks
    this.sideEffects = new SideEffects(profile, serial, anomalies)
  }

  adviceFor(anomaly: Anomaly): Advice {
    const cached = this.advice.get(anomaly)
    if (cached !== undefined) return cached
    const candidates = [
      this.forDifferences(anomaly, anomaly.differences),
      this.forDifferences(anomaly, anomaly.remains ?? []),
      this.forCompensation(anomaly),
      this.forTotal(anomaly),
    ]
    const advice = candidates.find(({ hints }) => hints.length > 0 && this.passesWith(anomaly, hints)) ?? NO_ADVICE
    this.advice.set(anomaly, advice)
    return advice
  }

  damageOf(anomaly: Anomaly): Damage {
    const { isPossiblyHarmless } = this.adviceFor(anomaly)
    const isMinor = isPossiblyHarmless || anomaly.warning !== undefined
    return damageOf(anomaly, (difference) => isMinor || this.sideEffects.isNotice(difference))
  }

  private passesWith(anomaly: Anomaly, hints: readonly Hint[]): boolean {
    const key = JSON.stringify(hints)
    const serial =
      this.withHints.get(key) ?? new SerialRuns(applied(this.serial.spec, hints), this.masks, this.serial.all)
    this.withHints.set(key, serial)
    const isSeparate = (one: Anomaly): boolean =>
      checkOf(one) !== checkOf(anomaly) && ['crash', 'stuck'].includes(checkOf(one))
    return judge(anomaly.result, serial).anomalies.every(isSeparate)
  }

  private forDifferences({ result, symptom }: Anomaly, differences: readonly Difference[]): Advice {
    if (symptom.kind === 'refused but done') return NO_ADVICE
    const found = differences.map((difference): { hint: Hint | undefined; side: SideEffect | undefined } => {
      const side = this.sideEffects.of(difference, result.trial.operations)
      // After a fault a duplicate is a redelivery. In a race of two calls it is a missing lock.
      const isRedelivery =
        difference.isDuplicate === true && (symptom.kind === 'repeated' || this.hasBackgroundWork(result))
      if (isRedelivery) return { hint: { option: 'atLeastOnce', path: difference.table }, side }
      return { hint: side && { option: 'ignore', path: side.path, evidence: side.evidence }, side }
    })
    return {
      hints: distinct(found.flatMap(({ hint }) => hint ?? [])),
      isPossiblyHarmless: found.every(({ side }) => side?.looksHarmless === true),
    }
  }

  /** Whether background work finishes one of the operations, as with an outbox. Two workers may deliver it twice. */
  private hasBackgroundWork({ trial }: TrialResult): boolean {
    return trial.operations.some((label) => this.profile.backgroundMs(label) > 0)
  }

  /** If a service has worked on a failed operation afterwards, it may have marked it as failed and undone its calls. */
  private forCompensation({ symptom, result, differences, remains = [] }: Anomaly): Advice {
    const hasReacted =
      result.hasLateWrites || differences.some(({ column, serial }) => column === undefined && serial === undefined)
    if (symptom.kind !== 'half done' || !hasReacted) return NO_ADVICE
    const states = differences.flatMap((difference): Hint[] => {
      const value: unknown = difference.column === undefined ? undefined : JSON.parse(difference.now ?? 'null')
      const isNewState = typeof value === 'string' && difference.now !== difference.before && !value.includes('<')
      return isNewState ? [{ option: 'failureStates', path: pathOf(difference), value }] : []
    })
    const usualTables = new Set(this.serial.effectOf(result.trial.operations[0]!).map(({ table }) => table))
    const newRows = remains.filter(({ column, now }) => column === undefined && now !== undefined)
    const marked = new Set(differences.filter(({ column }) => column !== undefined).map(({ table }) => table))
    const tables = unique(newRows.map(({ table }) => table)).filter((table) => !marked.has(table))
    const undoing = tables.filter((table) => !usualTables.has(table))
    const arrived = tables.filter((table) => usualTables.has(table))
    const attempted = [...usualTables].filter((table) => serviceOf(table) === result.hit?.service)
    const done = arrived.length > 0 ? arrived : attempted
    const isPair = done.length === 1 && undoing.length === 1
    const compensations: Hint[] = isPair ? [{ option: 'compensations', path: done[0]!, undoneBy: undoing[0]! }] : []
    return { hints: [...states.slice(0, 1), ...compensations], isPossiblyHarmless: false }
  }

  /** A page and its total often come from two statements, so the total may count a row that the page lacks. */
  private forTotal({ symptom, result }: Anomaly): Advice {
    if (symptom.kind !== 'wrong response') return NO_ADVICE
    const call = result.calls.find(
      ({ operation }) => this.serial.spec.operations[operation]!.name === symptom.operation,
    )
    if (!isTree(call?.body) || !Object.values(call.body).some(Array.isArray)) return NO_ADVICE
    const pageSize = Math.max(...Object.values(call.body).map((value) => (Array.isArray(value) ? value.length : 0)))
    const hints = countsIn(call.body, responsePath(symptom.operation), pageSize).map((path): Hint => ({
      option: 'ignore',
      path,
      evidence: 'total',
    }))
    const needed = hints.filter(
      (hint) =>
        !this.passesWith(
          { symptom, result, differences: [] },
          hints.filter((one) => one !== hint),
        ),
    )
    return { hints: needed, isPossiblyHarmless: false }
  }
}

/** The paths of the whole numbers outside lists that could count the rows of which the page shows some. */
function countsIn(value: unknown, path: string, pageSize: number): string[] {
  if (typeof value === 'number') return Number.isInteger(value) && value >= pageSize - 1 ? [path] : []
  if (!isTree(value) || Array.isArray(value)) return []
  return Object.entries(value).flatMap(([key, item]) => countsIn(item, `${path}.${key}`, pageSize))
}

function applied(spec: JudgeSpec, hints: readonly Hint[]): JudgeSpec {
  const lists = { ignore: [...spec.ignore], atLeastOnce: [...spec.atLeastOnce] }
  const [failureStates, compensations] = [{ ...spec.failureStates }, { ...spec.compensations }]
  for (const hint of hints) {
    if (hint.option === 'ignore' || hint.option === 'atLeastOnce') lists[hint.option].push(hint.path)
    if (hint.option === 'failureStates') failureStates[hint.path] = [failureStates[hint.path] ?? [], hint.value].flat()
    if (hint.option === 'compensations') compensations[hint.path] = hint.undoneBy
  }
  return { ...spec, ...lists, failureStates, compensations }
}
