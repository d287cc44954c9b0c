/**
 * Recognizes what must never be stored: keys, and the folders in which Petrel keeps a cluster. The rules look only at names
 * and content, so they also cover other clusters, copies, and the folders of earlier releases.
 */
import { type FileName, isOfSystem } from '../../../nodes/distrisearch/files/version.ts'
import { MAGIC as RECORDING_MAGIC } from '../../../runtime/recording/segments/layout.ts'
import { UPLOADS } from '../files/uploads.ts'
import { type Listing, listingsOf } from './folder-listing.ts'

/** `own key` is the key of the cluster that would store the file. */
export type Secret = 'own key' | 'key' | 'data'

const CONFIGURATION = 'configuration/'
const CONFIGURATION_MARKS = ['access.key', 'cluster.id', 'broker.url', 'n1.json']
const CLUSTER_ENTRIES = [CONFIGURATION, 'data/', 'data.new/', 'up/', 'restore/']
const DATA_MARKS = ['lock', 'cluster.id', 'no-planted-bugs', 'folder-name']
const CHECKPOINT_MARKS = ['files.jsonl', 'files.jsonl.new']
const CHECKPOINT_ENTRIES = [...CHECKPOINT_MARKS, 'generations/', 'pieces/']
const RECORDING_SEGMENT = /^\d{13}-[\da-f]+\.\d{6}\.rec$/

/** The files by which a folder of Petrel's is recognized. */
export const MARKS: ReadonlySet<string> = new Set([...CONFIGURATION_MARKS, ...DATA_MARKS, ...CHECKPOINT_MARKS])

/** Returns the entries of a folder that belong to Petrel. */
export function privateEntries(listing: Listing, listSubfolder: (name: string) => Listing): Listing {
  if (isDataDirectory(listing)) return listing
  // Clusters and checkpoints can share a folder with the user's own files.
  const isCluster = listing.has(CONFIGURATION) && hasAny(listSubfolder(CONFIGURATION), CONFIGURATION_MARKS)
  const isCheckpoint = listing.has('pieces/') && hasAny(listing, CHECKPOINT_MARKS)
  const names = new Set([...(isCluster ? CLUSTER_ENTRIES : []), ...(isCheckpoint ? CHECKPOINT_ENTRIES : [])])
  return new Set([...listing].filter((name) => names.has(name) || RECORDING_SEGMENT.test(name)))
}

/** The rules do not apply to an upload. It has no original on a host, and a user has chosen to share it. */
export function isWatchedCopy(file: FileName): boolean {
  return !isOfSystem(file) && file.node !== UPLOADS
}

/** Returns those of a cluster's files that came from a folder of Petrel's. */
export function inPrivateFolders<File extends FileName>(files: readonly File[]): readonly File[] {
  const pathOf = ({ node, path }: FileName): string => `${node}/${path}`
  const listings = listingsOf(files.map(pathOf))
  // The top level has only the names of nodes.
  listings.delete('')
  const privatePaths = [...listings].flatMap(([folder, listing]) => {
    const names = privateEntries(listing, (name) => listings.get(folder + name) ?? new Set())
    return Array.from(names, (name) => folder + name)
  })
  const isIn = (path: string, entry: string): boolean => (entry.endsWith('/') ? path.startsWith(entry) : path === entry)
  return files.filter((file) => privatePaths.some((entry) => isIn(pathOf(file), entry)))
}

export function isDataDirectory(listing: Listing): boolean {
  return listing.has('disk/') && hasAny(listing, DATA_MARKS)
}

function hasAny(listing: Listing, names: readonly string[]): boolean {
  return names.some((name) => listing.has(name))
}

/** `secretIn` needs no more of a file than this. */
export const HEAD_BYTES = 64 << 10
/** 32 bytes in base64url, whose last character holds only four bits. */
const CLUSTER_KEY = /^\s*[\w-]{42}[AEIMQUYcgkosw048]\s*$/
const PEM_START = /^\s*(?:-----BEGIN |Bag Attributes)/
const PEM_PRIVATE_KEY = /^-----BEGIN [A-Z\d ]*PRIVATE KEY-----\r?$/m
const DATA_STARTS = [RECORDING_MAGIC, '{"format":"petrel-backup"', '{"petrelCheckpoint":']

/** Tells from its first bytes whether a file is a key, a recording, a backup or the list of a checkpoint. */
export function secretIn(head: Buffer, ownKey: string | undefined): Secret | undefined {
  const text = head.toString('utf8', 0, HEAD_BYTES)
  if (ownKey !== undefined && text.includes(ownKey)) return 'own key'
  if (CLUSTER_KEY.test(text) || (PEM_START.test(text) && PEM_PRIVATE_KEY.test(text))) return 'key'
  return DATA_STARTS.some((start) => text.startsWith(start)) ? 'data' : undefined
}
