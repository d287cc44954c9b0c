import type { AnyPlainData, Disk, PlainData } from '../../sim/machine/machine.ts'
import { CorruptDataError } from '../../sim/machine/corrupt-data.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'
import { decodePlain, encodePlain } from '../../sim/encoding/encoding.ts'

/** The size of the checksum that precedes the data. */
export const HEADER_BYTES = 4

/** Thrown when a file exists but its contents are corrupted. */
export class FileDamaged extends CorruptDataError {
  override readonly name = 'FileDamaged'
  readonly path: string

  constructor(path: string) {
    super(`${path} is damaged`)
    this.path = path
  }
}

/**
 * Replaces a small file atomically: after a crash it holds either the old or the new data. The node's later output
 * waits until the new data is durable. Syncs both before and after the rename (All File Systems Are Not Created
 * Equal, Pillai et al., OSDI 2014).
 */
export function writeAtomically(disk: Disk, path: string, data: AnyPlainData): void {
  prepareFile(disk, path, fileImage(data))
  disk.sync()
  publishFile(disk, path)
  disk.sync()
}

/**
 * Reads a file written by {@link writeAtomically}, or returns undefined if it does not exist. Also syncs it,
 * because a killed process may not have done so. Throws {@link FileDamaged}.
 */
export function readAtomically(disk: Disk, path: string): PlainData {
  const bytes = disk.read(path)
  if (bytes === undefined) return undefined
  disk.sync()
  return dataOf(bytes, path)
}

/** Encodes data as a file with a checksum. */
export function fileImage(data: AnyPlainData): Uint8Array {
  const bytes = encodePlain(data, HEADER_BYTES)
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(0, crc32(bytes, HEADER_BYTES))
  return bytes
}

/** Verifies and decodes the result of `fileImage`. Throws {@link FileDamaged}. */
export function dataOf(bytes: Uint8Array, path: string): PlainData {
  const whole =
    bytes.length >= HEADER_BYTES &&
    new DataView(bytes.buffer, bytes.byteOffset).getUint32(0) === crc32(bytes, HEADER_BYTES)
  if (!whole) throw new FileDamaged(path)
  return decodePlain(bytes.subarray(HEADER_BYTES))
}

/**
 * Writes the temporary file. This is the first step of {@link writeAtomically}, for replacing several files at once.
 */
export function prepareFile(disk: Disk, path: string, bytes: Uint8Array): void {
  discardFile(disk, path)
  disk.append(temporaryPath(path), bytes)
}

/** Removes the temporary file, if there is one. */
export function discardFile(disk: Disk, path: string): void {
  const temporary = temporaryPath(path)
  if (disk.list(temporary).includes(temporary)) disk.remove(temporary)
}

/** Appends to the temporary file, for writing it in slices. */
export function extendFile(disk: Disk, path: string, bytes: Uint8Array): void {
  disk.append(temporaryPath(path), bytes)
}

/** Renames the temporary file into place. It must already be synced. */
export function publishFile(disk: Disk, path: string): void {
  disk.rename(temporaryPath(path), path)
}

function temporaryPath(path: string): string {
  return `${path}.new`
}
