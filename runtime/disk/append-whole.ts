import { ftruncateSync, writeSync } from 'node:fs'

/** Writes all bytes at an offset, continuing after short writes. It can fail partway, for example on a full disk. */
export function writeAt(fd: number, offset: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;) done += writeSync(fd, bytes, done, bytes.length - done, offset + done)
}

/** Appends to a file of the given length. On failure, truncates the partial write. */
export function appendWhole(fd: number, length: number, bytes: Uint8Array): void {
  try {
    writeAt(fd, length, bytes)
  } catch (error) {
    cutBack(fd, length)
    throw error
  }
}

function cutBack(fd: number, length: number): void {
  try {
    ftruncateSync(fd, length)
  } catch {
    // Devices cannot be truncated. In any case, the original write error is more useful.
  }
}
