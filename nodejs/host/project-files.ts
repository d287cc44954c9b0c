import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join, posix, relative, sep } from 'node:path'
import type { Ignore } from 'ignore'
import { HOME, isInside, type Place } from '../helpers/place.ts'
import { decodeSource } from '../modules/decode-source.ts'

type Kind = 'file' | 'folder'

/** Files that programs do not see: secrets, and files that change from one test run to the next. */
const HIDDEN =
  /^(?:\.env|\.env\.(?:.*\.)?local|\.git|\.cache|\.vite(?:-temp)?|\.petrel|petrel-reports|petrel\.corpus\.jsonl)$/
/** Directories that stay visible although Git ignores them, because a deployed service has them. */
const INSTALLED = /\/(?:node_modules|dist|build|generated|\.(?:next|nuxt|output|svelte-kit|medusa|keystone))(?:\/|$)/

const instances = new Map<string, ProjectFiles>()
const ignoreRules = new Map<string, Ignore | undefined>()

/**
 * The host's files that a program can read, by the paths that it sees: those of a fresh clone after install and build.
 * Each is read once per process, so that all runs see the same.
 */
export class ProjectFiles {
  private readonly place: Place
  private readonly main: string
  private readonly showsProject: boolean
  private readonly requested: readonly string[]
  private readonly kinds = new Map<string, Kind | undefined>()
  private readonly listings = new Map<string, ReadonlySet<string>>()
  private readonly contents = new Map<string, Uint8Array>()

  private constructor(file: string, place: Place, showsProject: boolean, requested: readonly string[]) {
    this.place = place
    this.main = this.place.seen(file)
    this.showsProject = showsProject
    this.requested = requested
  }

  /** `file` is the main module. Packages and the `requested` paths are always visible. */
  static of(file: string, place: Place, showsProject: boolean, requested: readonly string[]): ProjectFiles {
    const key = JSON.stringify([file, place.root, showsProject, requested])
    if (!instances.has(key)) instances.set(key, new ProjectFiles(file, place, showsProject, requested))
    return instances.get(key)!
  }

  kindOf(path: string): Kind | undefined {
    if (!this.isOnHost(path)) return undefined
    if (!this.kinds.has(path)) {
      const real = this.place.real(path)
      const stats = existsSync(real) ? statSync(real) : undefined
      const kind = stats?.isFile() ? 'file' : stats?.isDirectory() ? 'folder' : undefined
      this.kinds.set(path, kind !== undefined && this.isVisible(path, kind) ? kind : undefined)
    }
    return this.kinds.get(path)
  }

  /** Whether the project has this path although the program cannot see it. */
  isHidden(path: string): boolean {
    const real = this.place.real(path)
    return isInside(this.place.workspace, real) && this.kindOf(path) === undefined && existsSync(real)
  }

  namesIn(folder: string): readonly string[] {
    return [...this.listingOf(folder)].filter((name) => this.kindOf(`${folder}/${name}`) !== undefined)
  }

  read(path: string): Uint8Array {
    if (!this.contents.has(path)) this.contents.set(path, readFileSync(this.place.real(path)))
    return this.contents.get(path)!
  }

  /** Looks in the parent's listing, so that names are case-sensitive on every host. */
  private isOnHost(path: string): boolean {
    if (path.startsWith(`${HOME}/`)) return this.listingOf(posix.dirname(path)).has(posix.basename(path))
    return path === HOME || path.includes('/node_modules/') || isInside(this.place.workspace, this.place.real(path))
  }

  private listingOf(folder: string): ReadonlySet<string> {
    if (!this.listings.has(folder)) {
      if (this.kindOf(folder) !== 'folder') return new Set()
      this.listings.set(folder, new Set(readdirSync(this.place.real(folder))))
    }
    return this.listings.get(folder)!
  }

  private isVisible(path: string, kind: Kind): boolean {
    if (path === HOME || this.requested.some((other) => contains(other, path) || contains(path, other))) return true
    if (contains(path, this.main)) return this.showsProject
    if (HIDDEN.test(basename(path))) return false
    if (!this.showsProject) return `${path}/`.includes('/node_modules/')
    return INSTALLED.test(path) || !this.isIgnored(path, kind)
  }

  /** As in Git, the nearest `.gitignore` with a matching rule decides. */
  private isIgnored(path: string, kind: Kind): boolean {
    const real = this.place.real(path)
    const mainFolder = this.place.real(posix.dirname(this.main))
    for (let folder = dirname(real); ; folder = dirname(folder)) {
      const test = (target: string, suffix: string): ReturnType<Ignore['test']> | undefined =>
        target.startsWith(join(folder, sep))
          ? rulesIn(folder)?.test(relative(folder, target).replaceAll(sep, '/') + suffix)
          : undefined
      // The program itself may be in an ignored directory, such as the output of a build.
      const isExempt = test(real.startsWith(mainFolder + sep) ? mainFolder : this.place.root, '/')?.ignored
      const result = isExempt ? undefined : test(real, kind === 'folder' ? '/' : '')
      if (result?.ignored || result?.unignored) return result.ignored
      if (folder === this.place.workspace || folder === dirname(folder)) return false
    }
  }
}

function contains(folder: string, path: string): boolean {
  return path === folder || path.startsWith(`${folder}/`)
}

function rulesIn(folder: string): Ignore | undefined {
  if (!ignoreRules.has(folder)) {
    const path = join(folder, '.gitignore')
    const create = createRequire(import.meta.url)('ignore') as (options: object) => Ignore
    const options = { ignorecase: false, allowRelativePaths: true }
    ignoreRules.set(folder, existsSync(path) ? create(options).add(decodeSource(readFileSync(path), path)) : undefined)
  }
  return ignoreRules.get(folder)
}
