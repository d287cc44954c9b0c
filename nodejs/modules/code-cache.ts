import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script, type ScriptOptions } from 'node:vm'
import { folderOf, hash } from './compile-cache.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'

/** Shorter scripts are not cached, because compiling them is faster than reading a cache entry. */
const MIN_LENGTH = 600
const HASH_BYTES = 40
const HEADER_BYTES = HASH_BYTES + 4

const unsaved: { readonly path: string; readonly version: string; readonly script: Script }[] = []

/** Compiles a script with the bytecode that an earlier process has saved. */
export function cachedScript(root: string, text: string, options: ScriptOptions): Script {
  const folder = text.length < MIN_LENGTH ? undefined : folderOf(root)
  if (folder === undefined) return new Script(text, options)
  const path = join(folder, `${hash(options.filename!)}.${cachedDataVersionTag()}`)
  const version = hash(process.version, text)
  const cachedData = read(path, version)
  const script = new Script(text, { ...options, cachedData })
  if (cachedData === undefined || script.cachedDataRejected) unsaved.push({ path, version, script })
  return script
}

/** Call this after a program has run, so that the entries include the functions that V8 compiles on first use. */
export function saveCodeCache(): void {
  try {
    for (const { path, version, script } of unsaved.splice(0)) {
      const data = script.createCachedData()
      const header = Buffer.alloc(HEADER_BYTES, version)
      header.writeUInt32LE(crc32(data), HASH_BYTES)
      writeFileSync(path, Buffer.concat([header, data]))
    }
  } catch {
    // The cache is optional, and the project may be read-only.
  }
}

/** Reads and verifies a cache entry. V8 itself checks only the source's length, and crashes on damaged data. */
function read(path: string, version: string): Buffer | undefined {
  try {
    const entry = readFileSync(path)
    const data = entry.subarray(HEADER_BYTES)
    const isValid =
      entry.toString('latin1', 0, HASH_BYTES) === version && entry.readUInt32LE(HASH_BYTES) === crc32(data)
    return isValid ? data : undefined
  } catch {
    return undefined
  }
}
