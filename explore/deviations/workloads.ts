/** Builds small workloads from a seed's own operations, as shrinking does, so that each is one that its clients may run. */
import { samePlain } from '../../checks/plain.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { PlannedOperation } from '../scenario/scenario.ts'
import { planOperations } from '../scenario/topology.ts'
import type { Model } from './model.ts'
import { kindOf, Probe } from './probe.ts'

/** How many of the first operations are tried as the write, and as its read. */
const CANDIDATES = 24
/** Enough for two kinds of write from each client. */
const MAX_WRITES = 8
/** Some workloads let only one client write a key, so it needs more than one write of a kind. */
const MAX_ALIKE_WRITES = 2

/** A workload is a sequence of these. `other` is an operation of a further kind, such as a change of membership. */
export type Role = 'write' | 'read' | 'other' | 'final read'

/** A read, and the writes that it observes. */
interface Cast {
  /** Operations with the same input, or a single one if they change the data. */
  readonly reads: readonly PlannedOperation[]
  readonly writes: readonly PlannedOperation[]
}

/** The workloads of one model. */
export class Workloads {
  private readonly model: Model
  private readonly probe: Probe
  private readonly random: Random
  /** In the order of their planned times. */
  private readonly planned: readonly PlannedOperation[]
  private readonly cast: Cast | undefined

  constructor(model: Model) {
    const { scenario, plan } = model
    this.model = model
    this.probe = new Probe(model)
    this.random = independentStream(plan.seed, 'workloads')
    this.planned = [...planOperations(scenario, plan.seed, plan.settings)].sort((left, right) => left.atMs - right.atMs)
    this.cast = this.findCast()
  }

  /** The model with operations in these roles. Undefined if the seed has no operation of a further kind to give. */
  withRoles(roles: readonly Role[]): Model | undefined {
    const others = roles.includes('other') ? this.listOthers() : []
    if (roles.includes('other') && others.length === 0) return undefined
    if (this.cast === undefined) return this.withFirstOperations(roles.filter((role) => role !== 'final read').length)
    const { reads, writes } = this.cast
    const pools = { write: writes, read: reads, 'final read': reads, other: others }
    const operations: PlannedOperation[] = []
    let finalOperations = 0
    for (const role of roles) {
      const operation = this.pick(pools[role], operations)
      if (operation === undefined) continue
      operations.push(operation)
      if (role === 'final read') finalOperations++
    }
    return { ...this.model, operations, finalOperations }
  }

  withFirstOperations(count: number): Model {
    return { ...this.model, operations: this.planned.slice(0, count) }
  }

  /** Keeps each client's order, and prefers clients that have no operation yet, so that operations can overlap. */
  private pick(pool: readonly PlannedOperation[], earlier: readonly PlannedOperation[]): PlannedOperation | undefined {
    const possible = pool.filter((one) => earlier.every((before) => mayFollow(one, before)))
    const lastUseOf = ({ client }: PlannedOperation): number => earlier.map((one) => one.client).lastIndexOf(client)
    const longestIdle = Math.min(...possible.map(lastUseOf))
    const idle = possible.filter((one) => lastUseOf(one) === longestIdle)
    // Early operations leave more of their client's operations for the later roles.
    const firstOfKinds = idle.filter((one, index) => idle.findIndex((other) => isAlike(one, other)) === index)
    return firstOfKinds.length === 0 ? undefined : this.random.pick(firstOfKinds)
  }

  /** Prefers a read that a property checks, and among those one that changes nothing, because it can be repeated. */
  private findCast(): Cast | undefined {
    const { probe } = this
    const data = this.planned.filter(({ input }) => this.model.scenario.isOperatorCommand?.(input) !== true)
    const checkedKinds = new Set<string>()
    const found: { checked?: Cast; unchecked?: Cast } = {}
    for (const [read, write] of listPairs(data.slice(0, CANDIDATES), data)) {
      if (probe.isSpent) break
      if (checkedKinds.has(kindOf(read))) continue
      const observation = probe.observes(read, write)
      if (observation === 'no') continue
      const repeats = data.filter((one) => isRepeat(one, read))
      const repeat = repeats.find((one) => mayFollow(one, read) && mayFollow(one, write))
      const isPure = repeat !== undefined && probe.isPure(read, repeat, write)
      const cast = { reads: isPure ? repeats : [read], writes: [write] }
      if (observation === 'checked' && isPure) return this.withMoreWrites(cast, data)
      if (observation === 'checked') checkedKinds.add(kindOf(read))
      found[observation] ??= cast
    }
    const cast = found.checked ?? found.unchecked
    return cast && this.withMoreWrites(cast, data)
  }

  private withMoreWrites({ reads, writes: known }: Cast, data: readonly PlannedOperation[]): Cast {
    const probe = new Probe(this.model)
    const writes = [...known]
    // A write usually shares a field with its read, such as the key. The probe may not get to the others.
    const isLikely = ({ input }: PlannedOperation): boolean => sharesField(input, reads[0]!.input)
    for (const candidate of [...data.filter(isLikely), ...data.filter((one) => !isLikely(one))]) {
      if (writes.length === MAX_WRITES || probe.isSpent) break
      const read = reads.find((one) => mayFollow(one, candidate))
      const isNew =
        ![...reads, ...writes].includes(candidate) &&
        writes.filter((one) => isAlike(one, candidate)).length < MAX_ALIKE_WRITES
      if (isNew && read !== undefined && probe.observes(read, candidate) !== 'no') writes.push(candidate)
    }
    return { reads, writes }
  }

  /** The first operation with each input that is of no kind of the cast, and that succeeds. */
  private listOthers(): readonly PlannedOperation[] {
    const { reads = [], writes = [] } = this.cast ?? {}
    const castKinds = new Set([...reads, ...writes].map(kindOf))
    const probe = new Probe(this.model)
    const ofOtherKinds = this.planned.filter((one) => !castKinds.has(kindOf(one)))
    const commands = ofOtherKinds.filter(({ input }) => this.model.scenario.isOperatorCommand?.(input) ?? true)
    return commands.slice(0, CANDIDATES).filter((one) => probe.succeeds(one))
  }
}

function mayFollow(later: PlannedOperation, earlier: PlannedOperation): boolean {
  return later.client !== earlier.client || later.id > earlier.id
}

function isAlike(left: PlannedOperation, right: PlannedOperation): boolean {
  return left.client === right.client && kindOf(left) === kindOf(right)
}

/** Pairs of a read and a write, the earliest operations first. An input that recurs is more likely a read. */
function* listPairs(
  candidates: readonly PlannedOperation[],
  all: readonly PlannedOperation[],
): Generator<readonly [read: PlannedOperation, write: PlannedOperation]> {
  const countOf = ({ input }: PlannedOperation): number => all.filter((one) => samePlain(one.input, input)).length
  const distinct = candidates.filter((one, index) => !candidates.slice(0, index).some((other) => isRepeat(one, other)))
  const byCount = distinct.map((one) => ({ one, count: countOf(one) })).sort((left, right) => right.count - left.count)
  const reads = byCount.map(({ one }) => one)
  const writes = [...reads].reverse()
  for (let sum = 0; sum <= 2 * reads.length; sum++) {
    for (const [index, write] of writes.entries()) {
      const input = reads[sum - index]?.input
      const read =
        input === undefined ? undefined : all.find((one) => samePlain(one.input, input) && mayFollow(one, write))
      if (read !== undefined) yield [read, write]
    }
  }
}

function isRepeat(left: PlannedOperation, right: PlannedOperation): boolean {
  return samePlain(left.input, right.input)
}

function sharesField(left: unknown, right: unknown): boolean {
  const valuesOf = (input: unknown): readonly unknown[] => (typeof input === 'object' ? Object.values(input ?? {}) : [])
  return valuesOf(left).some((value) => valuesOf(right).includes(value))
}
