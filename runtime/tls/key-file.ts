import { randomBytes, randomUUID } from 'node:crypto'
import { linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { syncWayToNow } from '../disk/durable.ts'
import { protectNamedFolder } from '../disk/protect-folder.ts'

const KEY_BYTES = 32

/** Reads a cluster key, or returns undefined if the file does not exist. */
export function readKey(file: string): Uint8Array | undefined {
  let text: string
  try {
    text = readFileSync(file, 'utf8').trim()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
  const key = Buffer.from(text, 'base64url')
  if (key.length !== KEY_BYTES || key.toString('base64url') !== text)
    throw new Error(`${file} is not a valid cluster key. Copy it again from another node.`)
  return key
}

/** Reads a cluster key, creating it with mode 0600 if needed. Concurrent callers all get the same key. */
export function keyIn(file: string): Uint8Array {
  const known = readKey(file)
  if (known !== undefined) return known
  protectNamedFolder(dirname(file), [`/${basename(file)}`])
  const aside = `${file}.${randomUUID()}`
  try {
    writeFileSync(aside, `${randomBytes(KEY_BYTES).toString('base64url')}\n`, { mode: 0o600, flag: 'wx', flush: true })
    linkSync(aside, file)
    syncWayToNow(file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  } finally {
    rmSync(aside, { force: true })
  }
  return readKey(file)!
}

/** Writes a new cluster key that only its owner can read. An existing key is kept. */
export function createClusterKey(file: string): void {
  keyIn(file)
}
