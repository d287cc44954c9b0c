/** Remembers each folder that a node has watched, and the name under which the cluster has its files. */
import { randomBytes } from 'node:crypto'
import { statSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { z } from 'zod'
import { replaceDurably } from '../../../runtime/disk/durable.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import type { Desk } from '../files/desk.ts'
import { listFiles } from '../files/lookup.ts'
import { parseJson, readTextIfThere, unlessMissing } from '../files/reading.ts'
import { UPLOADS } from '../files/uploads.ts'
import type { Places } from '../watching/disks.ts'
import { readWatchedFile } from '../watching/watched-file.ts'
import { knownFilesPath } from './known-files.ts'

export interface WatchedFolder {
  /** The folder's path on the host. */
  readonly folder: string
  readonly name: string
  readonly places: Places
}

export interface FolderChoice {
  readonly dataDirectory: string
  readonly nodeName: string
  /** The folder's absolute path for this process. */
  readonly folder: string
  /** The folder's path on the host, which differs from its path in a container. */
  readonly hostFolder: string
}

/** As many hex digits as a standalone node's name has. */
const SUFFIX_BYTES = 4
const FORMAT = 1

const savedSchema = z.object({
  watchedFolders: z.literal(FORMAT),
  folders: z.array(z.object({ folder: z.string(), name: z.string(), places: z.record(z.string(), z.string()) })),
})
const originSchema = z.object({ folder: z.string(), place: z.string().optional() })

function savedFoldersPath(dataDirectory: string): string {
  return join(dataDirectory, 'watched', 'folders.json')
}

function firstNamePath(dataDirectory: string): string {
  return join(dataDirectory, 'folder-name')
}

export function hasWatchedAny(dataDirectory: string): boolean {
  return statSync(knownFilesPath(dataDirectory), { throwIfNoEntry: false }) !== undefined
}

/** Whether the node has watched a folder under 0.8 or earlier. Its files are stored under its name, so it keeps that. */
export function keepsEarlierName(dataDirectory: string): boolean {
  return hasWatchedAny(dataDirectory) && !readTextIfThere(firstNamePath(dataDirectory))
}

export function hasWatched(dataDirectory: string, folder: string): boolean {
  const paths = savedFolders(dataDirectory)?.map((saved) => saved.folder) ?? [originUpTo09(dataDirectory)?.folder]
  return paths.includes(resolve(folder))
}

/** The names of all folders that the node has watched. */
export function watchedNames(dataDirectory: string, nodeName: string): readonly string[] {
  return watchedFolders({ dataDirectory, nodeName, hostFolder: '' }).map(({ name }) => name)
}

/**
 * Returns what is known of a folder. A new folder gets the node's name, unless that has other files, which must be neither
 * replaced nor deleted. Throws `Unavailable` while too few nodes answer.
 */
export async function openFolder(desk: Pick<Desk, 'ask'>, choice: FolderChoice): Promise<WatchedFolder> {
  const { dataDirectory, nodeName, hostFolder } = choice
  const all = watchedFolders(choice)
  const known = (await findByPath(all, choice)) ?? (await findByContent(desk, all, choice.folder))
  const name = known?.name ?? (await freeName(desk, nodeName, all))
  const opened: WatchedFolder = { folder: hostFolder, name, places: known?.places ?? {} }
  if (all.length === 0) replaceDurably(firstNamePath(dataDirectory), name)
  write(dataDirectory, [...all.filter((other) => other !== known), opened])
  return opened
}

export function savePlaces(dataDirectory: string, name: string, places: Places): void {
  const folders = savedFolders(dataDirectory) ?? []
  write(
    dataDirectory,
    folders.map((saved) => (saved.name === name ? { ...saved, places } : saved)),
  )
}

function write(dataDirectory: string, folders: readonly WatchedFolder[]): void {
  const path = savedFoldersPath(dataDirectory)
  makePrivateFolder(dirname(path))
  replaceDurably(path, `${JSON.stringify({ watchedFolders: FORMAT, folders })}\n`)
}

function savedFolders(dataDirectory: string): readonly WatchedFolder[] | undefined {
  const path = savedFoldersPath(dataDirectory)
  const text = readTextIfThere(path)
  if (text === undefined) return undefined
  const saved = savedSchema.safeParse(parseJson(text)).data
  if (saved === undefined) throw new Error(`${path} is damaged, or was written by a newer version of Petrel`)
  return saved.folders
}

function watchedFolders({
  dataDirectory,
  nodeName,
  hostFolder,
}: Omit<FolderChoice, 'folder'>): readonly WatchedFolder[] {
  const saved = savedFolders(dataDirectory)
  if (saved !== undefined) return saved
  const name = keepsEarlierName(dataDirectory) ? nodeName : readTextIfThere(firstNamePath(dataDirectory))
  if (!name) return []
  // A power loss may have emptied the list. The watcher then deletes nothing until it finds one of the stored files.
  const { folder = hostFolder, place } = originUpTo09(dataDirectory) ?? {}
  return [{ folder, name, places: place === undefined ? {} : { '': place } }]
}

/** Releases up to 0.9 kept their one folder among the known files. */
function originUpTo09(dataDirectory: string): z.infer<typeof originSchema> | undefined {
  const lines = (readTextIfThere(knownFilesPath(dataDirectory)) ?? '').split('\n')
  const origins = lines.filter((line) => line.startsWith('{"folder":'))
  return origins.flatMap((line) => originSchema.safeParse(parseJson(line)).data ?? []).at(-1)
}

async function findByPath(all: readonly WatchedFolder[], choice: FolderChoice): Promise<WatchedFolder | undefined> {
  const exact = all.find(({ folder }) => folder === choice.hostFolder || folder === choice.folder)
  const realPath = await unlessMissing(realpath(choice.folder))
  if (exact !== undefined || realPath === undefined) return exact
  for (const known of all) if ((await unlessMissing(realpath(known.folder))) === realPath) return known
  return undefined
}

/** A folder that was moved keeps its name. It must have every stored file, so that none is replaced or deleted. */
async function findByContent(
  desk: Pick<Desk, 'ask'>,
  all: readonly WatchedFolder[],
  folder: string,
): Promise<WatchedFolder | undefined> {
  for (const known of all) if (await hasAllFiles(desk, known.name, folder)) return known
  return undefined
}

async function hasAllFiles(desk: Pick<Desk, 'ask'>, name: string, folder: string): Promise<boolean> {
  for await (const { path, hash } of listFiles(desk, { node: name, path: '' })) {
    // A file that cannot be read is no match, and the folder then gets a name of its own.
    const found = await readWatchedFile(path, join(folder, path)).catch(() => undefined)
    if (typeof found !== 'object' || found.contentHash !== hash) return false
  }
  return true
}

async function freeName(desk: Pick<Desk, 'ask'>, nodeName: string, all: readonly WatchedFolder[]): Promise<string> {
  const isReserved = nodeName === UPLOADS || all.some(({ name }) => name === nodeName)
  const isTaken = isReserved || (await hasFiles(desk, nodeName))
  return isTaken ? `${nodeName}-${randomBytes(SUFFIX_BYTES).toString('hex')}` : nodeName
}

async function hasFiles(desk: Pick<Desk, 'ask'>, node: string): Promise<boolean> {
  const first = await listFiles(desk, { node, path: '' })[Symbol.asyncIterator]().next()
  return first.done !== true
}
