import { existsSync } from 'node:fs'
import { dirname, isAbsolute, join, relative, sep } from 'node:path'

/** Where a program finds its project, so that a run is the same on every host. */
export const HOME = '/app'
/** Prefixed to host paths that have no other unambiguous POSIX form. */
const OUTSIDE = '/host'
/** System directories of the simulated host, in which the workspace's files never appear. */
const SYSTEM = /^\/(?:(?:dev|etc|home|mnt|opt|proc|root|run|srv|sys|tmp|usr|var)(?:\/|$)|$)/

interface Layout {
  /** The directories above the project, up to the root of its workspace, nearest first. */
  readonly parents: readonly string[]
  readonly seen: Map<string, string>
  readonly real: Map<string, string>
}

/** Cached by project, because the loader needs the layout for every module at every restart. */
const layouts = new Map<string, Layout>()

/**
 * Translates between the host's paths and those that a program sees. The project is `/app`. Any number of `..` leads
 * from there to `/`, so all directories of the workspace above the project are overlaid on `/`.
 */
export class Place {
  readonly root: string
  private readonly layout: Layout

  /** `file` is any module of the program. */
  constructor(file: string, root: string = projectOf(dirname(file))) {
    this.root = root
    if (!layouts.has(root)) layouts.set(root, { parents: parentsOf(root), seen: new Map(), real: new Map() })
    this.layout = layouts.get(root)!
  }

  /** The root of the repository or monorepo. */
  get workspace(): string {
    return this.layout.parents.at(-1) ?? this.root
  }

  /** The path that the program sees. */
  seen(path: string): string {
    let seen = this.layout.seen.get(path)
    if (seen === undefined) this.layout.seen.set(path, (seen = this.toSeen(path)))
    return seen
  }

  /** The path on the host. */
  real(path: string): string {
    if (path[0] !== '/') return path
    let real = this.layout.real.get(path)
    if (real !== undefined) return real
    real = this.toReal(path)
    // Cache only known paths, because a program can generate any number of others.
    if (this.layout.seen.has(real)) this.layout.real.set(path, real)
    return real
  }

  /** The host's files that a path outside `/app` may mean, nearest first. */
  overlaid(path: string): readonly string[] {
    if (SYSTEM.test(path) || `${path}/`.startsWith(`${HOME}/`)) return []
    return this.layout.parents.map((parent) => join(parent, path)).filter((real) => existsSync(real))
  }

  private toSeen(path: string): string {
    if (!isAbsolute(path)) return path
    if (isInside(this.root, path)) return slashed(join(HOME, relative(this.root, path)))
    const overlaid = isInside(this.workspace, path) ? [`/${slashed(relative(this.workspace, path))}`] : []
    const faithful = [...overlaid, path].find((seen) => seen[0] === '/' && this.toReal(seen) === path)
    return faithful ?? OUTSIDE + slashed(path).replace(/^\/?/, '/')
  }

  private toReal(path: string): string {
    if (`${path}/`.startsWith(`${HOME}/`)) return join(this.root, path.slice(HOME.length))
    if (path.startsWith(`${OUTSIDE}/`)) return join(path.slice(OUTSIDE.length).replace(/^\/(?=\w:)/, ''))
    if (this.layout.parents.length === 0 || path.startsWith(`${this.workspace}/`)) return path
    // A specifier may lack its extension, so the longest prefix that exists decides.
    for (let end = path.length; end > 0; end = path.lastIndexOf('/', end - 1)) {
      const [found] = this.overlaid(path.slice(0, end))
      if (found !== undefined) return join(found, path.slice(end))
    }
    return path
  }
}

/** Whether a path of the host is a directory or lies below it. */
export function isInside(folder: string, path: string): boolean {
  return path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep)
}

function slashed(path: string): string {
  return path.replaceAll(sep, '/')
}

/** A workspace ends at the root of its repository, or else at the outermost package. */
function parentsOf(root: string): readonly string[] {
  const parents: string[] = []
  let count = 0
  for (let here = root; here !== dirname(here); parents.push((here = dirname(here)))) {
    if (['.git', 'pnpm-workspace.yaml'].some((name) => existsSync(join(here, name)))) return parents
    if (existsSync(join(here, 'package.json'))) count = parents.length
  }
  return parents.slice(0, count)
}

const projects = new Map<string, string>()

function projectOf(folder: string): string {
  let project = projects.get(folder)
  if (project === undefined) projects.set(folder, (project = findProject(folder)))
  return project
}

/** Returns the nearest directory with a package.json, or `folder` if there is none. */
function findProject(folder: string): string {
  // The command of a package, such as a migration tool, works on the project that installed it.
  const packages = folder.indexOf(`${sep}node_modules${sep}`)
  if (packages > 0 && !folder.includes(join('node_modules', 'petrel', sep))) return folder.slice(0, packages)
  for (let here = folder; ; here = dirname(here)) {
    if (existsSync(join(here, 'package.json'))) return here
    if (here === dirname(here)) return folder
  }
}
