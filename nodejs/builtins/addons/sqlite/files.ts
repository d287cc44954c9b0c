import type crypto from 'node:crypto'
import type fs from 'node:fs'
import { posix } from 'node:path'
import { refusal } from '../../../host/errors.ts'
import type { AddonHost } from '../adapter.ts'

/** SQLite's result codes, negated as vfs.c expects. */
export const IOERR = -10
export const SHORT_READ = -522
const [BUSY, FULL, CANTOPEN] = [-5, -13, -14]
const ERROR_CODES: Readonly<Record<string, number>> = {
  open: CANTOPEN,
  read: -266,
  write: -778,
  sync: -1034,
  truncate: -1546,
  remove: -2570,
}
const OPEN = { readWrite: 0x2, create: 0x4, deleteOnClose: 0x8, mainDatabase: 0x100, anyJournal: 0x84800 }
const LOCK = { shared: 1, reserved: 2, pending: 3, exclusive: 4 }
const INDEX_LOCK = { release: 1, exclusive: 8 }
const { Date: HostDate } = globalThis

interface OpenFile {
  readonly owner: SqliteFiles
  readonly fd: number
  readonly path: string
  readonly inode: number
  /** Like SQLite's Unix layer, the first sync of a journal also syncs its directory. */
  syncsDirectory: boolean
  lock: number
  /** Identifies the latest write transaction. */
  transaction?: object | undefined
  /** The address of the index of the write-ahead log, and bit masks of the locks held on it. */
  index?: { readonly address: number; shared: number; exclusive: number } | undefined
}

/** The open files of each disk. They are not per process, because processes on one host see each other's locks. */
const openFiles = new WeakMap<object, Set<OpenFile>>()
const databases = new WeakMap<object, Set<string>>()

/** The paths of all databases that have ever been opened on a disk. */
export function databasesOn(disk: object): readonly string[] {
  return [...(databases.get(disk) ?? [])]
}

/** The open write transactions. With a write-ahead log, the lock on the file itself says nothing about them. */
export function writersOn(disk: object): readonly object[] {
  return [...(openFiles.get(disk) ?? [])]
    .filter(({ lock, index }) => (index === undefined ? lock >= LOCK.reserved : index.exclusive !== 0))
    .flatMap(({ transaction }) => transaction ?? [])
}

/** Implements SQLite's file operations on one program's simulated disk. native/vfs.c calls it. */
export class SqliteFiles {
  /** The latest error of the simulated disk. */
  diskError: unknown
  private readonly host: AddonHost
  private readonly fs: typeof fs
  private readonly own = new Map<number, OpenFile>()
  private readonly onDisk: Set<OpenFile>
  private lastId = 0
  private isBlockedByOtherProcess = false

  constructor(host: AddonHost) {
    const { disk } = host.program.ctx
    this.host = host
    // A copy, because a program that patches fs does not affect native code.
    this.fs = { ...(host.builtin('fs') as typeof fs) }
    this.onDisk = openFiles.get(disk) ?? new Set()
    openFiles.set(disk, this.onDisk)
  }

  handle(call: string, id: number, a: number, b: number, bytes: Buffer): number {
    try {
      return (id === 0 ? this.onSystem(call, a, bytes) : this.onFile(call, id, a, b, bytes)) ?? 0
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException
      if (syscall === undefined) throw error
      this.diskError = error
      return code === 'ENOSPC' && call === 'write' ? FULL : (ERROR_CODES[call] ?? IOERR)
    }
  }

  releaseLocks(): void {
    for (const file of this.own.values()) this.onDisk.delete(file)
  }

  private onSystem(call: string, value: number, bytes: Buffer): number | void {
    switch (call) {
      case 'open':
        return this.open(bytes.toString(), value)
      case 'remove':
        this.fs.rmSync(bytes.toString(), { force: true })
        return value === 0 ? 0 : this.syncDirectoryOf(bytes.toString())
      case 'exists': {
        const stats = this.fs.statSync(bytes.toString(), { throwIfNoEntry: false })
        return Number(stats !== undefined && (stats.size > 0 || !stats.isFile()))
      }
      case 'resolve': {
        const path = posix.resolve(this.host.program.cwd, bytes.toString('utf8', 0, bytes.indexOf(0)))
        const real = this.fs.existsSync(path) ? this.fs.realpathSync(path) : path
        return Buffer.byteLength(real) < bytes.length ? bytes.write(`${real}\0`) : CANTOPEN
      }
      case 'random':
        return (this.host.builtin('crypto') as typeof crypto).randomFillSync(bytes).length
      case 'now':
        return Math.floor(this.host.program.ctx.wallClock)
      case 'localSeconds':
        return value - new HostDate(value * 1000).getTimezoneOffset() * 60
      case 'sleep':
        // In production the other process would run meanwhile, so SQLITE_BUSY would be a false failure.
        if (this.isBlockedByOtherProcess)
          throw refusal(
            "waiting for another process's SQLite lock",
            'Do not await inside a transaction, or set the busy timeout to 0 and retry after a timer.',
          )
        return value
      default:
        throw new Error(`Unknown SQLite call ${call}`)
    }
  }

  private onFile(call: string, id: number, a: number, b: number, bytes: Buffer): number | void {
    const file = this.own.get(id)!
    switch (call) {
      case 'close':
        this.own.delete(id)
        this.onDisk.delete(file)
        return this.fs.closeSync(file.fd)
      case 'read':
        return this.fs.readSync(file.fd, bytes.fill(0), 0, bytes.length, a) < bytes.length ? SHORT_READ : 0
      case 'write':
        for (let done = 0; done < bytes.length;)
          done += this.fs.writeSync(file.fd, bytes, done, bytes.length - done, a + done)
        return 0
      case 'truncate':
        return this.fs.ftruncateSync(file.fd, a)
      case 'sync':
        this.fs.fsyncSync(file.fd)
        if (file.syncsDirectory) this.syncDirectoryOf(file.path)
        file.syncsDirectory = false
        return 0
      case 'committed':
        // In exclusive locking mode, the lock outlasts the commit.
        file.transaction = undefined
        return this.host.program.ctx.kernel.committed?.(file.path)
      case 'size':
        return this.fs.fstatSync(file.fd).size
      case 'lock':
        return this.lock(file, a)
      case 'unlock':
        file.lock = Math.min(file.lock, a)
        return 0
      case 'isReserved':
        return Number([file, ...this.othersOn(file)].some(({ lock }) => lock >= LOCK.reserved))
      case 'attachIndex':
        file.index = {
          address: this.othersOn(file).find(({ index }) => index)?.index?.address ?? a,
          shared: 0,
          exclusive: 0,
        }
        return file.index.address
      case 'detachIndex':
        file.index = undefined
        return 0
      case 'lockIndex':
        return this.lockIndex(file, a, b)
      default:
        throw new Error(`Unknown SQLite call ${call}`)
    }
  }

  private open(name: string, flags: number): number {
    const { O_RDWR, O_CREAT } = this.fs.constants
    const has = (flag: number): boolean => (flags & flag) !== 0
    const path = name || `/tmp/sqlite-${this.host.program.nextNumber()}`
    const fd = this.fs.openSync(path, (has(OPEN.readWrite) ? O_RDWR : 0) | (has(OPEN.create) ? O_CREAT : 0), 0o644)
    const syncsDirectory = has(OPEN.create) && has(OPEN.anyJournal)
    const file: OpenFile = { owner: this, fd, path, inode: this.fs.fstatSync(fd).ino, syncsDirectory, lock: 0 }
    if (has(OPEN.deleteOnClose)) this.fs.unlinkSync(path)
    const { disk } = this.host.program.ctx
    if (has(OPEN.mainDatabase)) databases.set(disk, (databases.get(disk) ?? new Set<string>()).add(path))
    this.own.set(++this.lastId, file)
    this.onDisk.add(file)
    return this.lastId
  }

  private syncDirectoryOf(path: string): void {
    const fd = this.fs.openSync(posix.dirname(path), 'r')
    try {
      this.fs.fsyncSync(fd)
    } finally {
      this.fs.closeSync(fd)
    }
  }

  private lock(file: OpenFile, level: number): number {
    if (level <= file.lock) return 0
    const conflicting = level === LOCK.shared ? LOCK.pending : level === LOCK.reserved ? LOCK.reserved : LOCK.shared
    // A writer that waits for readers keeps new ones out.
    if (level === LOCK.exclusive && file.lock === LOCK.reserved) file.lock = LOCK.pending
    if (this.isBlocked(file, ({ lock }) => lock >= conflicting)) return BUSY
    file.lock = level
    if (level === LOCK.reserved) file.transaction = {}
    return 0
  }

  private lockIndex(file: OpenFile, mask: number, flags: number): number {
    const held = file.index
    if (held === undefined) return IOERR
    const isExclusive = (flags & INDEX_LOCK.exclusive) !== 0
    const conflicts = ({ index }: OpenFile): boolean =>
      index !== undefined && (mask & (index.exclusive | (isExclusive ? index.shared : 0))) !== 0
    if ((flags & INDEX_LOCK.release) !== 0) {
      held.shared &= ~mask
      held.exclusive &= ~mask
    } else if (this.isBlocked(file, conflicts)) return BUSY
    else held[isExclusive ? 'exclusive' : 'shared'] |= mask
    if (isExclusive) file.transaction = {}
    return 0
  }

  private isBlocked(file: OpenFile, conflicts: (other: OpenFile) => boolean): boolean {
    const blockers = this.othersOn(file).filter(conflicts)
    if (blockers.length > 0)
      this.isBlockedByOtherProcess = blockers.every(({ owner }) => owner.host.program !== this.host.program)
    return blockers.length > 0
  }

  private othersOn(file: OpenFile): readonly OpenFile[] {
    return [...this.onDisk].filter((other) => other !== file && other.inode === file.inode)
  }
}
