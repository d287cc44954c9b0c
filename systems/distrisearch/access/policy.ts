import type { Policy, Right } from '../../../runtime/http/policy.ts'

/**
 * The rights of each role. Files outside public folders also require `read:private`. Rights not listed here are for
 * administrators only.
 */
export const policy = {
  guest: ['use:login', 'use:session', 'use:health', 'read:files'],
  user: ['use:login', 'use:session', 'use:health', 'read:*', 'write:files', 'write:password'],
  admin: ['*:*'],
} as const satisfies Policy

/** The rights of the routes that check a password, and so are rate limited against guessing. */
export const PASSWORD_RIGHTS: ReadonlySet<Right> = new Set<Right>(['use:login', 'write:password'])

/** The roles that an account can have. */
export const ACCOUNT_ROLES = ['user', 'admin'] as const
export type AccountRole = (typeof ACCOUNT_ROLES)[number]
