import { crc32 } from '../../../sim/encoding/checksum.ts'
import { readUtf8, utf8Length, writeUtf8 } from '../../../sim/encoding/utf8.ts'
import { type Disk, DiskError } from '../../../sim/machine/machine.ts'
import type { Siblings, Value } from '../../versions/siblings.ts'
import { type FiledValue, isFiled, type KeptSiblings } from './kept-value.ts'

const FOLDER = 'dht/values/'

export function pathOfValue(file: string): string {
  return FOLDER + file
}

/** Whether the bytes of a file are those that were written. */
export type Intact = (bytes: Uint8Array, value: FiledValue) => boolean

export const isIntact: Intact = (bytes, { length, checksum }) => bytes.length === length && crc32(bytes) === checksum

/** Writes a value to a file, which must not exist yet. */
export function writeValue(disk: Disk, file: string, value: Value): FiledValue {
  const isText = typeof value === 'string'
  const bytes = isText ? utf8Of(value) : value
  disk.append(pathOfValue(file), bytes)
  return { file, isText, length: bytes.length, checksum: crc32(bytes) }
}

export function utf8Of(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(text, bytes, 0)
  return bytes
}

/** Returns undefined if the file is missing or corrupt. */
export function readValue(disk: Disk, value: FiledValue, verify: Intact): Value | undefined {
  const bytes = readFile(disk, value.file)
  if (bytes === undefined || !verify(bytes, value)) return undefined
  return value.isText ? readUtf8(bytes, 0, bytes.length) : bytes
}

function readFile(disk: Disk, file: string): Uint8Array | undefined {
  try {
    return disk.read(pathOfValue(file))
  } catch (error) {
    // An unreadable sector is not fatal, because other replicas have the value.
    if (error instanceof DiskError && error.code === 'EIO') return undefined
    throw error
  }
}

/** Loads the file-backed values. Returns undefined if any file is missing or corrupt. */
export function readValues(disk: Disk, siblings: KeptSiblings, verify: Intact): Siblings | undefined {
  if (!siblings.versions.some(({ value }) => isFiled(value))) return siblings as Siblings
  const versions: Siblings['versions'][number][] = []
  for (const { dot, value } of siblings.versions) {
    const read = isFiled(value) ? readValue(disk, value, verify) : value
    if (read === undefined) return undefined
    versions.push({ dot, value: read })
  }
  return { clock: siblings.clock, versions }
}

/**
 * Checks the files of a record that may not be durable, and returns whether all are intact. Each intact file is written
 * again, because after a failed sync it may be only in the page cache. Disk errors are thrown: treating one as a file
 * that was never written would permanently discard a write that may have been acknowledged.
 */
export function secureFiles(disk: Disk, { versions }: KeptSiblings, verify: Intact): boolean {
  return versions.every(({ value }) => {
    if (!isFiled(value) || value.isLost === true) return true
    const path = pathOfValue(value.file)
    const bytes = disk.read(path)
    if (bytes === undefined || !verify(bytes, value)) return false
    disk.write(path, 0, bytes)
    return true
  })
}

export function removeValue(disk: Disk, file: string): void {
  try {
    disk.remove(pathOfValue(file))
  } catch (error) {
    if (!(error instanceof DiskError) || error.code !== 'ENOENT') throw error
  }
}

export function listValues(disk: Disk): readonly string[] {
  return disk.list(FOLDER).map((path) => path.slice(FOLDER.length))
}
