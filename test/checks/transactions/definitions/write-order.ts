import type { TransactionHistory, Workload } from '../../../../checks/transactions/history/transaction.ts'
import { isEarlier } from './time-order.ts'

/**
 * Whether all writes fit one transaction order (Adya's PL-1). Unwritten values, duplicate elements and reads that
 * contradict a transaction's own writes always fail. A list gives the order of its elements; missing elements are
 * ordered after them, unless the list contradicts other lists.
 */
export function hasWriteOrder(
  history: TransactionHistory,
  workload: Workload,
  time: 'process' | 'realtime' | undefined,
): boolean {
  const writers = writersIn(history)
  const lists = new Map<unknown, unknown[][]>()
  for (const [reader, { output = [] }] of history.entries()) {
    for (const [place, [action, key, found]] of output.entries()) {
      if (action !== 'r') continue
      const own = output.flatMap(([other, of, value], at) => (other !== 'r' && of === key ? [{ at, value }] : []))
      const soFar = own.filter(({ at }) => at < place).map(({ value }) => value)
      if (workload === 'rw-register') {
        if (
          soFar.length > 0 ? soFar.at(-1) !== found : found !== null && !isWrittenByOther(writers, key, found, reader)
        )
          return false
        continue
      }
      const list = (found as unknown[] | null) ?? []
      const others = list.slice(0, list.length - soFar.length)
      if (JSON.stringify(list.slice(others.length)) !== JSON.stringify(soFar)) return false
      if (new Set(list).size < list.length) return false
      if (others.some((value) => !isWrittenByOther(writers, key, value, reader))) return false
      lists.set(key, [...(lists.get(key) ?? []), others])
    }
  }
  const edges: (readonly [string, string])[] = []
  const name = (key: unknown, value: unknown): string => `${String(key)} ${String(value)}`
  for (const [key, all] of lists) {
    const alive = all.map((list) => list.filter((value) => history[writers.get(name(key, value))!]!.outcome !== 'fail'))
    const present = new Set(alive.flat())
    const committed = history.flatMap(({ input, outcome }) =>
      input.flatMap(([action, of, value]) =>
        action !== 'r' && of === key && (outcome === 'ok' || isSeen(history, lists, input)) ? [value] : [],
      ),
    )
    const isAlike = all.every((one) =>
      all.every((other) => one.every((value, at) => at >= other.length || value === other[at])),
    )
    for (const list of alive) {
      list.forEach((value, at) =>
        list.slice(at + 1).forEach((later) => edges.push([name(key, value), name(key, later)])),
      )
      if (isAlike)
        for (const later of committed)
          if (!list.includes(later)) for (const value of list) edges.push([name(key, value), name(key, later)])
    }
    void present
  }
  return !isCircular(history, writers, edges, time)
}

function writersIn(history: TransactionHistory): ReadonlyMap<string, number> {
  const writers = new Map<string, number>()
  history.forEach(({ input }, writer) => {
    for (const [action, key, value] of input) if (action !== 'r') writers.set(`${String(key)} ${String(value)}`, writer)
  })
  return writers
}

function isWrittenByOther(writers: ReadonlyMap<string, number>, key: unknown, value: unknown, reader: number): boolean {
  const writer = writers.get(`${String(key)} ${String(value)}`)
  return writer !== undefined && writer !== reader
}

/** Whether the transaction is indeterminate and one of its appends was read. */
function isSeen(
  history: TransactionHistory,
  lists: ReadonlyMap<unknown, readonly (readonly unknown[])[]>,
  input: TransactionHistory[number]['input'],
): boolean {
  return (
    history.find((operation) => operation.input === input)!.outcome === 'info' &&
    input.some(([action, key, value]) => action !== 'r' && (lists.get(key) ?? []).some((list) => list.includes(value)))
  )
}

/** Whether the element order has a cycle, either within a transaction or between transactions. */
function isCircular(
  history: TransactionHistory,
  writers: ReadonlyMap<string, number>,
  edges: readonly (readonly [string, string])[],
  time: 'process' | 'realtime' | undefined,
): boolean {
  const own = history.flatMap(({ input }) => {
    const written = input
      .filter(([action]) => action !== 'r')
      .map(([, key, value]) => [String(key), `${String(key)} ${String(value)}`] as const)
    return written.flatMap(([key, value], at) =>
      written.slice(at + 1).flatMap(([of, later]) => (of === key ? [[value, later] as const] : [])),
    )
  })
  const earlier = isEarlier(
    history.map((operation) => ({ operation })),
    time,
  )
  const transactions = [...history.keys()]
  const isBefore = (first: number, second: number): boolean =>
    first !== second &&
    (earlier(first, second) ||
      edges.some(([one, other]) => writers.get(one) === first && writers.get(other) === second))
  return (
    closes([...writers.keys()], (first, second) =>
      [...edges, ...own].some(([one, other]) => one === first && other === second),
    ) || closes(transactions, isBefore)
  )
}

function closes<Node>(nodes: readonly Node[], hasEdge: (first: Node, second: Node) => boolean): boolean {
  let left = nodes
  for (;;) {
    const next = left.filter((node) => left.some((other) => hasEdge(other, node)))
    if (next.length === 0) return false
    if (next.length === left.length) return true
    left = next
  }
}
