import { type ActionRecord, describeAction } from '../run/actions.ts'
import type { Finding } from './finding.ts'

/** Finds a unique value that is among the items more than once, even if its action failed. */
export function findRepeated(items: readonly unknown[], actions: readonly ActionRecord[]): Finding | undefined {
  for (const action of actions)
    for (const subject of action.uniques) {
      const count = items.filter((item) => item === subject).length
      if (count > 1) return describe(action, subject, 'repeated', `took effect ${count} times`)
    }
  return undefined
}

/** Finds a unique value that is not among the items, although its action finished. */
export function findLost(items: readonly unknown[], actions: readonly ActionRecord[]): Finding | undefined {
  for (const action of actions.filter(({ status }) => status === 'finished')) {
    const subject = action.uniques.find((value) => !items.includes(value))
    if (subject !== undefined) return describe(action, subject, 'lost', 'is lost, although the action finished')
  }
  return undefined
}

function describe(action: ActionRecord, subject: string, kind: 'lost' | 'repeated', predicate: string): Finding {
  return {
    shape: `a value of ${action.action} is ${kind}`,
    summary: `${subject}, from ${describeAction(action)} on ${action.node}, ${predicate}`,
    nodes: [action.node],
    subject,
  }
}
