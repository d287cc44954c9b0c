/**
 * Checks the version of an optional peer dependency where it is used. package.json accepts every version, because npm
 * would otherwise refuse to install Petrel in a project that has another one for its own purposes.
 */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'

const PEERS = {
  '@opentelemetry/api': { feature: 'Tracing', oldest: '1.4.0', newestMajor: 1 },
  bullmq: { feature: 'petrel fleet', oldest: '6.7.0', newestMajor: 6 },
  ioredis: { feature: 'petrel fleet', oldest: '5.2.6', newestMajor: 6 },
  'rabbitmq-client': { feature: 'RabbitMQ support', oldest: '5.0.8', newestMajor: 5 },
  vitest: { feature: 'petrel/vitest', oldest: '3.0.0', newestMajor: 5 },
} as const

export type OptionalPeer = keyof typeof PEERS

/** Throws if the package is too old, and warns if it is untested. A missing package is reported by its import. */
export function checkPeerVersion(name: OptionalPeer, importer: string = import.meta.url): void {
  const version = readInstalledVersion(name, importer)
  if (version === undefined) return
  const { feature, oldest, newestMajor } = PEERS[name]
  if (version.localeCompare(oldest, 'en', { numeric: true }) < 0)
    throw new UsageError(
      'peer-version',
      `${feature} needs ${name} ${oldest} or later, but this project has ${version}. Upgrade it, or install Petrel and ${name}@${newestMajor} in a package of their own.`,
    )
  if (Number.parseInt(version) > newestMajor)
    process.emitWarning(
      `${feature} is tested with ${name} up to version ${newestMajor}, not ${version}.`,
      'PetrelWarning',
    )
}

/** Looks in the folders that Node searches, because not every package exports its package.json. */
function readInstalledVersion(name: string, importer: string): string | undefined {
  const folders = createRequire(importer).resolve.paths(name) ?? []
  const manifest = folders.map((folder) => join(folder, name, 'package.json')).find(existsSync)
  if (manifest === undefined) return undefined
  return (JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version?: string }).version
}
