/** A permission that a route requires: an action and a resource. */
export type Right = `${string}:${string}`

/** The rights of each role, with `*` as a wildcard. Anything not listed is denied. */
export type Policy = Readonly<Record<string, readonly Right[]>>

/** The authenticated sender of a request. */
export interface Caller {
  /** A stable id that does not follow a reused name. Empty for anonymous callers. */
  readonly id: string
  readonly name: string
  readonly roles: readonly string[]
  readonly may: (right: Right) => boolean
}

/** The caller when authentication is disabled. It has all rights. */
export const ANYBODY: Caller = { id: '', name: '', roles: [], may: () => true }

export function callerWith(policy: Policy, { id, name, roles }: Omit<Caller, 'may'>): Caller {
  const granted = roles.flatMap((role) => (Object.hasOwn(policy, role) ? policy[role]! : []))
  return { id, name, roles, may: (right) => granted.some((one) => covers(one, right)) }
}

function covers(granted: Right, asked: Right): boolean {
  const [action, resource] = asked.split(':')
  const [actions, resources] = granted.split(':')
  return (actions === '*' || actions === action) && (resources === '*' || resources === resource)
}
