import { join } from 'node:path'
import { pathExists } from '../../runtime/disk/io-error.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { serversWithData } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { writeJson } from '../cluster/setup/write-json.ts'
import { configuredHere, type ServerFile } from './server-file.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'

/**
 * Records the cluster's initial servers (its founders) beside each disk. They are the membership until the log has a
 * configuration entry, so a server with the wrong list would count the wrong majority and lose acknowledged writes. A
 * configuration that disagrees with this file is rejected. Data from earlier releases has no such file.
 */
const FILE = 'founders.json'

export function writeFounders(dataDirectory: string, founders: readonly NodeId[]): void {
  writeJson(join(dataDirectory, FILE), { founders })
}

export function hasFounders(dataDirectory: string): boolean {
  return pathExists(join(dataDirectory, FILE))
}

/** Undefined if the file does not exist. */
function readFounders(dataDirectory: string): readonly NodeId[] | undefined {
  const file = join(dataDirectory, FILE)
  if (!pathExists(file)) return undefined
  const text = readText(file, MOST_CONFIGURATION_BYTES)
  try {
    const { founders } = JSON.parse(text) as {
      readonly founders: readonly NodeId[]
    }
    if (Array.isArray(founders) && founders.every((id) => typeof id === 'string')) return founders
  } catch {
    // Reported below.
  }
  throw new UsageError('bad-data', `${file} is damaged. Copy it from another server of the cluster.`)
}

/** Reads the founders from the first local data directory that records them. */
export function foundersHere({ data }: Pick<Layout, 'data'>): readonly NodeId[] | undefined {
  for (const id of serversWithData({ data })) {
    const found = readFounders(join(data, id))
    if (found !== undefined) return found
  }
  return undefined
}

export function foundersOf({ founders, servers }: ServerFile): readonly NodeId[] {
  return founders ?? Object.keys(servers)
}

export function isSameSet(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.length === other.length && one.every((id) => other.includes(id))
}

/** Throws if the server's configuration and data name different founders. */
export function refuseOtherFounders(layout: Layout, file: ServerFile): void {
  const found = readFounders(dataDirectoryOf(layout, file.node))
  if (found === undefined || isSameSet(found, foundersOf(file))) return
  throw new UsageError(
    'other-cluster',
    `The data of ${file.node} belongs to a cluster created with ${found.join(', ')}, but its configuration to one created with ${foundersOf(file).join(', ')}. Use the configuration that matches the data.`,
  )
}

/**
 * Throws if the folder mixes the files of two setups, which would run as two clusters that mistake each other for one.
 */
export function checkSingleCluster(layout: Layout, system: DeployedSystem): void {
  const [first, ...others] = configuredHere(layout, system).filter(({ state }) => state !== 'removed')
  const other = others.find((file) => !isSameSet(foundersOf(file), foundersOf(first!)))
  if (first === undefined || other === undefined) return
  throw new UsageError(
    'two-set-ups',
    `${layout.configuration} mixes two clusters: ${first.node} belongs to one created with ${foundersOf(first).join(', ')}, and ${other.node} to one created with ${foundersOf(other).join(', ')}. Remove the files of the cluster you do not need.`,
  )
}
