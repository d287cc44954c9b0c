import type { Entry } from '../../calls/entry.ts'
import type { Model } from '../../../model.ts'
import { countReads, urgencyRank, type Access, type Register, type Version } from '../../../version-ordering.ts'
import { ValueNumbers } from '../value-numbers.ts'

interface WrittenVersion extends Version {
  /** Undefined for the initial value, and for one that nobody wrote. */
  writer: Entry | undefined
  isRepeated: boolean
}

interface NamedRegister extends Register {
  readonly values: ValueNumbers
  readonly versions: WrittenVersion[]
}

export interface EntryAccess extends Access {
  readonly entry: Entry
  readonly reads: readonly WrittenVersion[]
}

/**
 * Resolves each read to its write. Crashed operations whose writes nobody read are left out, since a valid order stays
 * valid without them.
 *
 * @returns undefined if a value that was read has several sources, or an operation has no view.
 */
export function accessesOf(entries: readonly Entry[], model: Model): EntryAccess[] | undefined {
  const table = new VersionTable(model.init())
  const accesses: EntryAccess[] = []
  for (const entry of entries) {
    const view = model.registers?.(entry.input, entry.output)
    if (view === undefined) return undefined
    const reads = view.found.map(([name, value]) => table.versionOf(name, value))
    const writes = view.wrote.map(([name, value]) => table.versionOf(name, value))
    const access = { entry, reads, writes, invoked: entry.invoked, returned: entry.returned }
    countReads(access)
    for (const version of writes) {
      version.isRepeated = version.writer !== undefined || version === version.register.current
      version.writer = entry
    }
    accesses.push(access)
  }
  if (accesses.some(({ reads }) => reads.some(({ isRepeated }) => isRepeated))) return undefined
  return accesses.filter((access) => urgencyRank(access) !== Infinity)
}

class VersionTable {
  private readonly initial: Readonly<Record<string, unknown>>
  private readonly registers = new Map<string, NamedRegister>()

  constructor(initial: Readonly<Record<string, unknown>>) {
    this.initial = initial
  }

  versionOf(name: string, value: unknown): WrittenVersion {
    return versionIn(this.registers.get(name) ?? this.add(name), value)
  }

  private add(name: string): NamedRegister {
    const register = { values: new ValueNumbers(), versions: [] as WrittenVersion[] } as NamedRegister
    register.current = versionIn(register, initialValueOf(this.initial, name))
    this.registers.set(name, register)
    return register
  }
}

export function initialValueOf(registers: Readonly<Record<string, unknown>>, name: string): unknown {
  return Object.hasOwn(registers, name) ? (registers[name] ?? null) : null
}

function versionIn(register: NamedRegister, value: unknown): WrittenVersion {
  const number = register.values.numberOf(value)
  register.versions[number] ??= { register, writer: undefined, isRepeated: false, readersLeft: 0, firstRead: Infinity }
  return register.versions[number]
}
