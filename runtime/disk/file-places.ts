import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join, posix, relative, sep } from 'node:path'
import { writeDurably } from './durable.ts'
import { pathExists } from './io-error.ts'

/**
 * How a disk reads the names of its files. With `flat`, each name is a file of its own, as in simulation. With
 * `resolved`, `a//b` and `./a/b` mean `a/b`, as they did when releases up to 0.8 wrote the disk.
 */
export type FileNameRules = 'flat' | 'resolved'

/** The folder for the files whose names the file system cannot hold. */
const ESCAPED_FOLDER = '.petrel-names'
/** Beside each of these files is one with this suffix, which holds its name as JSON. */
const NAME_SUFFIX = '.name'
/** The limit of common file systems for one part of a path. */
const MAX_PART_BYTES = 255
/** Linux allows 4,096 bytes for a path, which must also hold the data directory. */
const MAX_PATH_BYTES = 3_072
/** NUL ends a path, and a lone surrogate has no UTF-8. Windows reserves more characters, and drops some at the end. */
const UNSTORABLE = process.platform === 'win32' ? /[\p{Cc}\p{Cs}<>:"\\|?*]|[. ]$/u : /[\0\p{Cs}]/u

export function nameUnder(rules: FileNameRules, name: string): string {
  if (rules === 'flat' || isPlain(name)) return name
  const resolved = posix.normalize(name).replace(/\/$/, '')
  return isPlain(resolved) ? resolved : name
}

/**
 * Decides where in a folder each file of a disk is. A file has its name as its path if the file system allows that.
 * Otherwise, as for `users/1` beside a file `users`, it is named by a hash.
 */
export class FilePlaces {
  private readonly folder: string
  private readonly escapedFolder: string
  /** The names that have a place in the escaped folder. Their files may not exist yet, or no longer. */
  private readonly escaped = new Set<string>()
  /** The escaped names that may have no file. Only these are looked up at a sync, however many files there are. */
  private readonly unchecked = new Set<string>()

  constructor(folder: string) {
    this.folder = folder
    this.escapedFolder = join(folder, ESCAPED_FOLDER)
    if (pathExists(this.escapedFolder)) this.loadNames()
  }

  /** The place of a file. Nothing is there if the file does not exist, but the place may be a folder or below a file. */
  find(name: string): string {
    return this.escaped.has(name) || !isPlain(name) ? this.escapedPlace(name) : join(this.folder, name)
  }

  /** The place at which to create or replace a file. */
  reserve(name: string): string {
    if (this.escaped.has(name) || (isPlain(name) && !isBlocked(join(this.folder, name)))) return this.find(name)
    const place = this.escapedPlace(name)
    // The name must be durable before a rename can move durable data here.
    writeDurably(place + NAME_SUFFIX, JSON.stringify(name))
    this.escaped.add(name)
    this.unchecked.add(name)
    return place
  }

  /** Call when a file has been removed, or renamed to another name. */
  vacated(name: string): void {
    if (this.escaped.has(name)) this.unchecked.add(name)
  }

  /** The names that begin with a prefix. Other folders are not scanned, since they can be large. */
  list(prefix: string): Set<string> {
    const names = new Set<string>()
    const folder = prefix.slice(0, Math.max(0, prefix.lastIndexOf('/')))
    if (folder === '' || isPlain(folder)) this.addPlainNames(join(this.folder, folder), prefix, names)
    for (const name of this.escaped) if (name.startsWith(prefix) && pathExists(this.escapedPlace(name))) names.add(name)
    return names
  }

  /** The names whose files are gone. Once that is durable, pass them to `release`. */
  takeUnused(): readonly string[] {
    const unused = [...this.unchecked].filter((name) => !pathExists(this.escapedPlace(name)))
    this.unchecked.clear()
    return unused
  }

  release(names: readonly string[]): void {
    for (const name of names) {
      const place = this.escapedPlace(name)
      // A file that was created and removed again during the sync must wait for the next one.
      if (this.unchecked.has(name) || pathExists(place)) continue
      rmSync(place + NAME_SUFFIX, { force: true })
      this.escaped.delete(name)
    }
  }

  private addPlainNames(folder: string, prefix: string, names: Set<string>): void {
    if (folder === this.escapedFolder || entryAt(folder) !== 'folder') return
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const place = join(folder, entry.name)
      const name = relative(this.folder, place).split(sep).join('/')
      if (!name.startsWith(prefix)) continue
      if (entry.isFile()) names.add(name)
      else if (entry.isDirectory()) this.addPlainNames(place, prefix, names)
    }
  }

  /** A name without a file is left from a removal, or was torn before its file was created. */
  private loadNames(): void {
    for (const entry of readdirSync(this.escapedFolder)) {
      if (!entry.endsWith(NAME_SUFFIX)) continue
      const nameFile = join(this.escapedFolder, entry)
      const text = readFileSync(nameFile, 'utf8')
      const hasFile = pathExists(nameFile.slice(0, -NAME_SUFFIX.length))
      const isWhole = entry === hashOf(text) + NAME_SUFFIX
      const name = isWhole ? (JSON.parse(text) as string) : undefined
      const hasMoved = name !== undefined && isPlain(name) && entryAt(join(this.folder, name)) === 'file'
      if (hasFile && name === undefined) throw new Error(`${nameFile} is damaged`)
      if (name === undefined || (hasMoved && !hasFile)) rmSync(nameFile)
      else this.escaped.add(name)
      if (name !== undefined && !hasFile) this.vacated(name)
    }
  }

  private escapedPlace(name: string): string {
    return join(this.escapedFolder, hashOf(JSON.stringify(name)))
  }
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}

/** Whether a file system can hold this name as a relative path, and would list it unchanged. */
function isPlain(name: string): boolean {
  const parts = name.split('/')
  return parts[0] !== ESCAPED_FOLDER && Buffer.byteLength(name) <= MAX_PATH_BYTES && parts.every(isPlainPart)
}

function isPlainPart(part: string): boolean {
  if (part === '' || part === '.' || part === '..') return false
  return Buffer.byteLength(part) <= MAX_PART_BYTES && !UNSTORABLE.test(part)
}

function isBlocked(place: string): boolean {
  const entry = entryAt(place)
  return entry === 'folder' || entry === 'below a file'
}

export function entryAt(place: string): 'file' | 'folder' | 'below a file' | 'nothing' {
  try {
    return statSync(place).isDirectory() ? 'folder' : 'file'
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') return 'nothing'
    if (code === 'ENOTDIR') return 'below a file'
    throw error
  }
}
