import { DiskError, type Disk } from '../../../sim/machine/machine.ts'
import { Hasher, type Fingerprint } from '../fingerprints/fingerprint.ts'

/** An immutable snapshot of a disk's files. */
export type Files = ReadonlyMap<string, Uint8Array>

/**
 * A disk as a list of versions, from the durable one to the one that reads see. A write appends a version, a sync drops
 * earlier ones, and a power loss can leave any of them. Versions are immutable, so forking is free.
 */
export interface DiskState {
  readonly versions: readonly Files[]
  /** How many non-durable writes have been executed. The rest wait for a sync. */
  readonly carriedOut: number
  /** How many of them the sync in progress covers. */
  readonly syncing: number
}

const NOTHING = new Uint8Array(0)
const hasher = new Hasher({ unordered: true })
const known = new WeakMap<Files, Fingerprint>()

export function newDisk(image: Files = new Map()): DiskState {
  return { versions: [image], carriedOut: 0, syncing: 0 }
}

/** Hashes every version that may still become visible, ignoring the order of files. */
export function diskFingerprint({ versions, carriedOut, syncing }: DiskState): readonly Fingerprint[] {
  return [hasher.of(carriedOut, syncing), ...versions.map(filesFingerprint)]
}

function filesFingerprint(files: Files): Fingerprint {
  let fingerprint = known.get(files)
  if (fingerprint === undefined) {
    fingerprint = hasher.of(files)
    known.set(files, fingerprint)
  }
  return fingerprint
}

/** Executes the next queued write. */
export function carryOut(disk: DiskState): DiskState {
  return { ...disk, carriedOut: disk.carriedOut + 1 }
}

/** Starts a sync that covers all executed writes. */
export function beginSync(disk: DiskState): DiskState {
  return { ...disk, syncing: disk.carriedOut }
}

export function completeSync({ versions, carriedOut, syncing }: DiskState): DiskState {
  return { versions: versions.slice(syncing), carriedOut: carriedOut - syncing, syncing: 0 }
}

/** Returns the disk after a process kill. Writes queued behind a sync are lost; the page cache survives. */
export function killed({ versions, carriedOut }: DiskState): DiskState {
  return { versions: versions.slice(0, carriedOut + 1), carriedOut, syncing: 0 }
}

/** The disk after a power loss that only the first `kept` non-durable writes survive. */
export function powerLost({ versions }: DiskState, kept: number): DiskState {
  return newDisk(versions[kept])
}

/** The disk during one handler call. Reads see earlier writes, and each write is reported to `wrote`. */
export class DiskDraft implements Disk {
  readonly added: Files[] = []
  private files: Files
  private readonly host: { wrote(): void; synced(): void; read(): void }

  constructor(disk: DiskState, host: { wrote(): void; synced(): void; read(): void }) {
    this.files = disk.versions.at(-1)!
    this.host = host
  }

  read(path: string): Uint8Array | undefined {
    this.host.read()
    return this.files.get(path)?.slice()
  }

  list(prefix = ''): readonly string[] {
    this.host.read()
    return [...this.files.keys()].filter((path) => path.startsWith(prefix)).sort()
  }

  append(path: string, bytes: Uint8Array): void {
    this.write(path, this.files.get(path)?.length ?? 0, bytes)
  }

  write(path: string, offset: number, bytes: Uint8Array): void {
    const old = this.files.get(path) ?? NOTHING
    const content = new Uint8Array(Math.max(old.length, offset + bytes.length))
    content.set(old)
    content.set(bytes, offset)
    this.change((files) => files.set(path, content))
  }

  truncate(path: string, length: number): void {
    const old = this.existing(path)
    if (length < old.length) this.change((files) => files.set(path, old.slice(0, length)))
  }

  rename(from: string, to: string): void {
    const content = this.existing(from)
    this.change((files) => {
      files.delete(from)
      files.set(to, content)
    })
  }

  remove(path: string): void {
    this.existing(path)
    this.change((files) => files.delete(path))
  }

  durableLength(): number {
    return Infinity
  }

  freeBytes(): number {
    return Infinity
  }

  sync(): void {
    this.host.synced()
  }

  private existing(path: string): Uint8Array {
    const content = this.files.get(path)
    if (content === undefined) throw new DiskError('ENOENT', path)
    return content
  }

  private change(edit: (files: Map<string, Uint8Array>) => void): void {
    const files = new Map(this.files)
    edit(files)
    this.files = files
    this.added.push(files)
    this.host.wrote()
  }
}
