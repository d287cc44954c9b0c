import type { Model, RegistersView } from '../model.ts'
import { inWords, samePlain } from '../plain.ts'

/** `['r', key, null]` reads a register, `['w', key, value]` writes one. */
export type RegisterAccess = readonly [action: 'r' | 'w', register: string, value: unknown]

export interface MultiRegisterInput {
  readonly action: 'txn'
  /** The accesses, applied atomically in this order. */
  readonly accesses: readonly RegisterAccess[]
  /** Names a group of registers that are never accessed together with others. Groups are checked separately. */
  readonly key?: string | undefined
}

type Registers = { readonly [register: string]: unknown }

/**
 * Registers, initially null, that are read and written atomically in groups. An operation returns its accesses with the
 * values read filled in.
 */
export const multiRegister: Model<Registers, MultiRegisterInput, readonly RegisterAccess[] | null> = {
  name: 'multi-register',
  actions: ['txn'],
  init: () => ({}),
  step: (registers, { accesses }, output) => {
    // Without a prototype, so that a register may have any name.
    const after = Object.assign(Object.create(null) as { [register: string]: unknown }, registers)
    for (let place = 0; place < accesses.length; place++) {
      const [action, register, value] = accesses[place]!
      if (action === 'w') after[register] = value
      else if (output && !samePlain(output[place]?.[2] ?? null, after[register] ?? null)) return undefined
    }
    return after
  },
  key: ({ key }) => key,
  readOnly: ({ accesses }) => accesses.every(([action]) => action === 'r'),
  registers: viewOf,
  describe: ({ accesses }, output) =>
    (output ?? accesses)
      .map(([action, register, value]) => {
        if (action === 'w') return `write ${register}=${inWords(value)}`
        return output ? `read ${register} -> ${inWords(value ?? null)}` : `read ${register}`
      })
      .join(', '),
}

/** Undefined if the transaction contradicts itself, which only `step` can express. */
function viewOf(
  { accesses }: MultiRegisterInput,
  output: readonly RegisterAccess[] | null | undefined,
): RegistersView | undefined {
  const found = new Map<string, unknown>()
  const wrote = new Map<string, unknown>()
  for (const [place, [action, register, value]] of accesses.entries()) {
    if (action === 'w') wrote.set(register, value ?? null)
    if (action === 'w' || !output) continue
    const read = output[place]?.[2] ?? null
    const known = wrote.has(register) ? wrote : found
    if (!known.has(register)) found.set(register, read)
    else if (!samePlain(known.get(register), read)) return undefined
  }
  return { found: [...found], wrote: [...wrote] }
}
