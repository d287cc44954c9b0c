import { constants, type Stats, statSync } from 'node:fs'
import type { SimulatedDisk } from '../../../sim/node/disk.ts'
import { type Entry, inodeOf } from './file-system.ts'

const TYPE_BITS = {
  file: constants.S_IFREG,
  folder: constants.S_IFDIR,
  link: constants.S_IFLNK,
  device: constants.S_IFCHR,
}
const REAL = { number: statSync('/'), bigint: statSync('/', { bigint: true }) }
/** The timestamp of files that no program has written: the start of the simulation. */
const BEGAN_MS = 1_700_000_000_000
const FOLDER_BYTES = 4096

export interface StatsOptions {
  readonly bigint?: boolean
  readonly throwIfNoEntry?: boolean
}

export function statsOf(disk: SimulatedDisk, { kind, path, file, given }: Entry, options?: StatsOptions | null): Stats {
  const attributes = file && disk.attributesOf(file)
  const size =
    kind === 'folder'
      ? FOLDER_BYTES
      : kind === 'link'
        ? Buffer.byteLength(attributes?.target ?? '')
        : ((file ?? given)?.length ?? 0)
  const fields: Record<string, number> = {
    dev: 1,
    ino: attributes?.inode ?? inodeOf(path),
    mode: TYPE_BITS[kind] | (attributes?.mode ?? (kind === 'folder' ? 0o755 : 0o644)),
    nlink: file === undefined || kind === 'folder' ? 1 : disk.linksOf(file, path),
    uid: attributes?.uid ?? 0,
    gid: attributes?.gid ?? 0,
    rdev: 0,
    size,
    blksize: 4096,
    blocks: Math.ceil(size / 4096) * 8,
    atimeMs: attributes?.accessedMs ?? BEGAN_MS,
    mtimeMs: attributes?.modifiedMs ?? BEGAN_MS,
    ctimeMs: attributes?.changedMs ?? BEGAN_MS,
    birthtimeMs: attributes?.madeMs || BEGAN_MS,
  }
  return likeReal(fields, options?.bigint === true)
}

/** What `watchFile` reports for a file that does not exist. */
export function missingStats(options: StatsOptions): Stats {
  return likeReal({}, options.bigint === true)
}

/** What `statfs` reports: 64 GiB of ext4, half of it free, unless the disk has a capacity. */
export function fileSystemStats(disk: SimulatedDisk, options?: StatsOptions): object {
  // A capacity is counted in bytes, so blocks of one byte report it exactly.
  const { bsize, blocks, bfree } =
    disk.capacityBytes === Infinity
      ? { bsize: 4096, blocks: 1 << 24, bfree: 1 << 23 }
      : { bsize: 1, blocks: disk.capacityBytes, bfree: disk.freeBytes() }
  const fields = {
    type: 0xef53,
    bsize,
    blocks,
    bfree,
    bavail: bfree,
    files: 1 << 22,
    ffree: 1 << 21,
  }
  if (options?.bigint !== true) return fields
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, BigInt(value)]))
}

/** Node has no public constructor for stats, so this copies the shape of a real instance. */
function likeReal(fields: Readonly<Record<string, number>>, isBigint: boolean): Stats {
  const real = isBigint ? REAL.bigint : REAL.number
  const stats = Object.create(Object.getPrototypeOf(real) as object) as Record<string, unknown>
  for (const name of Object.keys(real)) {
    const ms = fields[name.replace(/Ns$/, 'Ms')] ?? fields[`${name}Ms`] ?? 0
    if (name.endsWith('Ns')) stats[name] = BigInt(Math.round(ms * 1000)) * 1000n
    else if (name.endsWith('time')) stats[name] = new Date(Math.round(ms))
    else stats[name] = isBigint ? BigInt(Math.floor(ms)) : ms
  }
  return stats as unknown as Stats
}
