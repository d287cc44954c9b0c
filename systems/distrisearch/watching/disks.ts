import { readFile, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { unlessMissing } from '../files/reading.ts'
import type { WatchedFile } from './watched-file.ts'

/** The device and inode of the watched folder, which is '', and of each mount point inside it, with a trailing slash. */
export type Places = Readonly<Record<string, string>>

/**
 * Tells a deleted file from one whose disk is away. An unmounted disk leaves no folder, or an empty one with another device
 * or inode.
 */
export class Disks {
  private readonly root: string
  private readonly save: (places: Places) => void
  /** Where the known files were found. */
  private readonly accepted: Map<string, string>
  /** What is at those paths now. A folder that is missing has no entry. */
  private readonly current = new Map<string, string>()

  /** @param save must make the places durable. It is called before any file of a new place is reported. */
  constructor(root: string, known: Places, save: (places: Places) => void) {
    this.root = root
    this.accepted = new Map(Object.entries(known))
    this.save = save
  }

  get folders(): readonly string[] {
    return [...new Set(['', ...this.accepted.keys()])]
  }

  /** Looks at each folder again. Returns whether any has changed. */
  async refresh(): Promise<boolean> {
    let hasChanged = false
    for (const folder of this.folders) {
      const place = await this.placeNow(folder)
      hasChanged ||= place !== this.current.get(folder)
      if (place === undefined) this.current.delete(folder)
      else this.current.set(folder, place)
    }
    return hasChanged
  }

  /** Whether the folder is missing, or is another one than that of the known files. */
  isAbsent(folder: string): boolean {
    return !this.current.has(folder) || this.current.get(folder) !== this.accepted.get(folder)
  }

  isMissing(folder: string): boolean {
    return !this.current.has(folder)
  }

  /** Takes whatever is at the path now as the home of its files. */
  accept(folder: string, isMounted: boolean): void {
    const place = this.current.get(folder)
    if (place !== undefined && (folder === '' || isMounted)) this.accepted.set(folder, place)
    else this.accepted.delete(folder)
    this.save(Object.fromEntries(this.accepted))
  }

  addMountPoint(folder: string, place: string): void {
    if (this.accepted.has(folder)) return
    this.current.set(folder, place)
    this.accept(folder, true)
  }

  /** The current place of the innermost disk that holds this path. */
  placeOf(path: string): string | undefined {
    const [innermost] = this.foldersAround(path).sort((one, other) => other.length - one.length)
    return this.current.get(innermost!)
  }

  /** A file that was written to a bare mount point is not away, although the disk is. */
  isAway({ path, place }: WatchedFile): boolean {
    const isFoundHere = (folder: string): boolean => place !== undefined && place === this.current.get(folder)
    return this.foldersAround(path).some((folder) => this.isAbsent(folder) && !isFoundHere(folder))
  }

  /** Whether a disk around this path has come or gone since the last `refresh`. */
  async hasChangedAround(path: string): Promise<boolean> {
    for (const folder of this.foldersAround(path)) {
      if ((await this.placeNow(folder)) !== this.current.get(folder)) return true
    }
    return false
  }

  private foldersAround(path: string): string[] {
    return this.folders.filter((folder) => path.startsWith(folder))
  }

  /** A disk that fails counts as away. The scan reports the error. */
  private placeNow(folder: string): Promise<string | undefined> {
    return stat(join(this.root, folder)).then(placeOf, () => undefined)
  }
}

export function placeOf({ dev, ino }: { readonly dev: number; readonly ino: number }): string {
  return `${dev}:${ino}`
}

/** The real paths of Linux's mount points. They include bind mounts, which have the device of their parent. */
export async function listMountPoints(): Promise<ReadonlySet<string>> {
  const table = process.platform === 'linux' ? await unlessMissing(readFile('/proc/self/mountinfo', 'utf8')) : undefined
  const escapedPaths = (table ?? '').split('\n').flatMap((line) => line.split(' ')[4] ?? [])
  const unescape = (_: string, octal: string): string => String.fromCharCode(Number.parseInt(octal, 8))
  return new Set(escapedPaths.map((path) => path.replaceAll(/\\([0-7]{3})/g, unescape)))
}

export async function isMountPoint(realPath: string, listed: ReadonlySet<string>): Promise<boolean> {
  if (listed.has(realPath)) return true
  const [own, parent] = await Promise.all([stat(realPath), stat(dirname(realPath))])
  return own.dev !== parent.dev
}
