import type { AddonAdapter } from './adapter.ts'
import { PASSWORD_HASHES } from './password-hashes.ts'
import { SHARP } from './sharp.ts'

/** The native addons that programs can use. */
export const ADAPTERS: readonly AddonAdapter[] = [...PASSWORD_HASHES, SHARP]
