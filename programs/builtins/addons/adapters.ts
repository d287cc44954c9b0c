import type { AddonAdapter } from './adapter.ts'
import { PASSWORD_HASHES } from './password-hashes.ts'
import { SHARP } from './sharp.ts'
import { BETTER_SQLITE3 } from './sqlite/drivers.ts'

/** The native addons that programs can use. */
export const ADAPTERS: readonly AddonAdapter[] = [...PASSWORD_HASHES, SHARP, BETTER_SQLITE3]
