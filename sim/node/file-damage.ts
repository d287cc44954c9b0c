/** What a failing disk does to data that was durable. Each function returns false if it has found nothing to damage. */
import type { SimulatedDisk } from './disk.ts'
import type { File } from './file.ts'

/** Returns a number from 0 to `count` − 1. */
type Choose = (count: number) => number

/**
 * Flips one bit. In a file's last synced write, a second flip or a new zero byte could look exactly like a torn write,
 * which a correct log has to discard. So neither happens there.
 */
export function flipBit(disk: SimulatedDisk, choose: Choose): boolean {
  const reachOf = (file: File): number =>
    Math.min(disk.durableBytesOf(file), file.hasRotted ? file.settledLength : Infinity)
  const files = [...disk.entries()].map(([, file]) => file).filter((file) => reachOf(file) > 0)
  if (files.length === 0) return false
  const file = files[choose(files.length)]!
  const place = choose(reachOf(file))
  const bit = choose(8)
  const looksTorn = place >= file.settledLength && file.bytes[place] === 1 << bit
  file.bytes[place]! ^= 1 << (looksTorn ? (bit + 1) % 8 : bit)
  file.hasRotted = true
  return true
}

/** Cuts a file short. With `sparesLogs`, it is one that is only ever replaced as a whole. */
export function cutFile(disk: SimulatedDisk, choose: Choose, sparesLogs: boolean): boolean {
  const files = listIdle(disk).filter(([, file]) => file.length > 0 && (file.isReplacedWhole || !sparesLogs))
  if (files.length === 0) return false
  const [, file] = files[choose(files.length)]!
  // File systems often leave a damaged file empty.
  file.length = choose(4) === 0 ? 0 : choose(file.length)
  return true
}

export function loseFile(disk: SimulatedDisk, choose: Choose): boolean {
  const files = listIdle(disk)
  if (files.length === 0) return false
  const [path] = files[choose(files.length)]!
  disk.forget(path)
  return true
}

/** The files that no pending write could bring back. The path of a program's directory ends with a slash. */
function listIdle(disk: SimulatedDisk): readonly (readonly [path: string, file: File])[] {
  return [...disk.entries()].filter(([path, file]) => !path.endsWith('/') && !disk.isBeingWritten(file))
}
