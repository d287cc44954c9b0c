import type { History, Operation } from '../../../checks/history.ts'
import { clientsServedIn } from '../../clients-served.ts'
import {
  afterwards,
  type Breach,
  type ClusterView,
  type EventuallyProperty,
  type HistoryProperty,
  inHistory,
} from '../../../checks/property.ts'
import type { ChordCommand } from '../messages/messages.ts'
import { nodeState } from './node-state.ts'

/** Properties of the client history. */

type HistoryOperation = Operation<ChordCommand, { readonly value: string; readonly version: number } | null>

export interface Write {
  readonly id: number
  readonly version: number
  readonly returnedAtMs: number
}

/** Returns the latest write to each key that was acknowledged before `beforeMs`. */
export function acknowledgedWrites(history: History, beforeMs = Infinity): ReadonlyMap<string, Write> {
  const last = new Map<string, Write>()
  for (const { id, input, outcome, returnedAtMs } of history as readonly HistoryOperation[]) {
    if (input.action !== 'put' || outcome !== 'ok' || returnedAtMs >= beforeMs) continue
    if ((last.get(input.key)?.version ?? 0) < id + 1) last.set(input.key, { id, version: id + 1, returnedAtMs })
  }
  return last
}

/** Every value read was written to that key with that version. */
export const readsWhatWasWritten: HistoryProperty = inHistory('reads find what was written', (history) => {
  const writes = new Map<number, HistoryOperation>()
  for (const operation of history as readonly HistoryOperation[]) {
    if (operation.input.action === 'put') writes.set(operation.id + 1, operation)
  }
  for (const { id, input, outcome, output } of history as readonly HistoryOperation[]) {
    if (input.action !== 'get' || outcome !== 'ok' || output === null || output === undefined) continue
    const write = writes.get(output.version)
    const put = write?.input.action === 'put' ? write.input : undefined
    if (put?.key === input.key && put.value === output.value) continue
    return { summary: `a read of ${input.key} found ${output.value}, which nobody wrote there`, operations: [id] }
  }
  return undefined
})

/** After `settledAtMs`, a read returns the last write acknowledged before it began, or a later one. */
export function readsFindTheLastWrite(settledAtMs: number): HistoryProperty {
  return afterwards('reads in the calm find the last write', (history) => {
    for (const read of history as readonly HistoryOperation[]) {
      const { input, outcome, output, invokedAtMs } = read
      if (input.action !== 'get' || outcome !== 'ok' || invokedAtMs < settledAtMs) continue
      const write = acknowledgedWrites(history, invokedAtMs).get(input.key)
      const found = output?.version ?? 0
      if (write !== undefined && found < write.version) return missed(read, write, found)
    }
    return undefined
  })
}

function missed({ id, input }: HistoryOperation, write: Write, found: number): Breach {
  const { key } = input as { readonly key: string }
  return {
    summary: `a read of ${key} found ${found === 0 ? 'nothing' : `version ${found}`} after version ${write.version} was acknowledged`,
    operations: [write.id, id],
    because: [`T1 was acknowledged at ${write.returnedAtMs}, before T2 was asked`],
  }
}

/** The time allowed for an operation after the faults end. */
const GRACE_MS = 1_000

/** Reads and writes succeed once the ring has settled. */
export function clientsServed(settledAtMs: number, knownNodes: number): EventuallyProperty {
  return clientsServedIn({
    calmAtMs: settledAtMs,
    settlesWithinMs: 0,
    answersWithinMs: GRACE_MS,
    isAsked: (input) => ['get', 'put'].includes((input as ChordCommand).action),
    isPossible: (_input, view) => !haveKnownNodesLeft(view, knownNodes),
    word: 'operations',
  })
}

/** Clients know only the first nodes. If the workload has told those to leave, no client can reach the ring. */
function haveKnownNodesLeft({ nodes }: ClusterView, knownNodes: number): boolean {
  const running = nodes.slice(0, knownNodes).flatMap((node) => nodeState(node) ?? [])
  return running.length > 0 && running.every(({ phase }) => phase === 'outside')
}
