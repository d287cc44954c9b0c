import type { Operation } from '../../../checks/history.ts'
import type { ClusterView } from '../../../checks/property.ts'

/** Operations run one after the other, in the order of their ids. */
export function operation(id: number, input: object, end: Partial<Operation> = {}): Operation {
  return { id, process: 'c1', input, invokedAtMs: id * 10, returnedAtMs: id * 10 + 5, outcome: 'ok', ...end }
}

/** A healed network with one running server, and one that has exited. */
export function viewWithStoppedServer(exitReason: string): ClusterView {
  const nodes = [
    { id: 'n1', role: 'server', up: true },
    { id: 'n2', role: 'server', up: false, exitReason },
  ]
  return { nowMs: 0, nodes, node: () => undefined, truth: { isLinkOpen: () => true } } as unknown as ClusterView
}
