import { multiRegister, type MultiRegisterInput, type RegisterAccess } from '../../../checks/models/multi-register.ts'
import type { Dice, Play } from './dice.ts'

type Registers = Readonly<Record<string, unknown>>

/** Transactions of up to three accesses to three registers. `valueOf` gives what each write stores. */
export function accessing(valueOf: (dice: Dice, serial: number) => number): Play<MultiRegisterInput, Registers> {
  return {
    model: multiRegister as Play<MultiRegisterInput, Registers>['model'],
    ask: (dice, serial) => ({
      action: 'txn',
      accesses: Array.from({ length: 1 + dice(3) }, (_, place): RegisterAccess => {
        const register = 'xyz'[dice(3)]!
        return dice(2) === 0 ? ['r', register, null] : ['w', register, valueOf(dice, 3 * serial + place)]
      }),
    }),
    answer: (before, { accesses }) => {
      const registers = { ...before }
      return accesses.map(([action, register, value]) => {
        if (action === 'w') registers[register] = value
        return [action, register, registers[register] ?? null]
      })
    },
    anyAnswer: (dice, { accesses }) =>
      accesses.map(([action, register, value]) => [action, register, action === 'w' ? value : dice(12) || null]),
    swaps: (one, other) => one.accesses.length === other.accesses.length,
  }
}

export const groupsOfUnique = accessing((_, serial) => serial)
export const groupsOfFew = accessing((dice) => dice(3))
