import { constants } from 'node:fs'
import type { Step } from '../later.ts'
import { Failure } from './failure.ts'
import type { Entry, FileSystem } from './file-system.ts'

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants
const FIRST_DESCRIPTOR = 20
/** Simulated files are held in memory. */
const MAX_FILE_BYTES = 2 ** 30

/** An open file. It stays usable when any process renames or removes it. */
export interface OpenFile extends Entry {
  /** The path as the program gave it, for reports. */
  readonly name: string
  readonly flags: number
  /** Where the next read or write begins. */
  at: number
}

/** The files that a program has open, by number. */
export class Descriptors {
  private readonly files: FileSystem
  private readonly table = new Map<number, OpenFile>(
    ['/dev/stdin', '/dev/stdout', '/dev/stderr'].map((path, descriptor) => [
      descriptor,
      { kind: 'device', path, name: path, flags: O_RDWR, at: 0 },
    ]),
  )

  constructor(files: FileSystem) {
    this.files = files
  }

  open(name: string, flags: number, mode: number): number {
    const { files } = this
    const has = (bits: number): boolean => (flags & bits) !== 0
    const isExclusive = has(O_CREAT) && has(O_EXCL)
    const path = files.resolve(name, !isExclusive && !has(O_NOFOLLOW))
    const kind = files.kindOf(path)
    const writes = has(O_RDWR | O_WRONLY)
    if (kind !== undefined && isExclusive) throw new Failure('EEXIST')
    if (kind === 'link') throw new Failure('ELOOP')
    if ((kind === 'folder' || name.endsWith('/')) && (writes || has(O_CREAT))) throw new Failure('EISDIR')
    if (kind === undefined && !has(O_CREAT)) throw new Failure('ENOENT')
    if (kind !== 'folder' && has(O_DIRECTORY)) throw new Failure('ENOTDIR')
    if (kind === undefined) files.make(path, mode)
    else if (writes && kind === 'file') files.prepareChange(path)
    const open: OpenFile = { ...files.entryAt(path, kind ?? 'file'), name, flags, at: 0 }
    if (kind === 'file' && writes && has(O_TRUNC)) this.truncate(open, 0)
    // As on Linux, use the lowest free descriptor.
    let descriptor = FIRST_DESCRIPTOR
    while (this.table.has(descriptor)) descriptor++
    this.table.set(descriptor, open)
    return descriptor
  }

  close(descriptor: number): void {
    if (!this.table.delete(descriptor)) throw new Failure('EBADF')
  }

  find(descriptor: number): OpenFile | undefined {
    return this.table.get(descriptor)
  }

  file(descriptor: number): OpenFile {
    const open = this.table.get(descriptor)
    if (open === undefined) throw new Failure('EBADF')
    // An initial file that was opened for reading may have been copied to the disk since.
    const file = open.given && this.files.disk.seeded?.get(open.path)
    return file === undefined ? open : Object.assign(open, { file, given: undefined })
  }

  /** Returns the bytes without copying them. */
  read(open: OpenFile, length: number, position: number | null): Uint8Array {
    if ((open.flags & O_WRONLY) !== 0) throw new Failure('EBADF')
    const from = position ?? open.at
    const bytes = this.files.contentOf(open).subarray(from, from + length)
    if (position === null) open.at += bytes.length
    return bytes
  }

  /** Returns true if the file was opened for synchronous I/O, so that the write is not complete before a sync. */
  write(open: OpenFile, bytes: Uint8Array, position: number | null): boolean {
    const { disk, program } = this.files
    const { file, path, flags } = open
    if ((flags & (O_RDWR | O_WRONLY)) === 0) throw new Failure('EBADF')
    const { stdout, stderr } = program.process as unknown as NodeJS.Process
    if (path === '/dev/stdout' || path === '/dev/stderr') (path === '/dev/stdout' ? stdout : stderr).write(bytes)
    if (file === undefined || bytes.length === 0) return false
    const appends = (flags & O_APPEND) !== 0
    const at = appends ? file.length : (position ?? open.at)
    if (at + bytes.length > MAX_FILE_BYTES) throw new Failure('EFBIG')
    if (appends) disk.append(path, bytes, file)
    else disk.write(path, at, bytes, file)
    this.files.touch(file)
    if (position === null) open.at = at + bytes.length
    return (flags & (O_SYNC | O_DSYNC)) !== 0
  }

  truncate({ file, path, flags }: OpenFile, length: number): void {
    const { disk } = this.files
    if (file === undefined || (flags & (O_RDWR | O_WRONLY)) === 0) throw new Failure('EINVAL')
    if (length > MAX_FILE_BYTES) throw new Failure('EFBIG')
    if (length > file.length) disk.write(path, file.length, new Uint8Array(length - file.length), file)
    else disk.truncate(path, length, file)
    this.files.touch(file)
  }

  /** The step that makes a file durable. Its value is an error code, or undefined on success. */
  syncStep(descriptor: number): Step {
    const { program, disk } = this.files
    const targetOf = ({ kind, path, file }: OpenFile): [string, object | undefined] => {
      if (kind !== 'folder') return [path, file]
      const folder = path.replace(/\/?$/, '/')
      return [file === undefined ? folder : disk.pathOf(file, folder), file]
    }
    return {
      syscall: 'fsync',
      block: () => {
        const open = this.find(descriptor)
        if (open === undefined) return 'EBADF'
        return open.kind === 'device' || program.ctx.kernel.syncFileBlocking(...targetOf(open)) ? undefined : 'EIO'
      },
      wait: (resume) => {
        const open = this.find(descriptor)
        if (open === undefined) {
          process.nextTick(resume, 'EBADF')
          return
        }
        const request = program.nextNumber()
        program.references++
        program.listen(`sync ${request}`, (event) => {
          program.references--
          program.listen(`sync ${request}`, undefined)
          resume(event.kind === 'synced' && event.failed ? 'EIO' : undefined)
        })
        program.ctx.kernel.syncFile(request, ...targetOf(open))
      },
    }
  }
}
