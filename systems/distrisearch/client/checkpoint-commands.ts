import { setTimeout } from 'node:timers/promises'
import { type FileName, type FileVersion, isOfSystem } from '../../../nodes/distrisearch/files/version.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { plural, sizeInWords } from '../../../reports/text/words.ts'
import type { Shown } from '../../cluster/system/shown.ts'
import { CheckpointFolder, GENERATIONS } from './checkpoint-folder.ts'
import type { Manifest } from './checkpoint-manifest.ts'
import { type NodeClient, NotDone } from './node-client.ts'
import { splitOptions } from './options.ts'
import { parseCount } from '../../../runner/terminal/arguments.ts'
import { parseDuration } from '../../../sim/validation/duration.ts'
import { DataDirectoryInUse } from '../../../runtime/host/data/data-lock.ts'
import { printable } from '../../cluster/printable.ts'
import { isRestorable } from '../access/records.ts'
import { yieldingUploadId } from '../files/upload-id.ts'
import { resourceId } from '../files/resource-id.ts'
import { HEAD_BYTES, inPrivateFolders, isWatchedCopy, secretIn } from '../watching/private-files.ts'

type Work = (client: NodeClient) => Promise<Shown>

/** Concurrent chunk transfers per file. Each chunk is buffered in memory. */
const CONCURRENT_CHUNKS = 4

const MAX_INTERVAL_MS = 14 * 24 * 3_600_000
const RETRY_MS = 60_000

export const CHECKPOINT_HELP =
  'checkpoint FOLDER [every=6h], verify FOLDER, restore FOLDER [NODE/PATH] [generation=2] [overwrite=true]'

/** The backup commands; undefined for other arguments. */
export function checkpointWork(
  [action, ...words]: readonly string[],
  report: (shown: Shown) => void = () => {},
): Work | undefined {
  const { rest, options } = splitOptions(words, action === 'restore' ? ['generation', 'overwrite'] : ['every'])
  const { every, generation, overwrite = 'false' } = options
  const [path, only] = rest
  if (path === undefined) return undefined
  if (action === 'verify' && words.length === 1) return verifyCheckpoints(path)
  if (action === 'checkpoint' && only === undefined) {
    return every === undefined
      ? saveCheckpoint(path)
      : scheduleCheckpoints(path, parseDuration('every', MAX_INTERVAL_MS)(every), report)
  }
  if (action !== 'restore' || rest.length > 2 || !['true', 'false'].includes(overwrite)) return undefined
  return restoreCheckpoint(path, {
    only,
    generation: parseCount('generation', 1, GENERATIONS)(generation ?? '1'),
    overwrite: overwrite === 'true',
  })
}

/** Counts files and bytes, excluding system records such as accounts. */
class Totals {
  files = 0
  bytes = 0

  add(file: FileVersion): void {
    if (isOfSystem(file)) return
    this.files++
    this.bytes += file.content?.sizeBytes ?? 0
  }

  get inWords(): string {
    return `${plural(this.files, 'file')} (${sizeInWords(this.bytes)})`
  }
}

/** Saves all files of the cluster as they are at one moment. */
export function saveCheckpoint(path: string): Work {
  const folder = new CheckpointFolder(path)
  return async (client) => {
    const { checkpoint, cluster } = await client
      .json<{ checkpoint: number; cluster?: string }>('/api/checkpoints', { method: 'POST', isPreparation: true })
      .catch(explainMissingRoute)
    const route = `/api/checkpoints/${checkpoint}`
    const totals = new Totals()
    async function* fetchFiles(): AsyncIterable<FileVersion> {
      for (let after: string | undefined = ''; after !== undefined;) {
        const page: Page = await client.json<Page>(`${route}/files?after=${after}`)
        for (const file of page.files.filter(isRestorable)) {
          await forEachChunk(file, async (piece, hash) => {
            // A chunk that cannot be read is fetched again, like one that is damaged.
            if ((await folder.piece(hash).catch(() => undefined)) !== undefined) return
            const response = await client.response(`${route}/pieces/${piece}`)
            await folder.addPiece(hash, new Uint8Array(await response.arrayBuffer()))
          })
          totals.add(file)
          yield file
        }
        after = page.next
      }
    }
    await folder.save(cluster, fetchFiles()).catch((error: NodeJS.ErrnoException) => {
      if (error instanceof DataDirectoryInUse) throw new NotDone(`another checkpoint is being saved in ${path}`)
      throw error.syscall === undefined ? error : new NotDone(`cannot write to ${path}: ${error.message}`)
    })
    const { files, bytes } = totals
    return { outcome: 'yes', text: `${totals.inWords} saved in ${path}`, document: { folder: path, files, bytes } }
  }
}

/** Runs until it is stopped. The interval counts from the newest checkpoint, so restarts do not use up the generations. */
export function scheduleCheckpoints(
  path: string,
  everyMs: number,
  report: (shown: Shown) => void,
  signal?: AbortSignal,
): Work {
  return async (client) => {
    const { takenAt = '' } = (await new CheckpointFolder(path).generations()[0]?.header()) ?? {}
    let dueMs = Math.min(Date.parse(takenAt) || -Infinity, Date.now()) + everyMs
    while (await setTimeout(Math.max(0, dueMs - Date.now()), true, { signal }).catch(() => false)) {
      dueMs = Date.now() + everyMs
      const shown = await saveCheckpoint(path)(client).catch(({ message: reason }: Error): Shown => {
        dueMs = Date.now() + Math.min(everyMs, RETRY_MS)
        return { outcome: 'failed', text: `The checkpoint failed and will be retried: ${reason}`, document: { reason } }
      })
      report({ ...shown, text: `${new Date().toISOString()}  ${shown.text}` })
    }
    return { outcome: 'yes', text: '', document: {} }
  }
}

interface Inspection {
  /** The files that can be restored. */
  readonly totals: Totals
  readonly damaged: readonly string[]
  readonly takenAt: string | null
  /** Whether any file was selected, including accounts. */
  readonly hasFiles: boolean
}

/** Checks a generation's list, and its files below `prefix`, against their checksums. */
async function inspect(folder: CheckpointFolder, manifest: Manifest, prefix = ''): Promise<Inspection> {
  const totals = new Totals()
  const damaged: string[] = []
  let hasFiles = false
  for await (const file of manifest.files()) {
    if (!isBelow(prefix, file)) continue
    hasFiles = true
    const damage = await folder.damageOf(file)
    if (damage === undefined) totals.add(file)
    else damaged.push(damage)
  }
  const { takenAt = null } = (await manifest.header()) ?? {}
  return { totals, damaged: [...damaged, ...manifest.damage], takenAt, hasFiles }
}

interface IntactGeneration {
  readonly generation: number
  readonly takenAt: string | null
}

/** The newest generation from which everything below `prefix` can be restored. */
async function findIntact(folder: CheckpointFolder, prefix: string): Promise<IntactGeneration | undefined> {
  for (const [index, manifest] of folder.generations().entries()) {
    const { damaged, hasFiles, takenAt } = await inspect(folder, manifest, prefix)
    if (damaged.length === 0 && (hasFiles || prefix === '')) return { generation: index + 1, takenAt }
  }
  return undefined
}

function describeIntact(intact: IntactGeneration | undefined): string {
  if (intact === undefined) return '\nNo generation is intact.'
  const { generation, takenAt } = intact
  const date = takenAt === null ? '' : `, taken at ${takenAt},`
  return `\nGeneration ${generation}${date} is intact. To use it, add generation=${generation} to petrel client distrisearch restore.`
}

/** Checks every generation against its checksums. It needs no cluster. */
function verifyCheckpoints(path: string): Work {
  const folder = existingFolder(path)
  return async () => {
    const lines: string[] = []
    const generations = []
    for (const [index, manifest] of folder.generations().entries()) {
      const { totals, damaged, takenAt } = await inspect(folder, manifest)
      generations.push({ generation: index + 1, takenAt, files: totals.files, bytes: totals.bytes, damaged })
      const state = damaged.length === 0 ? `${totals.inWords} intact` : `damaged, with ${totals.inWords} readable`
      lines.push(`generation ${index + 1}  ${takenAt ?? 'date unknown'}  ${state}${section('Damaged', damaged)}`)
    }
    const intact = generations.find(({ damaged }) => damaged.length === 0)
    const advice = intact?.generation === 1 ? '' : describeIntact(intact)
    const outcome = generations.some(({ damaged }) => damaged.length > 0) ? 'no' : 'yes'
    return { outcome, text: lines.join('\n') + advice, document: { folder: path, generations } }
  }
}

interface Page {
  readonly files: readonly FileVersion[]
  readonly next?: string
}

export interface RestoreOptions {
  /** A file or folder, as NODE/PATH. Naming it also brings it back if it was deleted. */
  readonly only?: string | undefined
  /** Which checkpoint to restore, where 1 is the newest. */
  readonly generation?: number
  /** Replaces files that have changed, and brings back those that were deleted. */
  readonly overwrite?: boolean
}

/** Restores every intact file that the cluster lacks, and names those it leaves alone. */
export function restoreCheckpoint(path: string, options: RestoreOptions = {}): Work {
  const { only, generation = 1, overwrite = false } = options
  const folder = existingFolder(path)
  const manifest = folder.generations()[generation - 1]
  if (manifest === undefined)
    throw new UsageError('no-checkpoint', `${path} has only ${plural(folder.generations().length, 'generation')}.`)
  const prefix = only?.normalize().replace(/\/*$/, '/') ?? ''
  return async (client) => {
    const restored = new Totals()
    const names: Record<Restored, string[]> = { restored: [], changed: [], deleted: [], damaged: [] }
    let replaced = 0
    const secrets = await findSecrets(manifest)
    for await (const file of manifest.files()) {
      if (!isRestorable(file) || !isBelow(prefix, file) || secrets.has(nameOf(file))) continue
      // Rolling files back must not also bring back removed accounts and old passwords.
      const isForced = overwrite && (only !== undefined || !isOfSystem(file))
      const damage = await folder.damageOf(file)
      const undelete = isForced || only !== undefined
      const result = damage === undefined ? await restoreFile(client, folder, file, isForced, undelete) : 'damaged'
      names[result].push(damage ?? nameOf(file))
      if (result === 'restored') restored.add(file)
      else if (result !== 'damaged' && !isOfSystem(file)) replaced++
    }
    const { changed, deleted } = names
    const damaged = [...names.damaged, ...manifest.damage]
    if (only !== undefined && damaged.length + changed.length + deleted.length + names.restored.length === 0) {
      throw new NotDone(
        `${only} is not in generation ${generation} of ${path}. Choose another with generation=N.`,
        'no',
      )
    }
    const intact = damaged.length > 0 ? await findIntact(folder, prefix) : undefined
    return {
      outcome: damaged.length > 0 || (only !== undefined && changed.length > 0) ? 'no' : 'yes',
      text:
        `${restored.inWords} restored from ${path}` +
        section(
          'Kept, because the cluster has different content (name it and add overwrite=true to replace it)',
          changed,
        ) +
        section('Not restored, because it was deleted in the cluster (name it to bring it back)', deleted) +
        (secrets.size > 0
          ? `\nLeft out: ${plural(secrets.size, 'file')} with keys or with the data of a cluster`
          : '') +
        section('Damaged in the checkpoint', damaged) +
        (damaged.length > 0 ? describeIntact(intact) : ''),
      document: {
        folder: path,
        files: restored.files,
        bytes: restored.bytes,
        replaced,
        changed,
        deleted,
        damaged,
        ...(intact && { intactGeneration: intact.generation }),
      },
    }
  }
}

/** The names of the keys, and of Petrel's own files, that an earlier release stored from a watched folder. */
async function findSecrets(manifest: Manifest): Promise<ReadonlySet<string>> {
  const watched: FileName[] = []
  const byContent: FileName[] = []
  for await (const { node, path, content } of manifest.files()) {
    if (!isWatchedCopy({ node, path })) continue
    watched.push({ node, path })
    const head = Buffer.from(content?.text.slice(0, HEAD_BYTES) ?? '')
    if (secretIn(head, undefined) !== undefined) byContent.push({ node, path })
  }
  return new Set([...inPrivateFolders(watched), ...byContent].map(nameOf))
}

type Restored = 'restored' | 'changed' | 'deleted' | 'damaged'

async function restoreFile(
  client: NodeClient,
  folder: CheckpointFolder,
  saved: FileVersion,
  overwrite: boolean,
  undelete: boolean,
): Promise<Restored> {
  // This check only avoids uploading chunks needlessly. The node checks again when it stores the file.
  const current = await client.json<FileVersion>(`/api/replication/read/${resourceId(saved)}`).catch(() => undefined)
  if (current?.content?.hash === saved.content?.hash) return 'restored'
  if (current !== undefined && !overwrite) return 'changed'
  // Use a new upload id, because the cluster may be deleting the chunks of the original upload.
  const file = { ...saved, upload: yieldingUploadId(saved.upload) }
  await forEachChunk(file, async (piece, hash) => {
    const body = (await folder.piece(hash)) as NonNullable<RequestInit['body']>
    await client
      .json(`/api/restored/pieces/${piece}`, { method: 'PUT', body, isPreparation: true })
      .catch(explainMissingRoute)
  })
  const url = `/api/restored/files?overwrite=${overwrite}&undelete=${undelete}`
  const { isRestored, isDeleted } = await client.json<{ isRestored: boolean; isDeleted?: boolean }>(url, {
    method: 'POST',
    body: JSON.stringify(file),
  })
  return isRestored ? 'restored' : isDeleted === true ? 'deleted' : 'changed'
}

/** Workers have no backup routes. */
function explainMissingRoute(error: unknown): never {
  if (!(error instanceof NotDone) || error.outcome !== 'no') throw error
  throw new NotDone(`this address serves no backups (${error.message}). Use a node that serves clients`)
}

function existingFolder(path: string): CheckpointFolder {
  const folder = new CheckpointFolder(path)
  if (folder.generations().length > 0) return folder
  throw new UsageError('no-checkpoint', `${path}: there is no checkpoint in this folder.`)
}

function nameOf({ node, path }: FileName): string {
  return `${node}/${path}`
}

/** @param prefix a normalized NODE/PATH that ends with a slash, or the empty string for all files */
function isBelow(prefix: string, file: FileVersion): boolean {
  return `${nameOf(file).normalize()}/`.startsWith(prefix)
}

function section(heading: string, names: readonly string[]): string {
  return names.length === 0 ? '' : `\n${heading}:${names.map((name) => `\n  ${printable(name)}`).join('')}`
}

/** Processes each distinct chunk of a file, several at a time. */
async function forEachChunk(
  { upload, content }: FileVersion,
  work: (piece: string, hash: string) => Promise<void>,
): Promise<void> {
  const hashes = [...new Set(content?.pieces)]
  for (let first = 0; first < hashes.length; first += CONCURRENT_CHUNKS) {
    const some = hashes.slice(first, first + CONCURRENT_CHUNKS)
    const transfers = some.map((hash) => work(`${upload}/${hash}`, hash))
    // After a failure, no transfer may still be writing while the caller cleans up.
    await Promise.allSettled(transfers)
    await Promise.all(transfers)
  }
}
