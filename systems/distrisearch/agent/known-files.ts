import { closeSync, existsSync, openSync, readFileSync, renameSync, writeFileSync, writeSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import type { WatchedFile } from '../watching/watched-file.ts'

/** The last stored version of a file. */
export interface KnownFile extends WatchedFile {
  readonly revision: number
  /** True if some of the file's text is not searchable. */
  readonly hasProblem?: boolean
}

/** The watched folder's path, and its device and inode. */
export interface KnownFolder {
  readonly folder: string
  readonly place?: string | undefined
}

type Line = KnownFolder | KnownFile | { readonly gone: string }

/** The log is compacted once it has this many obsolete lines. */
const MAX_OBSOLETE_LINES = 10_000

/**
 * An append-only log of the watched files that are stored in the ring, so that only changes are sent after a restart.
 * Losing a line only causes its file to be sent again.
 */
export class KnownFiles {
  readonly files = new Map<string, KnownFile>()
  private folder: KnownFolder | undefined
  private readonly path: string
  private output: number
  private lines = 0

  constructor(path: string) {
    this.path = path
    makePrivateFolder(dirname(path))
    if (existsSync(path)) for (const line of readFileSync(path, 'utf8').split('\n')) this.replay(line)
    this.output = this.rewrite()
  }

  /** The folder that the files belong to. Undefined until one has been watched. */
  get origin(): KnownFolder | undefined {
    return this.folder
  }

  set origin(folder: KnownFolder | undefined) {
    if (folder === undefined) return
    this.folder = folder
    this.append(folder)
  }

  add(file: KnownFile): void {
    this.files.set(file.path, file)
    this.append(file)
  }

  remove(path: string): void {
    this.files.delete(path)
    this.append({ gone: path })
  }

  close(): void {
    closeSync(this.output)
  }

  private replay(text: string): void {
    let line: Line
    try {
      line = JSON.parse(text) as Line
    } catch {
      // A torn last line.
      return
    }
    if ('folder' in line) this.folder = line
    else if ('gone' in line) this.files.delete(line.gone)
    else this.files.set(line.path, line)
  }

  private append(line: Line): void {
    if (this.lines - this.files.size > MAX_OBSOLETE_LINES) {
      closeSync(this.output)
      this.output = this.rewrite()
      return
    }
    this.lines++
    writeSync(this.output, `${JSON.stringify(line)}\n`)
  }

  private rewrite(): number {
    const lines: readonly Line[] = [...(this.folder === undefined ? [] : [this.folder]), ...this.files.values()]
    writeFileSync(`${this.path}.new`, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    renameSync(`${this.path}.new`, this.path)
    this.lines = lines.length
    return openSync(this.path, 'a')
  }
}

export function knownFilesPath(dataDirectory: string): string {
  return join(dataDirectory, 'watched', 'files')
}

/** True if this is the folder that the node watched last. */
export function hasWatched(dataDirectory: string, folder: string): boolean {
  const path = knownFilesPath(dataDirectory)
  const origins = existsSync(path)
    ? readFileSync(path, 'utf8')
        .split('\n')
        .filter((line) => line.startsWith('{"folder":'))
    : []
  return origins.at(-1)?.startsWith(`{"folder":${JSON.stringify(resolve(folder))}`) === true
}
