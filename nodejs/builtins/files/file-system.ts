import { posix } from 'node:path'
import type { FileAttributes } from '../../../sim/machine/kernel.ts'
import type { SimulatedDisk } from '../../../sim/node/disk.ts'
import type { File } from '../../../sim/node/file.ts'
import { finish, mixText } from '../../../sim/random/mix.ts'
import type { Program } from '../../host/program.ts'
import type { ProjectFiles } from '../../host/project-files.ts'
import { HOME } from '../../helpers/place.ts'
import type { Work } from '../later.ts'
import { asCall, Failure } from './failure.ts'
import { isInProc, type ProcEntry, procEntryAt } from './proc.ts'

export type Kind = 'file' | 'folder' | 'link' | 'device'

/** The result of looking up a path. */
export interface Entry {
  readonly kind: Kind
  readonly path: string
  /** Set if it is on the node's disk. */
  readonly file?: File | undefined
  /** The contents of an initial file that has not been changed. */
  readonly given?: Uint8Array | undefined
}

const FOLDERS = new Set(['/', HOME, '/root', '/tmp'])
const DEVICES = new Set(['/dev/null', '/dev/stdin', '/dev/stdout', '/dev/stderr'])
/** The calls that fail with their own operation on the disk. */
const USES_DISK = new Set([
  'read',
  'write',
  'ftruncate',
  'link',
  'symlink',
  'rename',
  'unlink',
  'rmdir',
  'scandir',
  'opendir',
])
const MAX_LINKS_FOLLOWED = 40
const MAX_NAME_BYTES = 255
const NOTHING = new Uint8Array(0)

/** The inode number of an initial file. */
export function inodeOf(path: string): number {
  return finish(mixText(0, path))
}

/**
 * The file system of one process, addressed by absolute paths. It has two layers: the node's disk, which is subject to
 * faults, and below it the initial files (the `files` option and the project). An initial file is copied to the disk
 * before its first change. A directory is stored as an empty file whose name ends with a slash.
 */
export class FileSystem {
  readonly program: Program
  private readonly project: ProjectFiles
  private readonly rootOnHost: string

  constructor(program: Program) {
    this.program = program
    this.rootOnHost = program.place.root.replaceAll('\\', '/')
    this.project = program.spec.project
  }

  get disk(): SimulatedDisk {
    return this.program.ctx.disk as SimulatedDisk
  }

  /** Runs `action` as one step of a thread pool job, and gives a failure the form of Node's errors. */
  *systemCall<Result>(syscall: string, action: () => Result, path: string, dest?: string): Work<Result> {
    yield { syscall }
    const call = (): Result => {
      this.exposeToErrors(syscall, dest ?? path)
      return action()
    }
    return asCall(syscall, call, path, dest)
  }

  /** Lets a `disk-error` fault fail a call that may neither read nor change the disk, such as `stat`. */
  exposeToErrors(syscall: string, path: string): void {
    if (!USES_DISK.has(syscall) && !isInProc(path) && !DEVICES.has(path)) this.disk.access('look up', path)
  }

  // ── Lookups ──────────────────────────────────────────────────────────────────────────────────────────────────

  absolute(name: string): string {
    return posix.resolve(this.program.cwd, name)
  }

  /** The absolute path without symbolic links. A link at its end is followed only if `follows` is set. */
  resolve(name: string, follows = true): string {
    if (name === '') throw new Failure('ENOENT')
    const parts = (name.startsWith('/') ? name : `${this.program.cwd}/${name}`).split('/')
    let path = ''
    let followed = 0
    for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
      if (Buffer.byteLength(part) > MAX_NAME_BYTES) throw new Failure('ENAMETOOLONG')
      if (this.isOnDisk(path)) throw new Failure('ENOTDIR')
      if (part === '' || part === '.') continue
      const next = part === '..' ? path.slice(0, Math.max(0, path.lastIndexOf('/'))) : this.canonical(`${path}/${part}`)
      const target = this.targetOf(next)
      if (target === undefined || (parts.length === 0 && !follows)) path = next
      else {
        if (++followed > MAX_LINKS_FOLLOWED) throw new Failure('ELOOP')
        if (target.startsWith('/')) path = ''
        parts.unshift(...target.split('/'))
      }
    }
    return path || '/'
  }

  /** Undefined unless there is a symbolic link at the path. */
  targetOf(path: string): string | undefined {
    const inProc = this.procEntryAt(path)
    return inProc?.kind === 'link' ? inProc.target : this.disk.fileAt(path)?.attributes?.target
  }

  private procEntryAt(path: string): ProcEntry | undefined {
    return isInProc(path) ? procEntryAt(this.program, path) : undefined
  }

  /** A path that leaves the project and comes back through the workspace must reach the same files. */
  private canonical(path: string): string {
    const { place } = this.program
    const isAlias = this.rootOnHost.endsWith(path) && place.overlaid(path)[0] === place.root
    return isAlias ? HOME : path
  }

  find(name: string, follows = true): Entry {
    const path = this.resolve(name, follows)
    return this.entryAt(path, this.mustExist(path))
  }

  entryAt(path: string, kind: Kind): Entry {
    const file = this.disk.fileAt(kind === 'folder' ? `${path}/` : path)
    return { kind, path, file, given: kind === 'file' && file === undefined ? this.given(path) : undefined }
  }

  /** Returns undefined if the path does not exist. */
  kindOf(path: string): Kind | undefined {
    const file = this.disk.fileAt(path)
    if (file !== undefined) return file.attributes?.target === undefined ? 'file' : 'link'
    if (isInProc(path)) return this.initialKind(path)
    if (this.initialKind(path) === 'file') return 'file'
    if (DEVICES.has(path)) return 'device'
    if (this.isFolder(path)) return 'folder'
    if (this.kindOf(posix.dirname(path)) === 'file') throw new Failure('ENOTDIR')
    return undefined
  }

  mustExist(path: string): Kind {
    const kind = this.kindOf(path)
    if (kind === undefined) throw new Failure('ENOENT')
    return kind
  }

  isFolder(path: string): boolean {
    const below = `${path}/`
    if (FOLDERS.has(path) || this.isOnDisk(below) || this.disk.list(below).length > 0) return true
    return this.initialKind(path) === 'folder'
  }

  /** Returns the contents without copying them. */
  contentOf({ kind, path, file, given }: Entry): Uint8Array {
    if (kind === 'folder') throw new Failure('EISDIR')
    if (path === '/dev/stdin') return Buffer.concat(this.program.input)
    if (kind === 'device') return NOTHING
    if (!isInProc(path)) this.disk.access('read', path)
    return file?.view() ?? given!
  }

  /** The names in a folder, sorted. */
  namesIn(path: string): readonly string[] {
    if (this.mustExist(path) !== 'folder') throw new Failure('ENOTDIR')
    const inProc = this.procEntryAt(path)
    if (inProc?.kind === 'folder') return inProc.names
    const below = path === '/' ? '/' : `${path}/`
    const namesOf = (paths: readonly string[]): string[] =>
      paths.filter((name) => name.startsWith(below)).map((name) => name.slice(below.length).split('/')[0]!)
    const { files, listsProject } = this.program.spec
    const initial = [
      ...namesOf([...files.keys()]),
      ...(path !== HOME || listsProject ? this.project.namesIn(path) : []),
    ]
    const unchanged = initial.filter((name) => this.initialKind(below + name) !== undefined)
    return [...new Set([...namesOf([...this.disk.list(below), ...FOLDERS]), ...unchanged])]
      .filter((name) => name !== '')
      .sort()
  }

  private given(path: string): Uint8Array {
    const inProc = this.procEntryAt(path)
    if (inProc?.kind === 'file') return Buffer.from(inProc.text)
    if (this.program.place.overlaid(path).length > 1 && !path.includes('/node_modules/'))
      this.program.doubt({
        problem: `read ${path.slice(1)} above its project, where several directories have one, and got the nearest.`,
        remedy: 'Set "cwd" to the root of the workspace to keep them apart.',
      })
    return this.program.spec.files.get(path) ?? this.project.read(path)
  }

  /** The kind of the initial file at a path. Undefined once it was copied to the disk, so that deletions last. */
  private initialKind(path: string): Kind | undefined {
    const { seeded } = this.disk
    const { files } = this.program.spec
    if (seeded?.has(path) || seeded?.has(`${path}/`)) return undefined
    if (files.has(path)) return 'file'
    if (isInProc(path)) return this.procEntryAt(path)?.kind
    return [...files.keys()].some((name) => name.startsWith(`${path}/`)) ? 'folder' : this.project.kindOf(path)
  }

  /** Copies an initial file, or a folder without its contents, to the disk. */
  private copyToDisk(path: string): void {
    if (FOLDERS.has(path) || isInProc(path) || this.isOnDisk(path) || this.isOnDisk(`${path}/`)) return
    const kind = this.initialKind(path)
    if (kind === undefined) return
    const file = kind === 'file' ? this.disk.seed(path, this.given(path)) : this.disk.seed(`${path}/`, NOTHING)
    file.attributes = { inode: inodeOf(path), madeMs: 0 }
  }

  private copyTreeToDisk(path: string): void {
    this.copyToDisk(path)
    if (this.isFolder(path)) for (const name of this.namesIn(path)) this.copyTreeToDisk(`${path}/${name}`)
  }

  /** The same entry with a file that can be changed or watched. */
  onDisk({ path, kind }: Entry): Entry {
    this.copyToDisk(path)
    return this.entryAt(path, kind)
  }

  private isOnDisk(path: string): boolean {
    return this.disk.fileAt(path) !== undefined
  }

  // ── Changes ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Creates an empty file, or with the suffix `/` a folder. */
  make(path: string, mode: number, suffix = ''): FileAttributes {
    const { disk, program } = this
    this.prepareChange(path)
    disk.link(path + suffix)
    const file = disk.fileAt(path + suffix)!
    const { wallClock } = program.ctx
    this.stamp(file, { mode: mode & ~program.umask, madeMs: wallClock, accessedMs: wallClock, modifiedMs: wallClock })
    this.renamed(path, file)
    return file.attributes!
  }

  makeFolder(path: string, mode: number): void {
    if (this.kindOf(path) !== undefined) throw new Failure('EEXIST')
    this.make(path, mode & 0o1777, '/')
  }

  symlink(target: string, path: string): void {
    if (target === '') throw new Failure('ENOENT')
    if (this.kindOf(path) !== undefined) throw new Failure('EEXIST')
    Object.assign(this.make(path, 0), { mode: 0o777, target })
  }

  link(entry: Entry, path: string): void {
    const { kind, file } = this.onDisk(entry)
    if (this.kindOf(path) !== undefined) throw new Failure('EEXIST')
    if (kind === 'folder') throw new Failure('EPERM')
    if (file === undefined) throw new Failure('EXDEV')
    this.prepareChange(path)
    this.disk.link(path, file)
    this.stamp(file, {})
    this.renamed(path, file)
  }

  rename(from: string, to: string): void {
    const { disk } = this
    const [kind, replaced] = [this.mustExist(from), this.kindOf(to)]
    if (from === to) return
    this.prepareChange(from)
    this.prepareChange(to)
    if (kind === 'folder' && disk.seeded?.has(`${from}/`)) this.copyTreeToDisk(from)
    const [moved, gone] = [from, to].map((path) => disk.fileAt(kind === 'folder' ? `${path}/` : path))
    if (kind !== 'folder') {
      if (replaced === 'folder') throw new Failure('EISDIR')
      // As in POSIX, a rename does nothing if both names are hard links to the same file.
      if (moved === gone) return
      disk.rename(from, to)
      this.stamp(moved, {})
    } else {
      if (to.startsWith(`${from}/`)) throw new Failure('EINVAL')
      if (replaced !== undefined && replaced !== 'folder') throw new Failure('ENOTDIR')
      if (replaced === 'folder' && this.namesIn(to).length > 0) throw new Failure('ENOTEMPTY')
      if (this.isOnDisk(`${from}/`)) disk.rename(`${from}/`, `${to}/`)
      else throw new Failure('EBUSY')
    }
    this.renamed(from, moved)
    this.renamed(to, gone ?? moved)
  }

  unlink(path: string): void {
    if (this.mustExist(path) === 'folder') throw new Failure('EISDIR')
    this.prepareChange(path)
    const file = this.disk.fileAt(path)
    this.disk.remove(path)
    this.stamp(file, {})
    this.renamed(path, file)
  }

  removeFolder(path: string): void {
    if (this.namesIn(path).length > 0) throw new Failure('ENOTEMPTY')
    this.copyToDisk(path)
    const file = this.disk.fileAt(`${path}/`)
    if (file === undefined) throw new Failure('EBUSY')
    this.disk.remove(`${path}/`)
    this.renamed(path, file)
  }

  /** Copies an initial file to the disk, or checks that the folder of a new one exists. */
  prepareChange(path: string): void {
    if (isInProc(path)) throw new Failure('EACCES')
    this.copyToDisk(path)
    if (this.isOnDisk(path) || this.isOnDisk(`${path}/`)) return
    if (this.mustExist(posix.dirname(path)) !== 'folder') throw new Failure('ENOTDIR')
  }

  change(file: File | undefined, values: Partial<FileAttributes>): void {
    const { disk, program } = this
    this.stamp(file, values)
    if (file !== undefined) for (const notice of disk.watchers) notice('change', disk.pathOf(file, '/'), file, program)
  }

  private stamp(file: File | undefined, values: Partial<FileAttributes>): void {
    if (file !== undefined)
      Object.assign(this.disk.attributesOf(file), values, { changedMs: this.program.ctx.wallClock })
  }

  /** Updates the modification time and notifies watchers. */
  touch(file: File | undefined): void {
    this.change(file, { modifiedMs: this.program.ctx.wallClock })
  }

  /** Updates the parent directory and notifies watchers after an entry is added or removed. */
  private renamed(path: string, file: File | undefined): void {
    const { disk, program } = this
    this.stamp(disk.fileAt(`${posix.dirname(path)}/`), { modifiedMs: program.ctx.wallClock })
    if (file !== undefined) for (const notice of disk.watchers) notice('rename', path, file, program)
  }
}
