import { createHash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type FileVersion, isOfSystem, fileKey } from '../../../nodes/distrisearch/files/version.ts'
import { syncFolder, syncWayTo } from '../../../runtime/disk/durable.ts'
import { makeFolder, makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import { entriesOf, protectNamedFolder } from '../../../runtime/disk/protect-folder.ts'
import { removeAtExit } from '../../../runtime/disk/remove-at-exit.ts'
import { lockDataDirectory } from '../../../runtime/host/data/data-lock.ts'
import { unlessMissing } from '../files/reading.ts'
import { Manifest, writeManifest } from './checkpoint-manifest.ts'
import { NotDone } from './node-client.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

export const GENERATIONS = 5

const OWN_ENTRY = /^(?:files\.jsonl|generations$|pieces$)/
const IGNORE_PATTERNS = ['/files.jsonl*', '/generations', '/pieces']

/**
 * Checkpoints on disk. `files.jsonl` lists the newest, `generations/` holds the lists before it, and all share `pieces/`,
 * named by their SHA-256. A new list is renamed into place once all its pieces are durable.
 */
export class CheckpointFolder {
  private readonly folder: string
  private readonly newest: string
  private readonly older: string
  private readonly pieces: string
  /** The files of the checkpoint being saved that no generation needs yet. */
  private readonly unfinished = new Set<string>()

  constructor(folder: string) {
    this.folder = folder
    this.newest = join(folder, 'files.jsonl')
    this.older = join(folder, 'generations')
    this.pieces = join(folder, 'pieces')
  }

  /** The saved checkpoints, newest first. */
  generations(): readonly Manifest[] {
    const paths = [this.newest, ...this.olderNumbers().map((number) => join(this.older, `${number}.jsonl`))]
    return paths.filter((path) => pathExists(path)).map((path) => new Manifest(path))
  }

  /** Reads a chunk. Returns undefined if it is missing or damaged, and throws if it cannot be read. */
  async piece(hash: string): Promise<Uint8Array | undefined> {
    const bytes = await unlessMissing(readFile(this.pathOf(hash)))
    return bytes !== undefined && sha256(bytes) === hash ? bytes : undefined
  }

  /** Returns what to list about a file that cannot be restored. An I/O error is named, because it may pass. */
  async damageOf({ node, path, content }: FileVersion): Promise<string | undefined> {
    const name = `${node}/${path}`
    try {
      for (const hash of new Set(content?.pieces)) if ((await this.piece(hash)) === undefined) return name
      return undefined
    } catch (error) {
      return `${name} (it may be intact, but cannot be read now: ${(error as Error).message})`
    }
  }

  async addPiece(hash: string, bytes: Uint8Array): Promise<void> {
    if (sha256(bytes) !== hash) throw new NotDone(`chunk ${hash} arrived damaged; run the command again`)
    const path = this.pathOf(hash)
    makeFolder(dirname(path))
    this.unfinished.add(`${path}.new`)
    // A damaged chunk that this one replaces belongs to an earlier generation.
    if (!pathExists(path)) this.unfinished.add(path)
    await writeFile(`${path}.new`, bytes, { mode: 0o600, flush: true })
    await rename(`${path}.new`, path)
  }

  /** Adds a generation. `files` must add the pieces of each file before it yields the file. */
  async save(cluster: string | undefined, files: AsyncIterable<FileVersion>): Promise<void> {
    // A folder that also holds other things, such as /tmp, keeps its mode.
    if (entriesOf(this.folder).every((name) => OWN_ENTRY.test(name))) makePrivateFolder(this.folder)
    protectNamedFolder(this.folder, IGNORE_PATTERNS)
    for (const folder of [this.older, this.pieces]) makePrivateFolder(folder)
    const lock = await lockDataDirectory(this.older)
    const next = new Manifest(`${this.newest}.new`)
    this.unfinished.add(next.path)
    const cancelRemoval = removeAtExit(this.unfinished)
    try {
      const headers = await Promise.all(this.generations().map((manifest) => manifest.header()))
      const owner = headers.find((header) => header?.cluster !== undefined)?.cluster
      if (owner !== undefined && owner !== cluster) throw this.foreign()
      await writeManifest(next.path, cluster, files)
      if (owner === undefined && !(await this.continuesNewest(next))) throw this.foreign()
      this.unfinished.clear()
      await this.rotate(next)
      await this.prune()
    } finally {
      for (const path of [...this.unfinished, next.path]) if (pathExists(path)) await rm(path)
      this.unfinished.clear()
      cancelRemoval()
      lock.unlock()
    }
  }

  private foreign(): NotDone {
    return new NotDone(
      `${this.folder} holds checkpoints of another cluster. They were kept; save to a different folder`,
    )
  }

  /** Whether the new checkpoint shares a file with the newest one. Used for format 1, which has no cluster id. */
  private async continuesNewest(next: Manifest): Promise<boolean> {
    const keys = new Set<string>()
    for await (const file of this.generations()[0]?.files() ?? [])
      if (!isOfSystem(file)) keys.add(fileKey(file) + file.content?.hash)
    if (keys.size === 0) return true
    for await (const file of next.files()) if (keys.has(fileKey(file) + file.content?.hash)) return true
    return false
  }

  private async rotate(next: Manifest): Promise<void> {
    for (const folder of [...this.pieceFolders(), this.pieces]) await syncFolder(folder)
    if (pathExists(this.newest))
      await rename(this.newest, join(this.older, `${(this.olderNumbers()[0] ?? 0) + 1}.jsonl`))
    await syncFolder(this.older)
    await rename(next.path, this.newest)
    await syncWayTo(this.newest)
  }

  private async prune(): Promise<void> {
    for (const { path } of this.generations().slice(GENERATIONS)) await rm(path)
    const used = new Set<string>()
    for (const manifest of this.generations()) {
      for await (const { content } of manifest.files()) for (const hash of content?.pieces ?? []) used.add(hash)
      // Delete nothing, because a damaged manifest may no longer list all the chunks that it needs.
      if (manifest.damage.length > 0) return
    }
    for (const folder of this.pieceFolders()) {
      for (const name of namesIn(folder, /^[\da-f]{64}/)) if (!used.has(name)) await rm(join(folder, name))
    }
  }

  private olderNumbers(): readonly number[] {
    return namesIn(this.older, /^\d+\.jsonl$/)
      .map((name) => Number.parseInt(name, 10))
      .sort((one, other) => other - one)
  }

  private pieceFolders(): readonly string[] {
    return namesIn(this.pieces, /^[\da-f]{2}$/).map((name) => join(this.pieces, name))
  }

  private pathOf(hash: string): string {
    return join(this.pieces, hash.slice(0, 2), hash)
  }
}

function namesIn(folder: string, pattern: RegExp): readonly string[] {
  return pathExists(folder) ? readdirSync(folder).filter((name) => pattern.test(name)) : []
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex')
}
