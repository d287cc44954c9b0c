/** Tells the hub of a package whose version the agent cannot follow. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { PackageFeature, UnsupportedPackage } from '../../results/suite-results.ts'
import { send } from '../channel.ts'
import { guard } from '../fences.ts'
import { origins, state } from '../state.ts'

const PACKAGE_FOLDER = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/

function identifyPackage(location: string): Omit<UnsupportedPackage, 'feature'> {
  const path = location.startsWith('file:') ? fileURLToPath(location) : location
  const [folder, name = path] = PACKAGE_FOLDER.exec(path.replaceAll('\\', '/')) ?? []
  try {
    return { name, version: JSON.parse(readFileSync(`${folder}/package.json`, 'utf8')).version }
  } catch {
    // A generated package may have no manifest, and its name is still of use.
    return { name, version: '(no version)' }
  }
}

/** `location` is the path or URL of any file of the package. */
export function reportUnsupported(location: string, feature: PackageFeature): void {
  const { name, version } = identifyPackage(location)
  send({ type: 'unsupported package', unsupported: { name, version, feature } })
  if (feature === 'isolation') state.obstacle ??= { kind: 'unknown version', subject: `${name} ${version}` }
}

/** Keeps the current request, if any, from being checked. Throws in a trial. */
export function refuseRequest(location: string): void {
  if (origins.getStore() === undefined) return
  const { name, version } = identifyPackage(location)
  guard({ kind: 'unknown version', subject: `${name} ${version}` })
}
