import type { Entry } from '../../calls/entry.ts'
import type { Model } from '../../../model.ts'
import { ValueNumbers } from '../value-numbers.ts'

/** A value of one register. */
export interface Version {
  readonly register: Register
  /** Undefined for the initial value, and for one that nobody wrote. */
  writer: Access | undefined
  isRepeated: boolean
  /** The number of its readers that have not been ordered. */
  readersLeft: number
  /** The rank of the first return of a reader. */
  firstRead: number
}

export interface Register {
  current: Version
  readonly values: ValueNumbers
  readonly versions: Version[]
}

/** An operation on a group of registers. */
export interface Access {
  readonly entry: Entry
  readonly reads: readonly Version[]
  readonly writes: readonly Version[]
  /** The rank by which it has taken effect. For a crashed operation, that is when one of its writes was first read. */
  deadline: number
}

/**
 * Resolves each read to its write. Crashed operations whose writes nobody read are left out, since a valid order stays
 * valid without them.
 *
 * @returns undefined if a value that was read has several sources, or an operation has no view.
 */
export function accessesOf(entries: readonly Entry[], model: Model): Access[] | undefined {
  const table = new VersionTable(model.init())
  const accesses: Access[] = []
  for (const entry of entries) {
    const view = model.registers?.(entry.input, entry.output)
    if (view === undefined) return undefined
    const reads = view.found.map(([name, value]) => table.versionOf(name, value))
    const writes = view.wrote.map(([name, value]) => table.versionOf(name, value))
    const access = { entry, reads, writes, deadline: entry.returned }
    for (const version of reads) {
      version.readersLeft += 1
      version.firstRead = Math.min(version.firstRead, entry.returned)
    }
    for (const version of writes) {
      version.isRepeated = version.writer !== undefined || version === version.register.current
      version.writer = access
    }
    accesses.push(access)
  }
  if (accesses.some(({ reads }) => reads.some(({ isRepeated }) => isRepeated))) return undefined
  for (const access of accesses) {
    const { entry, writes } = access
    if (entry.returned !== Infinity) continue
    const firstRead = Math.min(...writes.map((version) => version.firstRead))
    // A reader that returned before the write began is stuck in any case.
    if (firstRead > entry.invoked) access.deadline = firstRead
  }
  return accesses.filter(({ deadline }) => deadline !== Infinity)
}

class VersionTable {
  private readonly initial: Readonly<Record<string, unknown>>
  private readonly registers = new Map<string, Register>()

  constructor(initial: Readonly<Record<string, unknown>>) {
    this.initial = initial
  }

  versionOf(name: string, value: unknown): Version {
    return versionIn(this.registers.get(name) ?? this.add(name), value)
  }

  private add(name: string): Register {
    const register = { values: new ValueNumbers(), versions: [] as Version[] } as Register
    register.current = versionIn(register, initialValueOf(this.initial, name))
    this.registers.set(name, register)
    return register
  }
}

export function initialValueOf(registers: Readonly<Record<string, unknown>>, name: string): unknown {
  return Object.hasOwn(registers, name) ? (registers[name] ?? null) : null
}

function versionIn(register: Register, value: unknown): Version {
  const number = register.values.numberOf(value)
  register.versions[number] ??= { register, writer: undefined, isRepeated: false, readersLeft: 0, firstRead: Infinity }
  return register.versions[number]
}
