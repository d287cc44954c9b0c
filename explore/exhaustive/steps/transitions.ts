import { PairMap } from '../fingerprints/fingerprint-table.ts'
import type { HistoryPart } from '../parts/histories.ts'
import type { NodePart } from '../parts/nodes.ts'
import type { PartKeys } from '../parts/part-keys.ts'
import type { Action } from './action.ts'
import type { NodeStepper, Transition } from './node-stepper.ts'

/** Repeating every handler call would double their cost, so only the first ones and a sample of the rest are repeated. */
const FIRST_REPEATED_CALLS = 256
const REPEAT_INTERVAL = 64

interface Call {
  readonly node: NodePart
  readonly action: Action
  readonly history: HistoryPart
  readonly usedHistory: boolean
  readonly transitions: readonly Transition[]
}

/** Runs a handler once for each state of its node and each input, and once for each history if it uses that. */
export class Transitions {
  /** By the ids of the node and the input. */
  private readonly firstCalls = new PairMap<Call>()
  /** By the ids of the first call's transition and of another history. */
  private readonly furtherCalls = new PairMap<Call>()
  private readonly stepper: NodeStepper
  private readonly keys: PartKeys

  constructor(stepper: NodeStepper, keys: PartKeys) {
    this.stepper = stepper
    this.keys = keys
  }

  of(node: NodePart, action: Action, history: HistoryPart): readonly Transition[] {
    const { firstCalls, furtherCalls } = this
    const { input } = action
    const first = firstCalls.get(node.id, input) ?? firstCalls.add(node.id, input, this.call(node, action, history))
    if (!first.usedHistory || first.history === history) return first.transitions
    const { id } = first.transitions[0]!
    const call = furtherCalls.get(id, history.id) ?? furtherCalls.add(id, history.id, this.call(node, action, history))
    return call.transitions
  }

  /** Whether the handler has already run for this input, and has had no effect. */
  isKnownIdle(node: number, { input }: Action): boolean {
    const call = this.firstCalls.get(node, input)
    return call !== undefined && !call.usedHistory && call.transitions.length === 1 && call.transitions[0]!.isIdle
  }

  /** Repeats a sample of the calls, and returns the name of a node whose handler then has another result. */
  findUnrepeatableNode(): string | undefined {
    const sample = this.firstCalls.values.filter(
      (_, index) => index < FIRST_REPEATED_CALLS || index % REPEAT_INTERVAL === 0,
    )
    return sample.find((call) => !this.isRepeatable(call))?.node.cell.id
  }

  private isRepeatable({ node, action, history, transitions }: Call): boolean {
    const repeated = this.call(node, action, history).transitions
    if (repeated.length !== transitions.length) return false
    return transitions.every((first, branch) => {
      const second = repeated[branch]!
      const isSameNode = this.keys.areEqual(first.node.key, second.node.key)
      return isSameNode && first.history === second.history && sendsSame(first, second)
    })
  }

  private call(node: NodePart, action: Action, history: HistoryPart): Call {
    const executions = this.stepper.executeAll(node, action, history)
    const usedHistory = executions.some((execution) => execution.usedHistory)
    return { node, action, history, usedHistory, transitions: executions.map(({ transition }) => transition) }
  }
}

export function sendsSame(left: Transition, right: Transition): boolean {
  if (left.sent.length !== right.sent.length) return false
  return left.sent.every(({ number }, index) => number === right.sent[index]!.number)
}
