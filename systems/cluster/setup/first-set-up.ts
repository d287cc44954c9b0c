import { readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { quoted } from '../../../reports/text/quoted.ts'
import { syncWayToNow, writeDurably } from '../../../runtime/disk/durable.ts'
import { entriesOf, protectFolder } from '../../../runtime/disk/protect-folder.ts'
import { labelFileOf, readLabel } from '../../../runtime/host/data/cluster-files.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Layout } from '../layout.ts'
import { type DeployedSystem, hasBackupFiles } from '../system/system.ts'
import { jsonText } from './write-json.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

const KINDS = ['restore', 'setup'] as const
export type SetUpKind = (typeof KINDS)[number]

/** The folder in which the initial disks are built. */
export function stagingOf({ directory }: Layout): string {
  return join(directory, 'data.new')
}

export function hasFiles(folder: string): boolean {
  return entriesOf(folder).length > 0
}

/** Whether the directory has neither configuration nor data, apart from the remains of a first setup that was killed. */
export function isUnused(layout: Layout): boolean {
  return unfinishedKind(layout) !== undefined || (!hasFiles(layout.configuration) && !hasFiles(layout.data))
}

/**
 * Sets up an unused directory completely or not at all. The parameters file is written first under another name, and
 * renamed last. No node starts without it, so as long as the other name exists, all files can safely be deleted.
 */
export function setUpAtomically(
  layout: Layout,
  kind: SetUpKind,
  parameters: object,
  write: (pending: Layout) => void,
): void {
  const hadDirectory = pathExists(layout.directory)
  const parametersFile = pendingFileOf(layout, kind)
  try {
    discard(layout)
    protectFolder(layout.configuration)
    // An atomic replacement could leave its temporary file, which would pass for a configuration.
    writeDurably(parametersFile, jsonText(parameters))
    write({ ...layout, parametersFile })
    renameSync(parametersFile, layout.parametersFile)
    syncWayToNow(layout.parametersFile)
  } catch (error) {
    if (pathExists(layout.parametersFile)) renameSync(layout.parametersFile, parametersFile)
    if (pathExists(layout.configuration)) discard(layout)
    if (!hadDirectory && pathExists(layout.directory) && !hasFiles(layout.directory)) rmdirSync(layout.directory)
    throw error
  }
}

/** Throws if a restore was killed here, because a plain setup would give an empty cluster in its place. */
export function refuseUnfinishedRestore(layout: Layout, system: DeployedSystem): void {
  const kind = unfinishedKind(layout)
  if (kind === undefined || kind === 'setup') return
  const restore = `petrel setup ${system.name} --restore FILE --directory ${quoted(layout.directory)}`
  if (kind === 'restore')
    throw new UsageError(
      'unfinished-restore',
      `A restore into ${layout.directory} did not finish. Repeat it with ${restore}. To start an empty cluster instead, delete that directory.`,
    )
  if (!hasBackupFiles(system)) return
  throw new UsageError(
    'unfinished-restore',
    `A setup or restore in ${layout.directory} did not finish. Repeat a restore with ${restore}. To repeat a setup, delete that directory first.`,
  )
}

function unfinishedKind(layout: Layout): SetUpKind | 'unrecorded' | undefined {
  if (!pathExists(layout.configuration) || pathExists(layout.parametersFile)) return undefined
  if (hasOtherData(layout)) return undefined
  const pending = KINDS.find((kind) => pathExists(pendingFileOf(layout, kind)))
  // A failed setup or restore of release 0.3.0 left the cluster id and the staged disks.
  const hasOnlyId = entriesOf(layout.configuration).every((name) => name === 'cluster.id')
  return pending ?? (hasOnlyId && pathExists(stagingOf(layout)) && !hasFiles(layout.data) ? 'unrecorded' : undefined)
}

/** Data that someone has copied here since must never be taken for the remains of a setup. */
function hasOtherData({ data, idFile }: Layout): boolean {
  const ownId = readLabel(idFile)?.id
  const isOwn = (name: string): boolean => ownId !== undefined && readLabel(labelFileOf(join(data, name)))?.id === ownId
  return hasFiles(data) && !entriesOf(data).every(isOwn)
}

function pendingFileOf({ parametersFile }: Layout, kind: SetUpKind): string {
  return `${parametersFile}.${kind}`
}

/**
 * Empties the folders instead of removing them, if they are mount points or links. The pending parameters go last,
 * because they mark whatever an interruption leaves as the remains of a setup.
 */
function discard(layout: Layout): void {
  rmSync(stagingOf(layout), { recursive: true, force: true })
  const marks = new Set(KINDS.map((kind) => pendingFileOf(layout, kind)))
  for (const folder of [layout.data, layout.configuration].filter((one) => pathExists(one))) {
    const paths = readdirSync(folder).map((name) => join(folder, name))
    for (const path of paths.filter((one) => !marks.has(one))) rmSync(path, { recursive: true, force: true })
    if (paths.length > 0) syncWayToNow(paths[0]!)
    for (const path of paths.filter((one) => marks.has(one))) rmSync(path)
    try {
      rmdirSync(folder)
    } catch {
      // An empty folder does no harm.
    }
  }
}
