import type { Millis } from '../../../sim/machine/machine.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { sample } from '../../faults/draft.ts'
import type { RunPlan } from '../../result.ts'
import type { PlannedOperation } from '../../scenario/scenario.ts'

/** At most this share of a node's actions waits, so that most of them still meet faults. */
const MAX_FINAL_SHARE = 1 / 3

interface Action {
  readonly role?: string
  readonly action: string
  readonly seed: number
}

/**
 * Keeps the last actions of each node back until the run has settled, with a different kind for each. They count among
 * the scenario's actions, which an invariant may rely on. Only a node with a single action gets one more.
 */
export function withFinalActions(plan: RunPlan): RunPlan {
  const random = independentStream(plan.seed, 'final actions')
  const finals = new Map<number, PlannedOperation>()
  let lastId = plan.operations.reduce((max, { id }) => Math.max(max, id), 0)
  for (const own of listActionsByClient(plan)) {
    const names = [...new Set(own.map(({ input }) => (input as unknown as Action).action))]
    const count = Math.max(1, Math.min(names.length, Math.floor(own.length * MAX_FINAL_SHARE)))
    const waiting = own.length > 1 ? own.slice(-count) : [{ ...own[0]!, id: ++lastId }]
    for (const [index, action] of sample(random, names, count).entries()) {
      const operation = waiting[index]!
      const input = { ...(operation.input as unknown as Action), action }
      finals.set(operation.id, { ...operation, input, atMs: plan.endMs, isFinal: true })
    }
  }
  const others = plan.operations.filter(({ id }) => !finals.has(id))
  return { ...plan, operations: [...others, ...finals.values()].sort((a, b) => a.id - b.id) }
}

/** Keeps the actions after this time back as well, so that the state is judged before they can repair it. */
export function withLaterActionsFinal(plan: RunPlan, afterMs: Millis): RunPlan {
  const later = new Set(listTimedActions(plan).filter(({ atMs }) => atMs > afterMs))
  const operations = plan.operations.map((one) => (later.has(one) ? { ...one, atMs: plan.endMs, isFinal: true } : one))
  return { ...plan, operations }
}

/** The actions that start at their planned times. The arrival of the newcomer has no role. */
export function listTimedActions({ operations }: RunPlan): readonly PlannedOperation[] {
  return operations.filter(({ input, isFinal }) => isFinal !== true && (input as unknown as Action).role !== undefined)
}

function listActionsByClient(plan: RunPlan): Iterable<readonly PlannedOperation[]> {
  const byClient = new Map<number, PlannedOperation[]>()
  for (const operation of listTimedActions(plan)) {
    if (!byClient.has(operation.client)) byClient.set(operation.client, [])
    byClient.get(operation.client)!.push(operation)
  }
  return byClient.values()
}
