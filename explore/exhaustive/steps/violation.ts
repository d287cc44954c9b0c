import type { Violation } from '../../../checks/verdict.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { withoutNames } from '../../run/fingerprint.ts'

export function violationOf(property: string, summary: string, node: NodeId, implementationRule = false): Violation {
  return {
    property,
    ...(implementationRule ? { implementationRule } : {}),
    shape: withoutNames(summary),
    summary,
    because: [],
    operations: [],
    atMs: 0,
    nodes: [node],
  }
}

export function changedMessage(what: string, sender: NodeId, receiver: NodeId): Violation {
  const summary = `${what} from ${sender} was changed after it was sent`
  return violationOf('messages are not changed once they are sent', summary, receiver)
}
