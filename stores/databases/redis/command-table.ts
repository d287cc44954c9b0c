/** The server's own descriptions of its commands, from the reply to COMMAND. */

type Fields = readonly unknown[]

/** Says where some keys are among the arguments. See "Command key specifications" in Redis's documentation. */
interface KeySpecification {
  readonly isReadOnly: boolean
  /** Returns undefined if the specification cannot tell. */
  readonly keysIn: (words: readonly string[]) => readonly string[] | undefined
}

interface Description {
  readonly flags: readonly string[]
  readonly keys: readonly KeySpecification[]
}

/** What a command does, by its description. */
export interface CommandUse {
  readonly flags: readonly string[]
  /** Undefined if it may use any key. */
  readonly keys: readonly string[] | undefined
  /** The keys that it may change. */
  readonly writtenKeys: readonly string[] | undefined
}

const UNKNOWN_USE: CommandUse = { flags: ['write'], keys: undefined, writtenKeys: undefined }

/** In RESP2, a map is a list of alternating names and values. */
function field<Value>(map: unknown, name: string): Value {
  return (map as Fields).find((_, at, all) => at % 2 === 1 && all[at - 1] === name) as Value
}

function startOf(search: Fields, words: readonly string[]): number | 'absent' | undefined {
  const [type, spec] = [field<string>(search, 'type'), field<Fields>(search, 'spec')]
  if (type === 'index') return field<number>(spec, 'index')
  const from = field<number>(spec, 'startfrom')
  if (type !== 'keyword' || from < 0) return undefined
  const at = words.findIndex((word, index) => index >= from && word.toUpperCase() === field(spec, 'keyword'))
  return at < 0 ? 'absent' : at + 1
}

function keysFrom(find: Fields, rest: readonly string[]): readonly string[] | undefined {
  const [type, spec] = [field<string>(find, 'type'), field<Fields>(find, 'spec')]
  const step = field<number>(spec, 'keystep')
  const stepping = (first: number, end: number): string[] => rest.slice(first, end).filter((_, at) => at % step === 0)
  if (type === 'keynum') {
    const first = field<number>(spec, 'firstkey')
    return stepping(first, first + step * Number(rest[field<number>(spec, 'keynumidx')]))
  }
  if (type !== 'range') return undefined
  const [last, limit] = [field<number>(spec, 'lastkey'), field<number>(spec, 'limit')]
  return stepping(0, last + 1 + (last < 0 ? Math.floor(rest.length / Math.max(1, limit)) : 0))
}

function specificationOf(specification: Fields): KeySpecification {
  const flags = field<readonly string[]>(specification, 'flags')
  return {
    isReadOnly: flags.includes('RO'),
    keysIn: (words) => {
      if (flags.includes('not_key')) return []
      const start = flags.includes('incomplete') ? undefined : startOf(field(specification, 'begin_search'), words)
      if (typeof start !== 'number') return start === 'absent' ? [] : undefined
      return keysFrom(field(specification, 'find_keys'), words.slice(start))
    },
  }
}

export class CommandTable {
  /** By name in lower case. A subcommand is named like `xgroup|create`. */
  private readonly descriptions = new Map<string, Description>()

  constructor(commands: readonly Fields[]) {
    for (const command of commands) this.add(command)
  }

  useOf(words: readonly string[]): CommandUse {
    const [name, subcommand] = words.slice(0, 2).map((word) => word.toLowerCase())
    const description = this.descriptions.get(`${name}|${subcommand}`) ?? this.descriptions.get(name ?? '')
    if (description === undefined) return UNKNOWN_USE
    const { flags, keys } = description
    const keysOf = (specifications: readonly KeySpecification[]): readonly string[] | undefined => {
      const found = specifications.map(({ keysIn }) => keysIn(words))
      return found.every((some) => some !== undefined) ? found.flat() : undefined
    }
    // Commands such as FLUSHDB and SCAN use the data without naming a key.
    if (keys.length === 0 && flags.includes('write')) return UNKNOWN_USE
    if (keys.length === 0 && flags.includes('readonly')) return { flags, keys: undefined, writtenKeys: [] }
    const writable = keys.filter(({ isReadOnly }) => !isReadOnly)
    // XREADGROUP is a write that calls its keys read-only, although it moves the cursor of a group.
    const written = writable.length === 0 && flags.includes('write') ? keys : writable
    return { flags, keys: keysOf(keys), writtenKeys: keysOf(written) }
  }

  add(command: Fields): void {
    const [name, , flags, , , , , , specifications = [], subcommands = []] = command as readonly Fields[]
    const keys = (specifications as readonly Fields[]).map(specificationOf)
    this.descriptions.set(String(name).toLowerCase(), { flags: flags as readonly string[], keys })
    for (const subcommand of subcommands) this.add(subcommand as Fields)
  }
}
