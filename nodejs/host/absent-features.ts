import type { Doubt } from '../../checks/remarks.ts'

/** What to do about a feature that has no remedy of its own. */
const REPLACE_MODULE = 'If the code needs it, replace the module that uses it with the modules option'

export interface AbsentFeature {
  readonly name: string
  /** A sentence without its full stop. */
  readonly remedy: string
}

/** The features that production has and a simulated process lacks, as far as its code has looked for them. */
export class AbsentFeatures {
  /** The last one that the code looked for during its current event. */
  latest: AbsentFeature | undefined
  readonly all = new Set<string>()
  /** The features that can explain only an error that names them, by the last part of their names. */
  private readonly minor = new Map<string, AbsentFeature>()
  /** Tells the user of a feature. Returns false if it is a minor one. A tab has its own rules. */
  report: (feature: AbsentFeature) => boolean

  constructor(doubt: (doubt: Doubt) => void) {
    this.report = ({ name, remedy }) => {
      const problem = `The code looked for ${name}, which is not simulated, so the runs tested only what it does without.`
      doubt({
        problem,
        remedy: `${remedy}. If production lacks it too, set ${name} = undefined before the code looks.`,
      })
      return true
    }
  }

  probed(name: string, remedy: string = REPLACE_MODULE): void {
    if (!this.report({ name, remedy })) return void this.minor.set(name.replace(/.*\./, ''), { name, remedy })
    this.latest = { name, remedy }
    this.all.add(name)
  }

  /** Wraps an object so that every way to look for a missing member is noticed. `nameOf` selects and names the members. */
  watch<Target extends object>(
    target: Target,
    nameOf: (member: string) => string | undefined,
    remedyOf?: (name: string) => string | undefined,
  ): Target {
    const has = (object: Target, key: string | symbol): boolean => {
      if (key in object) return true
      const name = typeof key === 'string' ? nameOf(key) : undefined
      if (name !== undefined) this.probed(name, remedyOf?.(name))
      return false
    }
    return new Proxy(target, {
      has,
      get: (object, key, receiver): unknown => (has(object, key) ? Reflect.get(object, key, receiver) : undefined),
    })
  }

  /** The feature whose lack may have caused an error. Using one throws an error that does not always name it. */
  findCause({ name, message }: Pick<Error, 'name' | 'message'>): AbsentFeature | undefined {
    if (name !== 'TypeError' && name !== 'ReferenceError') return undefined
    const [, member = ''] = /(\w+) is not (?:defined|a function|a constructor)/.exec(message) ?? []
    return this.minor.get(member) ?? this.latest
  }

  hintFor(error: Error): string | undefined {
    const cause = this.findCause(error)
    return cause && `. Just before, the code looked for ${cause.name}, which is not simulated. ${cause.remedy}`
  }
}
