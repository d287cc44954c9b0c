import type { AddonAdapter } from './adapter.ts'
import { PASSWORD_HASHES } from './password-hashes.ts'
import { PRISMA } from './prisma/prisma.ts'
import { SHARP } from './sharp.ts'
import { BETTER_SQLITE3 } from './sqlite/drivers.ts'
import { bridge } from './bridge.ts'

const SNAPPY: AddonAdapter = {
  matches: /\/snappy\.linux-x64-gnu\.node$/,
  binaryPackage: '@napi-rs/snappy-linux-x64-gnu',
  create: (host, path) => bridge(host, path, { name: 'snappy', functions: /^(?:un)?compress(?:Sync)?$/ }),
}

/** The native addons that programs can use. */
export const ADAPTERS: readonly AddonAdapter[] = [...PASSWORD_HASHES, SHARP, SNAPPY, BETTER_SQLITE3, PRISMA]
