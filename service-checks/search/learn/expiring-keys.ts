/** Learns from the serial runs what each pattern of expiring keys is used for. `judge/expiry.ts` has the rules. */
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import { unique } from '../data/lists.ts'
import type { ExpiringKeys, KeyUse } from '../data/masks.ts'
import { serviceOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { decoded } from '../data/values.ts'
import { type Comparer, type FoundDifference, numberIn } from '../judge/comparer.ts'
import { mentions, type Profile, type ProfiledStep } from './profile.ts'

/** Returns the use of each pattern of keys. `pairs` are the serial runs of two calls. */
export function classifyExpiringKeys(
  profile: Profile,
  comparer: Comparer,
  pairs: readonly TrialResult[],
): readonly ExpiringKeys[] {
  const effects = profile.singles.flatMap(({ changes }) => comparer.allDifferences(changes, profile.idle.changes))
  const tables = unique(effects.filter(({ excuse }) => excuse === 'expires').map(({ table }) => table))
  return tables.flatMap((table) => {
    const writers = profile.labels.filter((label) => table in profile.single(label).changes.tables)
    const uses = writers.map((label) => new KeyUsage(profile, comparer, pairs, label, table).classify())
    const use = uses.find((one) => one !== undefined)
    return use === undefined ? [] : { table, use, lifetimeMs: findLifetimeMs(profile, table) }
  })
}

function findLifetimeMs(profile: Profile, table: string): number {
  const steps = profile.labels.flatMap((label) => profile.stepsOf(label)).filter((step) => mentions(step, table))
  const remainingMs = profile.singles.map(({ changes }) => changes.tables[table]?.lifetimeMs ?? 0)
  return Math.max(...remainingMs, ...steps.map(({ expiresMs = 0 }) => expiresMs))
}

/** What one operation does with the keys of one table. */
class KeyUsage {
  private readonly profile: Profile
  private readonly comparer: Comparer
  private readonly label: string
  private readonly table: string
  private readonly single: TrialResult
  private readonly twice: readonly TrialResult[]
  private readonly requests: readonly ProfiledStep[]
  /** What a second call changes, in any table. */
  private readonly secondEffect: readonly FoundDifference[]

  constructor(profile: Profile, comparer: Comparer, pairs: readonly TrialResult[], label: string, table: string) {
    this.profile = profile
    this.comparer = comparer
    this.label = label
    this.table = table
    this.single = profile.single(label)
    this.twice = pairs.filter(({ trial }) => trial.operations.every((one) => one === label))
    this.requests = profile.stepsOf(label).filter(({ kind }) => kind === 'request')
    this.secondEffect = this.twice.flatMap(({ changes }) => comparer.allDifferences(changes, this.single.changes))
  }

  classify(): KeyUse | undefined {
    if (this.isCache()) return 'cache'
    const increments = this.findIncrements()
    const countsCalls = increments.some((amount) => Math.abs(amount) === 1) || this.isLogOfCalls()
    if (countsCalls && this.precedesWork()) return 'rate limit'
    if ((increments.length > 0 || this.accumulates()) && this.findRead() >= 0) return 'counter'
    return this.isCredential() ? 'credential' : undefined
  }

  private isCache(): boolean {
    // A test that declares the operation as a read has said that its writes are no effect.
    if (this.profile.spec.operations[this.label]!.isRead) return false
    // A quota changes with each call, and a lock or a one-time marker makes the second one fail.
    if (this.secondEffect.some(({ table }) => table === this.table)) return false
    if (this.twice.some(({ calls }) => calls[1]!.outcome !== 'ok')) return false
    if (this.listRandomValues(this.table).length > 0 || !this.isLookup()) return false
    const miss = this.findRead()
    const fill = this.findWrite()
    if (miss < 0 || fill < miss) return false
    return this.requests.slice(miss, fill).some((step) => step.to !== serviceOf(this.table) && !isWrite(step))
  }

  /** Whether the call asks for data: by its method, or because it returns just what it has stored. */
  private isLookup(): boolean {
    const { requests, calls, changes } = this.single
    if (requests.length > 0 && requests.every(({ method }) => method === 'GET' || method === 'HEAD')) return true
    const response = JSON.stringify(calls[0]!.body)
    return changes.tables[this.table]!.added.some(({ value }) => JSON.stringify(decoded(value)) === response)
  }

  /** The amounts by which a second call changes the numbers in a key. */
  private findIncrements(): readonly number[] {
    const lasting = this.secondEffect.filter(({ excuse }) => excuse === undefined)
    const isCopy = ({ now }: FoundDifference): boolean =>
      !this.precedesWork() && lasting.some((other) => numberIn(other.now) === numberIn(now))
    const own = this.secondEffect.filter((difference) => difference.table === this.table && !isCopy(difference))
    return own.map(({ now, serial }) => numberIn(now) - numberIn(serial)).filter(Number.isFinite)
  }

  /** Whether each call reads the key, and writes back more than it has found, with data that it stores nowhere else. */
  private accumulates(): boolean {
    if (this.findRead() > this.findWrite()) return false
    const lasting = this.secondEffect.filter(({ excuse }) => excuse === undefined)
    return this.secondEffect.some(({ table, column, now = '', serial = '' }) => {
      const hasGrown = column !== undefined && now.length > serial.length && !isTimeCell(now)
      return table === this.table && hasGrown && !lasting.some((other) => other.now === now)
    })
  }

  /**
   * Whether the key lists recent calls. A sliding window adds a generated member to a sorted set, with the time as its
   * score.
   */
  private isLogOfCalls(): boolean {
    return this.comparer.maskedRows(this.single.changes, this.table).some(({ instants, names }) => {
      const isGenerated = [...instants, ...names].some(({ column }) => column === 'value')
      return isGenerated && instants.some(({ column }) => column === 'score')
    })
  }

  private precedesWork(): boolean {
    const write = this.requests.findIndex(
      (step) => isWrite(step) && (step.writes === 'all' || mentions(step, this.table)),
    )
    const isOtherWork = (step: ProfiledStep): boolean =>
      step.readData.length + step.writtenData.length > 0 && !mentions(step, this.table)
    return write >= 0 && this.requests.slice(write + 1).some(isOtherWork)
  }

  private isCredential(): boolean {
    const { changes, calls, setsCookie } = this.single
    const { fakes, operations } = this.profile.spec
    const response = this.comparer.maskedResponse(operations[this.label]!.name, calls[0]!.body, changes)
    const handedOut = response.names.map(({ name }) => name)
    const storedElsewhere: string[] = []
    for (const table of Object.keys(changes.tables)) {
      if (fakes.includes(serviceOf(table))) handedOut.push(...this.listRandomValues(table))
      else if (table !== this.table) storedElsewhere.push(...this.listRandomValues(table))
    }
    const onlyHere = this.listRandomValues(this.table).filter((value) => !storedElsewhere.includes(value))
    return onlyHere.some((value) => setsCookie || handedOut.includes(value))
  }

  private listRandomValues(table: string): readonly string[] {
    const names = this.comparer.maskedRows(this.single.changes, table).flatMap((row) => row.names)
    return names.filter(({ isRandom }) => isRandom).map(({ name }) => name)
  }

  private findRead(): number {
    return this.requests.findIndex((step) => !isWrite(step) && mentions(step, this.table))
  }

  private findWrite(): number {
    return this.requests.findIndex((step) => isWrite(step) && mentions(step, this.table))
  }
}
