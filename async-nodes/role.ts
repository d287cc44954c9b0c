/** `role()` is apart from the resolved definition, so that the public declarations need no types of Node.js. */
import { UsageError } from '../sim/validation/usage-error.ts'
import { mustPass } from '../sim/validation/checked.ts'
import { aRole, DEFINED_AT, isTab, usePage } from './role-check.ts'
import type { Page, PageRole, Role } from './types.ts'

/**
 * Defines a kind of node for {@link defineAsyncScenario}. The result of `start` gives `actions` and `read` their types.
 * Throws a `UsageError` for an invalid definition.
 */
export function role<Instance = Page>(definition: PageRole<Instance>): Role<Instance>
/** Defines a kind of node without a page. */
// oxlint-disable-next-line typescript/no-explicit-any -- A file as `start` has no type from which to infer one.
export function role<Instance = any>(definition: Role<Instance>): Role<Instance>
export function role(definition: Role | PageRole): Role {
  const hasPage = definition?.page !== undefined
  const complete = (hasPage ? { ...definition, start: definition.start ?? usePage } : definition) as Role
  mustPass(aRole, complete, 'bad-scenario', 'role()')
  const ofTabs = (['page', 'url', 'indexedDB', 'cookies', 'localStorage', 'sessionStorage'] as const).find(
    (name) => complete[name] !== undefined && !isTab(complete),
  )
  if (ofTabs !== undefined)
    throw new UsageError('bad-scenario', `role(): ${ofTabs} needs a browser. Add browser: 'default'.`)
  return Object.assign({ [DEFINED_AT]: new Error('called') }, complete)
}
