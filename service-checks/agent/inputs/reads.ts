/** Reports the files and the variables that a process reads. */
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isOwnFile, nearFrames } from '../frames.ts'
import { intercept } from '../native.ts'

/** The paths that are not inputs: the caches of tools, and source maps, which are read only to print errors. */
const NO_INPUT =
  /[\\/]node_modules[\\/]\.(?:cache|vite(?:st|-temp)?)(?:[\\/]|$)|\.[cm]?[jt]sx?\.map$|^\/(?:proc|sys|dev)\//
const CONTENT_READERS = ['readFile', 'open']
/** Module loaders try many paths with these `fs` functions, so only the calls of the project's own code count. */
const PROBES = ['exists', 'access', 'stat', 'lstat', 'readdir']
/** The variables that Node reads without going through `process.env`. */
const NATIVE_VARIABLES = ['TZ', 'LANG', 'LC_ALL', 'NODE_OPTIONS']

/** The function as it is before it is watched. */
const { readdirSync } = fs

function toPath(given: unknown): string | undefined {
  if (typeof given === 'string' || Buffer.isBuffer(given)) return resolve(String(given))
  const { protocol, href } = Object(given) as URL
  return protocol === 'file:' ? fileURLToPath(href) : undefined
}

function isCalledByProject(): boolean {
  const caller = nearFrames().find(({ file }) => !file.includes('graceful-fs'))
  return caller !== undefined && isOwnFile(caller.file)
}

function listSubfolders(path: string): readonly string[] {
  try {
    const entries = readdirSync(path, { recursive: true, withFileTypes: true })
    return entries.filter((entry) => entry.isDirectory()).map(({ parentPath, name }) => resolve(parentPath, name))
  } catch {
    // The application's own call meets the same error.
    return []
  }
}

function opensForWriting(flags: unknown): boolean {
  return typeof flags === 'string' && !flags.startsWith('r')
}

export function watchFileReads(root: string, note: (path: string) => void): void {
  const temporaryFolder = fs.realpathSync(tmpdir()) + sep
  const watch = (owner: object, method: string, name: string): void =>
    void intercept(owner, method, (proceed, [given, flags]) => {
      const path = toPath(given)
      if (path === undefined || NO_INPUT.test(path) || (name === 'open' && opensForWriting(flags))) return proceed()
      // Runners keep their compiled code in the temporary folder.
      const isTemporary = path.startsWith(temporaryFolder) && !path.startsWith(root + sep)
      const countsForAnyCaller = CONTENT_READERS.includes(name) && !isTemporary
      if (!countsForAnyCaller && !isCalledByProject()) return proceed()
      note(path)
      if (flags?.recursive === true) for (const folder of listSubfolders(path)) note(folder)
      return proceed()
    })
  for (const name of [...CONTENT_READERS, ...PROBES]) {
    watch(fs, name, name)
    watch(fs, `${name}Sync`, name)
    watch(fs.promises, name, name)
  }
  intercept(process, 'dlopen', (proceed, [, path]) => {
    if (!NO_INPUT.test(path)) note(path)
    return proceed()
  })
}

export function watchVariableReads(note: (name: string) => void): void {
  const real = process.env
  const read = <Value>(name: string | symbol, value: Value): Value => {
    if (typeof name === 'string') note(name)
    return value
  }
  const watched: NodeJS.ProcessEnv = new Proxy(real, {
    get: (_target, name) => read(name, Reflect.get(real, name)),
    has: (_target, name) => read(name, name in real),
    // Packages such as debug list all names, but read only their own variables.
    getOwnPropertyDescriptor: (_target, name) => {
      const descriptor = Reflect.getOwnPropertyDescriptor(real, name)
      return descriptor === undefined || isCalledByProject() ? read(name, descriptor) : descriptor
    },
    set: (_target, name, value, receiver) => Reflect.set(real, name, value, receiver === watched ? real : receiver),
  })
  process.env = watched
  // A proxy cannot be cloned.
  intercept(globalThis, 'structuredClone', (proceed, [value]) =>
    value === watched ? proceed([{ ...watched }]) : proceed(),
  )
  for (const name of NATIVE_VARIABLES) note(name)
}
