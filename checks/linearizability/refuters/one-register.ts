import { callsOf } from '../calls/calls-of.ts'
import type { Entry } from '../calls/entry.ts'
import { Operations } from '../calls/operations.ts'
import { violationOf } from '../evidence/evidence.ts'
import type { Model, RegisterView } from '../../model.ts'
import { samePlain } from '../../plain.ts'
import { withoutNeedless } from '../search/core.ts'
import type { Specialist } from '../specialist.ts'
import { initialValueOf } from '../specialists/groups/versions.ts'
import { uniqueWriteRegister } from '../specialists/registers/register.ts'
import { overwrittenValue } from './overwritten.ts'
import { impossibleValue } from './reachable.ts'

const EVIDENCE_STEPS = 50_000

/**
 * Refutes a history of registers that are accessed in groups if the accesses to one of them cannot be linearized. Any
 * valid order of the whole would also be valid for that register.
 */
export const impossibleRegister: Specialist = <Input, Output>(
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
) => {
  let steps = 0
  for (const [name, part] of entriesByRegister(entries, model)) {
    const single = singleRegister(model, name)
    const verdict = impossibleValue(part, single) ?? uniqueWriteRegister(part, single) ?? overwrittenValue(part, single)
    steps += part.length
    if (verdict?.verdict !== 'violated') continue
    const evidence = () => {
      const calls = callsOf(single)
      const core = withoutNeedless(new Operations(verdict.core(), calls), { stepsLeft: EVIDENCE_STEPS })
      return violationOf(core, part, calls, undefined)
    }
    return { ...verdict, steps, evidence }
  }
  return undefined
}

/** Empty unless every operation has a view. */
function entriesByRegister<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  { registers }: Model<any, Input, Output>,
): ReadonlyMap<string, readonly Entry<Input, Output>[]> {
  const parts = new Map<string, Entry<Input, Output>[]>()
  for (const entry of entries) {
    const view = registers?.(entry.input, entry.output)
    if (view === undefined) return new Map()
    for (const [name] of [...view.found, ...view.wrote]) {
      const part = parts.get(name)
      if (part === undefined) parts.set(name, [entry])
      else if (part.at(-1) !== entry) part.push(entry)
    }
  }
  return parts
}

function singleRegister<Input, Output>(model: Model<any, Input, Output>, name: string): Model<unknown, Input, Output> {
  const register = (input: Input, output: Output | undefined): RegisterView => {
    const { found, wrote } = model.registers!(input, output)!
    return { found: found.find(([other]) => other === name)?.[1], wrote: wrote.find(([other]) => other === name)?.[1] }
  }
  return {
    name: model.name,
    init: () => initialValueOf(model.init(), name),
    step: (value, input, output) => {
      const { found = value, wrote = value } = register(input, output)
      return samePlain(found, value) ? wrote : undefined
    },
    register,
    describe: model.describe,
  }
}
