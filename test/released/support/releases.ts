import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { strFromU8, unzipSync } from 'fflate'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { unpack } from './archive.ts'
import { type Build, buildAt } from './petrel.ts'

const RELEASED = join(ROOT, 'test', 'released')

/** The current build. */
export const present: Build = { ...buildAt(ROOT), call: petrelInProcess }

/** The releases that have fixtures. */
export const releases = readdirSync(RELEASED, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && entry.name !== 'support')
  .map(({ name }) => name)

/** Reads a JSON fixture of a release. */
export function keptJson<Document>(release: string, file: string): Document {
  return JSON.parse(readFileSync(join(RELEASED, release, file), 'utf8'), (_key, value: unknown) =>
    value === '∞' ? Infinity : value,
  ) as Document
}

/** Copies all or part of a release's fixtures to a writable temporary folder. */
export function copyOf(release: string, part = ''): string {
  const folder = join(temporaryFolder(), 'copy')
  cpSync(join(RELEASED, release, part), folder, { recursive: true })
  return folder
}

export function archiveOf(release: string, name: string): string {
  return join(RELEASED, release, `${name}.zip`)
}

/** The releases that have the archive `NAME.zip`. Older ones predate the feature. */
export function releasesWith(name: string): readonly string[] {
  return releasesWithFile(`${name}.zip`)
}

/**
 * One release for each distinct content of some files of the archive `NAME.zip`. A test that reads only those files
 * would repeat itself on the other releases.
 */
export function distinctReleasesWith(name: string, files: RegExp): readonly string[] {
  const contentOf = (release: string): string => {
    const entries = unzipSync(readFileSync(archiveOf(release, name)), { filter: (file) => files.test(file.name) })
    return JSON.stringify(Object.entries(entries).map(([path, bytes]) => [path, strFromU8(bytes)]))
  }
  return [...new Map(releasesWith(name).map((release) => [contentOf(release), release])).values()]
}

/** The files of an archive that the compiler reads. */
export const SOURCE_FILES = /\.[cm]?[jt]s$|(?:package|tsconfig)\.json$/

/** A release has no fixture for a format that it lacks or did not change. */
export function releasesWithFile(file: string): readonly string[] {
  const found = releases.filter((release) => existsSync(join(RELEASED, release, file)))
  if (found.length === 0) throw new Error(`No release has ${file}.`)
  return found
}

/** Unpacks an archive of a release into a temporary folder. */
export function unpacked(release: string, name: string): string {
  const folder = realpathSync(temporaryFolder())
  unpack(archiveOf(release, name), folder)
  if (name === 'project') openRequests(join(folder, 'simulation', 'register.ts'))
  return folder
}

/** Takes the upgrade step for the socket rules. Until 0.4, `petrel init` wrote a request that sockets refuse. */
function openRequests(path: string): void {
  const closed = "ask: { transport: 'datagram', identity"
  writeFileSync(path, readFileSync(path, 'utf8').replace(closed, "ask: { transport: 'datagram', open: true, identity"))
}

/** Like `unpacked`, for a project that imports the current build and `pg`. */
export function unpackedProject(release: string, name: string): string {
  const folder = unpacked(release, name)
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(ROOT, join(folder, 'node_modules', 'petrel'))
  symlinkSync(join(ROOT, 'node_modules', 'pg'), join(folder, 'node_modules', 'pg'))
  return folder
}
