import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const folders = new Map<string, string | undefined>()
let compilerHash: string | undefined

export interface CacheRequest<Value> {
  /** The project. Nothing is stored unless it or a parent has a `node_modules` directory. */
  readonly root: string | undefined
  /** Identifies the entry. A new version replaces the old one, so editing a file does not grow the cache. */
  readonly name: string
  readonly version: string
  isCurrent(value: Value): boolean
}

/** Keeps the JSON result of `make` in `node_modules/.cache/petrel`, for later processes. */
export function cached<Value>(request: CacheRequest<Value>, make: () => Value): Value {
  const folder = request.root === undefined ? undefined : folderOf(request.root)
  if (folder === undefined) return make()
  const path = join(folder, hash(request.name))
  // The checksum covers the text too, so it rejects an entry that another process is still writing.
  const checksumOf = (json: string): string => hash((compilerHash ??= hashOfCompiler()), request.version, json)
  try {
    const [checksum, json = ''] = readFileSync(path, 'utf8').split('\n')
    const value = checksum === checksumOf(json) ? (JSON.parse(json) as Value) : undefined
    if (value !== undefined && request.isCurrent(value)) return value
  } catch {
    // There is no entry yet.
  }
  const value = make()
  const json = JSON.stringify(value)
  try {
    mkdirSync(folder, { recursive: true })
    writeFileSync(path, `${checksumOf(json)}\n${json}`)
  } catch {
    // The cache is optional, and the project may be read-only.
  }
  return value
}

export function folderOf(root: string): string | undefined {
  if (!folders.has(root)) {
    const packages = join(root, 'node_modules')
    const above = (): string | undefined => (root === dirname(root) ? undefined : folderOf(dirname(root)))
    folders.set(root, existsSync(packages) ? join(packages, '.cache', 'petrel', 'modules') : above())
  }
  return folders.get(root)
}

/** Covers the code in this directory and Petrel's package.json, which pins the versions of the compilers. */
function hashOfCompiler(): string {
  const here = dirname(fileURLToPath(import.meta.url))
  const manifest = ['../../package.json', '../../../package.json'].find((name) => existsSync(join(here, name)))!
  const code = readdirSync(here).filter((name) => /(?<!\.d)\.[jt]s$/.test(name))
  return hash(...[manifest, ...code].map((name) => readFileSync(join(here, name), 'utf8')))
}

export function hash(...parts: readonly string[]): string {
  const digest = createHash('sha1')
  for (const part of parts) digest.update(part).update('\0')
  return digest.digest('hex')
}
