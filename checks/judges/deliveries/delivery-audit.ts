import type { Outcome } from '../../history.ts'
import { identity } from '../identity.ts'
import { canonical, samePlain } from '../../plain.ts'

/** A record that is sent and should be delivered. */
export interface Delivery {
  readonly value: unknown
  /** The ordering key, such as a partition or a customer. */
  readonly key?: unknown
  /** Identifies the record. Records without an id are identified by key and value. */
  readonly id?: unknown
}

export interface AuditOptions {
  /** The delivery guarantee for acknowledged sends. Default: `exactly-once`. */
  readonly mode?: 'exactly-once' | 'at-least-once' | 'at-most-once' | undefined
  /** Which records must be delivered in the order they were sent. Default: those with the same key. */
  readonly order?: 'per key' | 'all' | 'none'
  /** Set this if delivered records have no key. They are then identified by id, or else by value. */
  readonly keyless?: boolean
}

/** The problems found. Inputs and outputs are identified by their index in order of recording. */
export interface AuditReport {
  readonly lost: readonly number[]
  /** `first` is the original delivery, and `again` the duplicate. */
  readonly doubled: readonly { readonly input: number; readonly first: number; readonly again: number }[]
  readonly altered: readonly { readonly input: number; readonly output: number }[]
  /** Deliveries that were never sent, or whose send failed. */
  readonly unexpected: readonly { readonly output: number; readonly failed: number | undefined }[]
  /** Pairs of inputs where `late` was sent before `early` but delivered after it. */
  readonly outOfOrder: readonly { readonly early: number; readonly late: number }[]
}

const NONE = -1

/**
 * Matches delivered records against sent ones incrementally, in any interleaving. It stores each sent record with a few
 * numbers, but only those deliveries that do not match. Identical records are matched first in, first out.
 */
export class DeliveryAudit {
  /** The sent records. */
  readonly inputs: Delivery[] = []
  /** The deliveries that do not match a sent record, by index. */
  readonly oddOutputs = new Map<number, Delivery>()
  private outputCount = 0
  private readonly options: AuditOptions
  private readonly certain: boolean[] = []
  private readonly deliveredAs: number[] = []
  /**
   * Identical inputs form a list linked by `nextAlike`, and `alike` maps a record to the head of its list. Indexed by
   * that head, `lastAlike` gives the tail and `awaited` the next undelivered input.
   */
  private readonly alike = new Map<unknown, number>()
  private readonly nextAlike: number[] = []
  private readonly lastAlike: number[] = []
  private readonly awaited: number[] = []
  /** Inputs that are identical to another input. */
  private readonly twins = new Set<number>()
  private readonly failed = new Map<unknown, number>()
  private surplus: { readonly output: number; readonly delivery: Delivery }[] = []
  private readonly altered: { readonly input: number; readonly output: number }[] = []

  constructor(options: AuditOptions = {}) {
    this.options = options
  }

  get received(): number {
    return this.outputCount
  }

  /** Whether an identical input exists, which makes it ambiguous which of them was delivered. */
  hasTwin(input: number): boolean {
    return this.twins.has(input)
  }

  outputOf(input: number): number | undefined {
    const output = this.deliveredAs[input]
    return output === NONE ? undefined : output
  }

  /** @param outcome `info` if the record may have been sent, `fail` if it was not. */
  send(delivery: Delivery, outcome: Outcome = 'ok'): void {
    const input = this.inputs.push(delivery) - 1
    this.certain.push(outcome === 'ok')
    this.deliveredAs.push(NONE)
    this.nextAlike.push(NONE)
    this.lastAlike.push(input)
    this.awaited.push(input)
    const key = this.identityOf(delivery)
    if (outcome === 'fail') {
      if (!this.failed.has(key)) this.failed.set(key, input)
      return
    }
    const first = this.alike.get(key)
    if (first === undefined) {
      this.alike.set(key, input)
      return
    }
    this.twins.add(first).add(input)
    this.nextAlike[this.lastAlike[first]!] = input
    this.lastAlike[first] = input
    if (this.awaited[first] === NONE) this.awaited[first] = input
  }

  receive(delivery: Delivery): void {
    const output = this.outputCount
    this.outputCount += 1
    if (!this.match(delivery, output)) this.surplus.push({ output, delivery })
  }

  /** @param hidden how many records may have been delivered unobserved. Up to that many may be missing. */
  report(hidden = 0): AuditReport {
    const { mode = 'exactly-once' } = this.options
    this.surplus = this.surplus.filter(({ output, delivery }) => !this.match(delivery, output))
    for (const { output, delivery } of this.surplus) this.oddOutputs.set(output, delivery)
    const unsent = this.surplus.filter(({ delivery }) => !this.alike.has(this.identityOf(delivery)))
    const missing = this.missing()
    const replaced = replacements(missing, unsent, this.inputs)
    const gone = missing.filter((input) => !replaced.has(input))
    const instead = new Set(replaced.values())
    return {
      lost: mode === 'at-most-once' || gone.length <= hidden ? [] : gone,
      doubled: mode === 'at-least-once' ? [] : this.repeated(),
      altered: [...this.altered, ...[...replaced].map(([input, output]) => ({ input, output }))],
      unexpected: unsent.flatMap(({ output, delivery }) =>
        instead.has(output) ? [] : [{ output, failed: this.failed.get(this.identityOf(delivery)) }],
      ),
      outOfOrder: this.options.order === 'none' ? [] : this.overtaken(),
    }
  }

  private identityOf({ id, key, value }: Delivery): unknown {
    if (id !== undefined) return identity(id)
    return key === undefined || this.options.keyless === true
      ? identity(value)
      : `\u0000${canonical(key)} ${canonical(value)}`
  }

  private match(delivery: Delivery, output: number): boolean {
    const first = this.alike.get(this.identityOf(delivery))
    const input = first === undefined ? NONE : this.awaited[first]!
    if (input === NONE) return false
    this.awaited[first!] = this.nextAlike[input]!
    this.deliveredAs[input] = output
    const { key, value } = this.inputs[input]!
    const isSame = samePlain(delivery.value, value) && (this.options.keyless === true || samePlain(delivery.key, key))
    if (delivery.id !== undefined && !isSame) {
      this.altered.push({ input, output })
      this.oddOutputs.set(output, delivery)
    }
    return true
  }

  /**
   * Acknowledged inputs that were not delivered. Identical records are interchangeable, so the delivery of an
   * unacknowledged one can count for an acknowledged one.
   */
  private missing(): number[] {
    const spare = new Map<number, number>()
    return this.inputs.flatMap((delivery, input) => {
      if (this.certain[input] !== true || this.deliveredAs[input] !== NONE) return []
      const first = this.alike.get(this.identityOf(delivery))!
      const left = spare.get(first) ?? this.uncertainDelivered(first)
      spare.set(first, left - 1)
      return left > 0 ? [] : [input]
    })
  }

  private uncertainDelivered(first: number): number {
    let count = 0
    for (let input = first; input !== NONE; input = this.nextAlike[input]!) {
      if (this.certain[input] !== true && this.deliveredAs[input] !== NONE) count += 1
    }
    return count
  }

  private repeated(): AuditReport['doubled'] {
    return this.surplus.flatMap(({ output, delivery }) => {
      const first = this.alike.get(this.identityOf(delivery))
      return first === undefined ? [] : [{ input: first, first: this.deliveredAs[first]!, again: output }]
    })
  }

  /** Identical records of which only some were delivered. It is unknown which, so their order cannot be checked. */
  private uncertainTwins(): ReadonlySet<number> {
    const found = new Set<number>()
    for (const twin of this.twins) {
      if (this.deliveredAs[twin] !== NONE || found.has(twin)) continue
      const first = this.alike.get(this.identityOf(this.inputs[twin]!))!
      for (let input = first; input !== NONE; input = this.nextAlike[input]!) found.add(input)
    }
    return found
  }

  private overtaken(): AuditReport['outOfOrder'] {
    const inputOf = new Int32Array(this.outputCount).fill(NONE)
    for (const [input, output] of this.deliveredAs.entries()) if (output !== NONE) inputOf[output] = input
    const latest = new Map<unknown, number>()
    const found: { early: number; late: number }[] = []
    const uncertain = this.uncertainTwins()
    for (const input of inputOf) {
      if (input === NONE || uncertain.has(input)) continue
      const { key } = this.inputs[input]!
      if (key === undefined && this.options.order !== 'all') continue
      const line = this.options.order === 'all' ? undefined : identity(key)
      const before = latest.get(line) ?? NONE
      if (before > input) found.push({ early: before, late: input })
      else latest.set(line, input)
    }
    return found
  }
}

/**
 * Detects altered records without ids. If a key has equally many missing and unexpected records, they are paired in
 * order.
 */
function replacements(
  missing: readonly number[],
  unsent: readonly { readonly output: number; readonly delivery: Delivery }[],
  inputs: readonly Delivery[],
): ReadonlyMap<number, number> {
  const replaced = new Map<number, number>()
  if (unsent.length === 0) return replaced
  const lines = new Map<unknown, { readonly missing: number[]; readonly strange: number[] }>()
  const lineOf = ({ key, id }: Delivery) => {
    if (key === undefined || id !== undefined) return undefined
    const line = lines.get(identity(key)) ?? { missing: [], strange: [] }
    lines.set(identity(key), line)
    return line
  }
  for (const input of missing) lineOf(inputs[input]!)?.missing.push(input)
  for (const { output, delivery } of unsent) lineOf(delivery)?.strange.push(output)
  for (const line of lines.values()) {
    if (line.missing.length !== line.strange.length) continue
    for (const [place, input] of line.missing.entries()) replaced.set(input, line.strange[place]!)
  }
  return replaced
}
