/** The option `explore` of a role. */
import { aFlag, anyText, aText, type Check, fits, listOf, record, valuesOf } from '../sim/validation/checked.ts'
import type { ExploreOptions, AsyncScenarioOptions, Role } from './types.ts'

export const aName: Check = fits(
  'a string or a regular expression',
  (value) => aText(value) === undefined || isRegExp(value),
)
const anAddress = fits('an address of the page, such as "/invoices/new"', (value) => /^[/#?](?!\/)/.test(String(value)))
const someOptions = record({
  optional: {
    starts: listOf((value) => aText(value) ?? anAddress(value)),
    values: valuesOf(anyText),
    avoid: listOf(aName),
    skip: listOf(aName),
  },
})

export const anExploreOption: Check = (value) => (typeof value === 'object' ? someOptions : aFlag)(value)

/** The explorer plans its own steps and faults, so these would have no effect. */
// oxfmt-ignore
const UNUSED_OPTIONS = [
  'actions', 'durationMs', 'timeoutMs', 'maxRecoveryMs', 'exactlyOnce', 'properties', 'newcomer', 'longOutages',
  'maxSilenceMs', 'faults', 'evidence',
] as const satisfies readonly (keyof AsyncScenarioOptions)[]

export function explores({ explore = false }: Role): boolean {
  return explore !== false
}

export function optionsOf({ explore }: Role): ExploreOptions {
  return typeof explore === 'object' ? explore : {}
}

/** Says why a definition cannot have the explorer that one of its roles asks for. */
export function findExploreMistake(definition: AsyncScenarioOptions): string | undefined {
  const roles = Object.entries(definition.roles)
  const [name, role] = roles.find(([, one]) => explores(one))!
  if (role.page === undefined) return `${name} has explore, which needs a page.`
  if (role.count !== undefined || roles.filter(([, one]) => explores(one)).length > 1)
    return 'explore uses a single tab. Give it to one role, without a count.'
  const ofRoles = (['actions', 'read'] as const).filter((option) => roles.some(([, one]) => one[option] !== undefined))
  const [unused] = [...ofRoles, ...UNUSED_OPTIONS.filter((option) => definition[option] !== undefined)]
  if (unused === undefined) return undefined
  return `${unused} has no effect beside explore, which chooses its own steps and faults. Use it in a second scenario.`
}

/** Under jest, a test file has a `RegExp` class of its own. */
function isRegExp(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object RegExp]'
}
