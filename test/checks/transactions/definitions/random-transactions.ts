import type { Dice } from '../../support/dice.ts'
import type { Outcome } from '../../../../checks/history.ts'
import type {
  MicroOperation,
  TransactionHistory,
  Workload,
} from '../../../../checks/transactions/history/transaction.ts'

const KEYS = ['x', 'y', 'z']

interface Draft {
  readonly steps: readonly { readonly key: string; readonly value: number | undefined }[]
  readonly outcome: Outcome
}

/**
 * A small history with no fixed isolation level. Transactions usually read a prefix of one commit order, and
 * occasionally something else.
 */
export function randomTransactions(dice: Dice, workload: Workload): TransactionHistory {
  const [count, keys, oddity] = [2 + dice(3), 1 + dice(3), 1 + dice(12)]
  let written = 0
  const drafts = Array.from({ length: count }, (): Draft => {
    const steps = Array.from({ length: 1 + dice(3) }, () => ({
      key: KEYS[dice(keys)]!,
      value: dice(2) === 0 ? ++written : undefined,
    }))
    return { steps, outcome: dice(10) === 0 ? 'info' : dice(12) === 0 ? 'fail' : 'ok' }
  })
  const order = shuffled([...drafts.keys()], dice)
  const ends = endsOf(count, dice)
  return drafts.map((draft, id) => {
    const output = outputOf(draft, id, drafts, order, workload, oddity, dice)
    const input = output.map((micro): MicroOperation => (micro[0] === 'r' ? ['r', micro[1], null] : micro))
    const base = { id, input, ...ends[id]!, outcome: draft.outcome }
    return draft.outcome === 'ok' ? { ...base, output } : base
  })
}

function shuffled<Item>(items: Item[], dice: Dice): readonly Item[] {
  for (let at = items.length - 1; at > 0; at--) {
    const other = dice(at + 1)
    ;[items[at], items[other]] = [items[other]!, items[at]!]
  }
  return items
}

/** Assigns transactions to up to three sequential processes, with invocation and return times. */
function endsOf(count: number, dice: Dice) {
  const processes = 1 + dice(3)
  const freeAtMs = new Array<number>(processes).fill(0)
  return Array.from({ length: count }, () => {
    const process = dice(processes)
    const invokedAtMs = freeAtMs[process]! + 1 + dice(8)
    const returnedAtMs = invokedAtMs + 1 + dice(12)
    freeAtMs[process] = returnedAtMs
    return { process: `c${process}`, invokedAtMs, returnedAtMs }
  })
}

function outputOf(
  { steps }: Draft,
  id: number,
  drafts: readonly Draft[],
  order: readonly number[],
  workload: Workload,
  oddity: number,
  dice: Dice,
): readonly MicroOperation[] {
  const own = new Map<string, number[]>()
  const views = new Map<string, readonly number[]>()
  const snapshot = dice(order.indexOf(id) + 1)
  return steps.map(({ key, value }): MicroOperation => {
    if (value !== undefined) {
      own.set(key, [...(own.get(key) ?? []), value])
      return [workload === 'list-append' ? 'append' : 'w', key, value]
    }
    const isOdd = dice(oddity) === 0
    const length = isOdd ? dice(order.length + 1) : snapshot
    const isDirty = dice(60) === 0
    const others = order
      .slice(0, length)
      .filter((other) => other !== id && (isDirty || drafts[other]!.outcome !== 'fail'))
    const found = others.flatMap((other) => valuesOf(drafts[other]!, key))
    const view = isOdd ? found : (views.get(key) ?? found)
    views.set(key, view)
    if (dice(80) === 0)
      return ['r', key, workload === 'list-append' ? [...view].reverse() : (found[dice(found.length || 1)] ?? 99)]
    if (workload === 'list-append') {
      const list = [...view, ...(dice(50) === 0 ? [] : (own.get(key) ?? []))]
      return ['r', key, list.length === 0 ? null : list]
    }
    return ['r', key, own.get(key)?.at(-1) ?? view.at(-1) ?? null]
  })
}

function valuesOf({ steps }: Draft, key: string): readonly number[] {
  return steps.flatMap((step) => (step.key === key && step.value !== undefined ? [step.value] : []))
}
