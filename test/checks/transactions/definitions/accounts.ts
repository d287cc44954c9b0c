import type { Transaction, TransactionHistory, Workload } from '../../../../checks/transactions/history/transaction.ts'

type Operation = TransactionHistory[number]

/** A read of `key` at index `place` of a transaction. `from` is the writer, or -1 for the initial value. */
export interface Read {
  readonly place: number
  readonly key: unknown
  readonly from: number
}

export interface Member {
  readonly operation: Operation
  readonly reads: readonly Read[]
  /** The index of the transaction's last write to each key. */
  readonly writes: ReadonlyMap<unknown, number>
}

/**
 * A possible execution of a history: its committed transactions in version order. Transactions are identified by their
 * index in this array.
 */
export type Account = readonly Member[]

/** Enumerates the executions in which every read returns a committed version. */
export function* accountsOf(history: TransactionHistory, workload: Workload): Generator<Account> {
  const certain = history.filter(({ outcome }) => outcome === 'ok')
  for (const perhaps of subsetsOf(history.filter(({ outcome }) => outcome === 'info'))) {
    for (const order of ordersOf([...certain, ...perhaps])) {
      const account = accountIn(order, workload)
      if (account !== undefined) yield account
    }
  }
}

export function* subsetsOf<Item>(items: readonly Item[]): Generator<readonly Item[]> {
  const [first, ...rest] = items
  if (first === undefined) yield []
  else {
    for (const subset of subsetsOf(rest)) {
      yield subset
      yield [first, ...subset]
    }
  }
}

function* ordersOf<Item>(items: readonly Item[]): Generator<readonly Item[]> {
  if (items.length === 0) yield []
  for (const first of items) for (const rest of ordersOf(items.filter((item) => item !== first))) yield [first, ...rest]
}

/** The value of a key, initially or after one writer. */
interface Version {
  readonly writer: number
  readonly value: unknown
}

function accountIn(order: readonly Operation[], workload: Workload): Account | undefined {
  const versions = new Map<unknown, Version[]>()
  const first: Version = { writer: -1, value: workload === 'list-append' ? [] : null }
  order.forEach(({ input }, writer) => {
    for (const [key, value] of writtenBy(input, input.length, workload)) {
      const before = versions.get(key) ?? [first]
      const whole =
        workload === 'list-append' ? [...(before.at(-1)!.value as unknown[]), ...(value as unknown[])] : value
      versions.set(key, [...before, { writer, value: whole }])
    }
  })
  const account: Member[] = []
  for (const [reader, operation] of order.entries()) {
    const reads: Read[] = []
    for (const [place, [action, key, found]] of (operation.output ?? []).entries()) {
      if (action !== 'r') continue
      const own = writtenBy(operation.input, place, workload).get(key)
      if (workload === 'rw-register' && own !== undefined) {
        if (!same(own, found)) return undefined
        continue
      }
      const list = workload === 'list-append' ? ((found as unknown[] | null) ?? []) : []
      const ownLength = (own as unknown[] | undefined)?.length ?? 0
      if (!same(list.slice(list.length - ownLength), own ?? [])) return undefined
      const others = workload === 'list-append' ? list.slice(0, list.length - ownLength) : found
      const all = versions.get(key) ?? [first]
      // A transaction cannot read its own later writes, or versions built on them.
      const until = all.findIndex(({ writer }) => writer === reader)
      const readable = all.filter(({ writer }, at) =>
        workload === 'list-append' ? until < 0 || at < until : writer !== reader,
      )
      const version = readable.find(({ value }) => same(value, others))
      if (version === undefined) return undefined
      reads.push({ place, key, from: version.writer })
    }
    account.push({ operation, reads, writes: placesOf(operation.input) })
  }
  return account
}

/** The value or list that the first `length` micro-operations wrote to each key. */
function writtenBy(input: Transaction, length: number, workload: Workload): ReadonlyMap<unknown, unknown> {
  const written = new Map<unknown, unknown>()
  for (const [action, key, value] of input.slice(0, length)) {
    if (action === 'r') continue
    written.set(key, workload === 'list-append' ? [...((written.get(key) as unknown[]) ?? []), value] : value)
  }
  return written
}

function placesOf(input: Transaction): ReadonlyMap<unknown, number> {
  return new Map(input.flatMap(([action, key], place) => (action === 'r' ? [] : [[key, place] as const])))
}

function same(left: unknown, right: unknown): boolean {
  return JSON.stringify(left ?? null) === JSON.stringify(right ?? null)
}
