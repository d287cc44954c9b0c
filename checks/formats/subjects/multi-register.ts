import type { History } from '../../history.ts'
import type { MultiRegisterInput, RegisterAccess } from '../../models/multi-register.ts'
import { canonical } from '../../plain.ts'
import { excerpt, FormatError } from '../lines.ts'
import type { RecordedOperation, Recording } from '../recording.ts'
import { microOperations } from './transaction-subjects.ts'
import { hasResultsInValues, recordedResult } from './recorded-result.ts'

/**
 * Transactions on registers, such as `[[:read :x nil] [:write :y 2]]`, whatever the operation is called; or a read or
 * write of one register, with a key of its own. Registers that are never accessed together get different keys.
 */
export function multiRegisterHistory({ operations, lines }: Recording): History<MultiRegisterInput, unknown> {
  const groups = new Groups()
  const mayBeInValue = hasResultsInValues(operations)
  const accesses = operations.map((operation, index) => accessesOf(operation, operation.input.value, lines[index]!))
  for (const each of accesses) groups.join(each.map(([, register]) => register))
  return operations.map((operation, index) => {
    const { outcome } = operation
    const output = recordedResult(operation, lines[index]!, mayBeInValue)
    const requested = accesses[index]!
    const hasOutput = outcome === 'ok' && output !== undefined && output !== null
    const found = hasOutput ? accessesOf(operation, output, lines[index]!) : null
    if (found !== null && found.length !== requested.length) {
      throw new FormatError(
        lines[index]!,
        `the transaction has ${requested.length} accesses, but its result has ${found.length}`,
      )
    }
    const key = requested.length === 0 ? undefined : groups.of(requested[0]![1])
    return { ...operation, input: { action: 'txn' as const, accesses: requested, key }, output: found }
  })
}

function accessesOf({ input }: RecordedOperation, value: unknown, line: number): RegisterAccess[] {
  const { f, key } = input
  const isOne = key !== undefined && !(Array.isArray(value) && Array.isArray(value[0]))
  return microOperations(isOne ? [[f, key, value]] : value, line).map(([action, register, argument]) => {
    if (action !== 'r' && action !== 'w') {
      throw new FormatError(line, `expected a register read or write, found "${excerpt(String(action))}"`)
    }
    return [action, nameOf(register), argument ?? null]
  })
}

function nameOf(register: unknown): string {
  return typeof register === 'string' ? register.replace(/^:/, '') : canonical(register)
}

/** A union-find structure over register names. */
class Groups {
  private readonly parents = new Map<string, string>()

  of(name: string): string {
    let root = name
    while (this.parents.get(root) !== undefined) root = this.parents.get(root)!
    if (root !== name) this.parents.set(name, root)
    return root
  }

  join([first, ...others]: readonly string[]): void {
    if (first === undefined) return
    for (const other of others) {
      const [left, right] = [this.of(first), this.of(other)]
      if (left !== right) this.parents.set(right, left)
    }
  }
}
