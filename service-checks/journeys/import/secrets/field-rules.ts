/** The fields that the user wants kept or masked, whatever the policy says. */
import type { Place } from '../../format/leaves.ts'
import { namesRoute } from '../../format/routes.ts'

export interface FieldChoices {
  readonly keep?: readonly string[] | undefined
  readonly mask?: readonly string[] | undefined
}

type Choice = keyof FieldChoices

const BODY_PARTS: ReadonlySet<Place['part']> = new Set(['json', 'form', 'text'])

/** Such as `users.api_key`, `body.user.password`, `header.x-api-key` or `path`. */
export function fieldOf({ part, keys }: Place): string {
  const names = keys.flatMap((key) => key.split(/[[\]]+/)).filter((key) => key !== '' && !/^(?:\d+$|\$)/.test(key))
  return [...(part === 'row' ? [] : [BODY_PARTS.has(part) ? 'body' : part]), ...names].join('.')
}

/** A pattern names any run of the field's parts, so `password`, `users.password` and `users` all name that column. */
function namesField(pattern: string, field: string): boolean {
  return namesRoute(`*.${pattern.toLowerCase()}.*`, `.${field.toLowerCase()}.`)
}

export class FieldRules {
  /** The patterns that have named nothing so far. */
  readonly unused: Set<string>
  readonly hasMasks: boolean
  private readonly patterns: readonly (readonly [pattern: string, choice: Choice])[]
  private readonly choices = new Map<string, Choice | undefined>()

  constructor({ keep = [], mask = [] }: FieldChoices = {}) {
    this.unused = new Set([...keep, ...mask])
    this.hasMasks = mask.length > 0
    // The longest pattern decides, so that a column can be an exception to its table. In a tie, the field is masked.
    this.patterns = [...mask.map((one) => [one, 'mask'] as const), ...keep.map((one) => [one, 'keep'] as const)].sort(
      ([a], [b]) => b.length - a.length,
    )
  }

  at(place: Place): Choice | undefined {
    return this.patterns.length === 0 ? undefined : this.of(fieldOf(place))
  }

  /** `field` may also be the name of a variable. */
  of(field: string): Choice | undefined {
    if (!this.choices.has(field)) {
      const fitting = this.patterns.filter(([pattern]) => namesField(pattern, field))
      for (const [pattern] of fitting) this.unused.delete(pattern)
      this.choices.set(field, fitting[0]?.[1])
    }
    return this.choices.get(field)
  }
}
