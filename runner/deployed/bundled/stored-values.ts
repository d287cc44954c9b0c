/** The history of a store whose reads include every acknowledged write, and the check of it. */
import type { History, Operation } from '../../../checks/history.ts'
import { type Breach, type HistoryProperty, inHistory } from '../../../checks/property.ts'

export type StoreRequest = {
  readonly action: 'get' | 'set' | 'delete'
  readonly key: string
  /** No two writes have the same. */
  readonly value?: string
  /** The host that gets the request, or how else it is made. */
  readonly via: string
}

/** The output of a read: the key's concurrent values, and none if it has no value. */
export type Values = readonly string[]

type StoreOperation = Operation<StoreRequest, Values>

export const readsAreCurrent: HistoryProperty = inHistory('a read has only current values', (history) => {
  const all = history as History<StoreRequest, Values>
  for (const read of all.filter(({ input, outcome }) => input.action === 'get' && outcome === 'ok')) {
    const writes = all.filter(({ input }) => input.action !== 'get' && input.key === read.input.key)
    const breach = read.output!.length === 0 ? judgeAbsence(read, writes) : judgeValues(read, writes)
    if (breach !== undefined) return breach
  }
  return undefined
})

function isAcknowledgedBefore(one: StoreOperation, other: StoreOperation): boolean {
  return one.outcome === 'ok' && one.returnedAtMs < other.invokedAtMs
}

function findReplacement(
  write: StoreOperation,
  read: StoreOperation,
  writes: readonly StoreOperation[],
): StoreOperation | undefined {
  return writes.find((later) => isAcknowledgedBefore(write, later) && isAcknowledgedBefore(later, read))
}

function judgeValues(read: StoreOperation, writes: readonly StoreOperation[]): Breach | undefined {
  for (const value of read.output!) {
    const write = writes.find(({ input, invokedAtMs }) => input.value === value && invokedAtMs <= read.returnedAtMs)
    if (write === undefined) return { summary: 'T1 read a value that nobody had written', operations: [read.id] }
    if (write.outcome === 'fail')
      return { summary: 'T2 read the value of T1, which had failed without effect', operations: [write.id, read.id] }
    const later = findReplacement(write, read, writes)
    if (later !== undefined)
      return { summary: 'T3 read the value of T1, which T2 had replaced', operations: [write.id, later.id, read.id] }
  }
  return undefined
}

function judgeAbsence(read: StoreOperation, writes: readonly StoreOperation[]): Breach | undefined {
  const stored = writes.findLast((write) => write.input.action === 'set' && isAcknowledgedBefore(write, read))
  const sets = writes.filter(({ input }) => input.action === 'set')
  const mayExplain = (write: StoreOperation): boolean =>
    write.input.action === 'delete' &&
    write.outcome !== 'fail' &&
    write.invokedAtMs <= read.returnedAtMs &&
    findReplacement(write, read, sets) === undefined
  if (stored === undefined || writes.some(mayExplain)) return undefined
  return { summary: 'T2 found nothing, although T1 had been acknowledged', operations: [stored.id, read.id] }
}
