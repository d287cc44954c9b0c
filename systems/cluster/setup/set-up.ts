import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { syncWayToNow } from '../../../runtime/disk/durable.ts'
import { diskFolderOf, hasDisk, writeDisk } from '../../../runtime/host/data/disk-image.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import { protectFolder } from '../../../runtime/disk/protect-folder.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import type { DeployedSystem } from '../system/system.ts'
import { configurationFile, dataDirectoryOf, type Layout } from '../layout.ts'
import type { Addresses, SetUpOptions } from '../system/options.ts'
import { writeJson } from './write-json.ts'
import { createClusterKey } from '../../../runtime/tls/key-file.ts'
import { isSetUp, rawParameters } from '../configuration.ts'
import { chooseClusterId, drawClusterId, labelNewData } from './cluster-id.ts'
import { hasFiles, isUnused, refuseUnfinishedRestore, setUpAtomically, stagingOf } from './first-set-up.ts'
import type { SetUpSteps } from '../system/membership.ts'
import { apiTokenOf } from '../api-token.ts'
import { isIoError, pathExists } from '../../../runtime/disk/io-error.ts'

export interface SetUp {
  readonly servers: readonly NodeId[]
  readonly clients: readonly NodeId[]
  /** Servers without a disk. Only the operator knows whether they are new or have lost it. */
  readonly withoutDisk: readonly NodeId[]
}

interface SetUpJob {
  readonly system: DeployedSystem
  readonly options: SetUpOptions
  readonly steps: SetUpSteps
  readonly clients: readonly NodeId[]
}

/**
 * Writes a system's configuration and its servers' initial disks. Disks are only written by the first setup: a server
 * that lost its disk has forgotten its votes and acknowledgements, and must not start as if it were new.
 */
export function setUp(layout: Layout, system: DeployedSystem, options: SetUpOptions): SetUp {
  const { addresses, clients } = options
  const servers = Object.keys(addresses)
  const clientNames = Array.from({ length: clients }, (_, position) => `c${position + 1}`)
  checkDuplicates(layout, addresses, clientNames)
  const steps = system.membership.setUpSteps(layout, system, options)
  const job: SetUpJob = { system, options, steps, clients: clientNames }
  const kind = options.disks === undefined ? 'setup' : 'restore'
  try {
    if (kind === 'setup') refuseUnfinishedRestore(layout, system)
    if (isUnused(layout))
      setUpAtomically(layout, kind, parametersOf(system, options), (pending) => {
        writeDisks(pending, job)
        writeConfiguration(pending, job, steps.servers ?? servers)
      })
    else setUpAgain(layout, job)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === undefined || error instanceof UsageError || isIoError(error)) throw error
    throw new UsageError('not-writable', `${layout.directory} can't be set up (${message}).`)
  }

  const withoutDisk = servers.filter((id) => steps.needsDisk && isDiskMissing(layout, steps, id))
  return { servers, clients: clientNames, withoutDisk }
}

function isDiskMissing(layout: Layout, steps: SetUpSteps, id: NodeId): boolean {
  const dataDirectory = dataDirectoryOf(layout, id)
  const beginsEmpty = steps.firstDisk(id).size === 0
  return beginsEmpty ? !pathExists(diskFolderOf(dataDirectory)) : !hasDisk(dataDirectory)
}

/** Rewrites the configuration of a directory that has one already, or has data. */
function setUpAgain(layout: Layout, job: SetUpJob): void {
  const { isNew, founders, updateNodes } = job.steps.checkExisting()
  if (isNew) writeDisks(layout, job)
  else if (!isSetUp(layout)) chooseClusterId(layout)
  protectFolder(layout.data)
  updateNodes?.()
  writeConfiguration(layout, job, founders)
}

function checkDuplicates(layout: Layout, addresses: Addresses, clients: readonly NodeId[]): void {
  const taken = new Map<string, NodeId>()
  for (const [id, address] of Object.entries(addresses)) {
    const position = formatAddress(address)
    const other = taken.get(position)
    if (other !== undefined) {
      throw new UsageError('same-address', `${other} and ${id} can't both be at ${position}: give each its own port.`)
    }
    if (configurationFile(layout, id) === layout.parametersFile)
      throw new UsageError('same-name', `${id}.json is reserved for the parameters. Rename the server ${id}.`)
    if (clients.includes(id)) throw new UsageError('same-name', `${id} is a client's name. Rename the server.`)
    taken.set(position, id)
  }
}

/** Throws if the directory has a configuration or data. */
export function refuseExisting({ directory, configuration, data }: Layout, system: DeployedSystem): void {
  const own = `petrel setup ${system.name} --directory ${directory}`
  if (hasFiles(configuration)) {
    const force = hasFiles(data)
      ? `, or rewrite the configuration and keep the data with ${own} --force`
      : `. There is no data here to keep; ${own} --force rewrites the configuration`
    throw new UsageError('already-set-up', `${directory} is already set up. Use another --directory${force}.`)
  }
  if (hasFiles(data)) {
    throw new UsageError(
      'has-data',
      `${data} holds the data of servers without their configuration. Use another --directory, or write a configuration for this data with ${own} --force.`,
    )
  }
}

function writeDisks(layout: Layout, { steps, options }: SetUpJob): void {
  drawClusterId(layout)
  writeInitialDisks(layout, steps, options, layout.data)
}

/** Builds the disks in a temporary folder and renames it to `data`, so that they appear atomically. */
export function writeInitialDisks(
  layout: Layout,
  steps: SetUpSteps,
  { addresses, disks }: Pick<SetUpOptions, 'addresses' | 'disks'>,
  data: string,
): void {
  const staging = stagingOf(layout)
  rmSync(staging, { recursive: true, force: true })
  protectFolder(staging)
  for (const id of Object.keys(addresses)) {
    const folder = join(staging, id)
    makePrivateFolder(folder)
    labelNewData(layout, folder)
    writeDisk(folder, disks?.get(id) ?? steps.firstDisk(id))
    steps.completeData(id, folder)
  }
  // An existing data folder holds no server's data at this point.
  rmSync(data, { recursive: true, force: true })
  renameSync(staging, data)
  syncWayToNow(data)
}

/** Writes the parameters file last, because its existence marks the setup as complete. */
function writeConfiguration(
  layout: Layout,
  { system, options, steps, clients }: SetUpJob,
  founders: readonly NodeId[],
): void {
  const { addresses, tls = false, insecure = false } = options
  protectFolder(layout.configuration)
  if (tls || steps.needsKey) createClusterKey(layout.keyFile)
  if (steps.needsToken === true && !insecure) apiTokenOf(layout)
  writeNodeFiles(layout, system, steps, addresses, founders)
  const ids = steps.servers ?? Object.keys(addresses)
  const servers = Object.fromEntries(ids.map((id) => [id, formatAddress(addresses[id]!)]))
  for (const node of clients) writeJson(configurationFile(layout, node), { system: system.name, node, servers })
  if (!pathExists(layout.parametersFile)) {
    writeJson(layout.parametersFile, parametersOf(system, options))
  } else if (options.replacesParameters === true) {
    const { TLS, INSECURE } = rawParameters(layout)
    const access = { tls: tls || TLS, insecure: insecure || (!tls && INSECURE) }
    writeJson(layout.parametersFile, parametersOf(system, { ...options, ...access }))
  } else if (tls || insecure) {
    const { INSECURE: _, ...kept } = rawParameters(layout)
    writeJson(layout.parametersFile, { ...kept, ...accessParameters(options) })
  }
}

export function writeNodeFiles(
  layout: Layout,
  { name }: DeployedSystem,
  steps: SetUpSteps,
  addresses: Addresses,
  founders: readonly NodeId[],
): void {
  for (const [node, address] of Object.entries(addresses)) {
    const settings = steps.settingsOf(node, founders)
    writeJson(configurationFile(layout, node), { system: name, node, listen: [formatAddress(address)], ...settings })
  }
}

function parametersOf(system: DeployedSystem, options: SetUpOptions): object {
  return { ...system.definition.defaultParameters, ...options.parameters, ...accessParameters(options) }
}

function accessParameters({ tls = false, insecure = false }: SetUpOptions): object {
  return { ...(tls && { TLS: true }), ...(insecure && { INSECURE: true }) }
}
