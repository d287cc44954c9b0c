import { type Fault, NOTED } from './faults.ts'
import type { NodeId } from '../machine/machine.ts'
import { UsageError } from '../validation/usage-error.ts'

/** All node ids that a fault mentions. */
export function namedIn(fault: Fault): readonly NodeId[] {
  if ('node' in fault) return [fault.node]
  if ('message' in fault) return [fault.message.from, fault.message.to]
  if (fault.kind === 'partition') return ([] as NodeId[]).concat(...fault.groups)
  return fault.kind === 'spawn' ? [] : [...(fault.from ?? []), ...(fault.to ?? [])]
}

/** An error for an unknown node that lists the available ones. `why` is an optional prefix for context. */
export function noSuchNode(id: NodeId, nodes: readonly { readonly id: NodeId }[], why?: string): UsageError {
  const there = nodes.length === 0 ? 'there is none' : `available nodes: ${nodes.map((node) => node.id).join(', ')}`
  return new UsageError('unknown-node', `${why === undefined ? '' : `${why}: `}there is no node "${id}"; ${there}`)
}

/** Throws if a fault names an unknown node. Such a fault would have no effect, so a pass would be misleading. */
export function rejectUnknownNodes(
  fault: Fault,
  nodes: readonly { readonly id: NodeId }[],
  isKnown: (id: NodeId) => boolean,
): void {
  for (const id of [...namedIn(fault), ...(fault.when?.spares ?? [])]) {
    const isAwaited = id === NOTED && (fault.when ?? fault.aim) !== undefined
    if (!isAwaited && !isKnown(id)) throw noSuchNode(id, nodes, `the fault ${fault.kind}`)
  }
}
