/** The option `explore.skip`, by which a user says that a request or one of its changes needs no verdict. */
import type { Doubt } from '../../../checks/remarks.ts'

type Entry = string | RegExp

export class Skips {
  private readonly entries: readonly Entry[]
  private readonly used = new Set<Entry>()

  constructor(entries: readonly Entry[] = []) {
    this.entries = entries
  }

  get unused(): readonly Entry[] {
    return this.entries.filter((entry) => !this.used.has(entry))
  }

  /** Whether an entry matches one of these names of a request or a change. */
  has(...names: readonly string[]): boolean {
    const matches = (entry: Entry): boolean =>
      typeof entry === 'string' ? names.includes(entry) : names.some((name) => name.search(entry) >= 0)
    const matching = this.entries.filter(matches)
    for (const entry of matching) this.used.add(entry)
    return matching.length > 0
  }
}

/** `remedy` is a sentence without its full stop, and `name` is the entry that would end the doubt too. */
export function doubtUnlessSkipped(problem: string, remedy: string, name: string): Doubt {
  return { problem, remedy: `${remedy}. If it does not matter, add '${name}' to explore.skip.` }
}
