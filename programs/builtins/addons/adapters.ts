import type { AddonAdapter } from './adapter.ts'

/** The native addons that programs can use. */
export const ADAPTERS: readonly AddonAdapter[] = []
