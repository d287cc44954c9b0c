import { dirname, isAbsolute, posix, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { parse } from 'dotenv'
import type { DiskProfile } from '../sim/machine/kernel.ts'
import { userFrame } from '../sim/process/user-frame.ts'
import { aFlag, aText, listOf, mustPass, record } from '../sim/validation/checked.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import type { ProgramSpec } from './host/program-spec.ts'
import { ProjectFiles } from './host/project-files.ts'
import { HOME, isInside, Place } from './helpers/place.ts'
import { isInPackage, resolveFile } from './modules/resolve-file.ts'
import { decodeInput } from '../sim/encoding/text.ts'

/** A `URL`, declared structurally for projects without DOM or Node.js types. */
export interface FileUrl {
  readonly href: string
}

/**
 * Options for starting a program. Paths are looked up from the directory of the program's package.json, and then from
 * that of the test file.
 */
export interface NodeProgramOptions {
  /** Environment variables. The host's variables are not inherited. */
  readonly env?: Readonly<Record<string, string>>
  /**
   * Files to load environment variables from, such as `'.env'`. Later files override earlier ones, and `env` overrides
   * them all. The program can also read these files.
   */
  readonly envFile?: string | readonly string[]
  /** Modules to run before the program, like `node --import`: packages, or project paths such as `'./src/tracing.ts'`. */
  readonly preload?: readonly string[]
  /**
   * The working directory. One outside the directory of the program's package.json, such as the root of a monorepo,
   * becomes `/app`.
   */
  readonly cwd?: string
  /**
   * Substitutes for packages, built-in modules or project files: `{ snappy: './test/snappy.ts' }`. With `false`, the
   * module can be imported, and calling it fails the run.
   */
  readonly modules?: Readonly<Record<string, string | false>>
  /** Node.js scripts that stand in for executables: `{ git: './test/git.ts' }`. All others are absent (`ENOENT`). */
  readonly commands?: Readonly<Record<string, string>>
  /** Command-line arguments. */
  readonly arguments?: readonly string[]
  /**
   * Whether the project's files appear in `/app`. Changes stay on the simulated disk. `.env` and what Git ignores are
   * hidden, except for packages and build output; a list names hidden paths to include as well.
   * Default: they appear, but with `nodeProgram` a listing of `/app` itself omits them.
   */
  readonly projectFiles?: boolean | readonly string[]
  /** Seed data by path, relative to `/app`. These files are durable from the start, and the program can change them. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>
  /** Programs with the same `host` share one disk and one clock, and lose power together. Default: a host of its own. */
  readonly host?: string
  /** What its disk guarantees in a power loss. */
  readonly disk?: DiskProfile
  /** @internal Whether each start has a new pid namespace, as in a container. Default: false, as on a bare host. */
  readonly isContainer?: boolean
  /** @internal After an exit with one of these codes, only a power loss of its host starts the program again. */
  readonly finalExitCodes?: readonly number[]
}

const OPTIONS = record({
  optional: {
    envFile: listOf(aText),
    preload: listOf(aText),
    projectFiles: listOf(aText),
    host: aText,
    cwd: aText,
    disk: record({ optional: { strictDirectorySync: aFlag, atomicSectors: aFlag } }),
  },
})

/** Validates a program's options. The stack of `call` identifies the calling file, which is the default for `file`. */
export function specOf(file: string | FileUrl | undefined, options: NodeProgramOptions, call: Error): ProgramSpec {
  const given = pathOf(file, call)
  if (!existsSync(given)) throw new UsageError('no-such-file', `There is no program ${given}.`)
  const path = isInPackage(given) ? scriptOfCommand(given) : given
  const { host, cwd = '.', disk = {}, preload = [], projectFiles = true } = options
  const envFile = [options.envFile ?? []].flat()
  const included = typeof projectFiles === 'boolean' ? [] : projectFiles
  mustPass(
    OPTIONS,
    { host, cwd, disk, preload, envFile, projectFiles: included },
    'bad-option',
    'the options of a program',
  )
  const base = new Place(given)
  const bases = [base.root, dirname(callerOf(call))]
  const folder = hostPath(base, bases, 'cwd', cwd)
  const place = isInside(base.root, folder) ? base : new Place(path, folder)
  const envPaths = envFile.map((name) => hostPath(base, bases, 'envFile', name))
  const variables = [
    ...envPaths.map((real, index) => ({ envFile: envFile[index], values: readEnvFile(real) })),
    { envFile: undefined, values: options.env ?? {} },
  ]
  const requested = [...envPaths, ...included.map((name) => hostPath(base, bases, 'projectFiles', name))]
  const project = ProjectFiles.of(
    path,
    place,
    projectFiles !== false,
    requested.map((real) => place.seen(real)),
  )
  const files = new Map(
    Object.entries(options.files ?? {}).map(([name, content]) => [posix.resolve(HOME, name), Buffer.from(content)]),
  )
  const read = (name: string): Uint8Array | undefined =>
    files.get(name) ?? (project.kindOf(name) === 'file' ? project.read(name) : undefined)
  return {
    file: path,
    place,
    cwd: place.seen(folder),
    modules: new Map(
      entriesOf('modules', options.modules).map(([name, target]) => [
        name.startsWith('.') || isAbsolute(name) ? scriptPath(bases, 'modules', name) : name.replace(/^node:/, ''),
        target !== false && scriptPath(bases, `modules.${name}`, target),
      ]),
    ),
    commands: new Map(
      entriesOf('commands', options.commands).map(([name, target]) => [
        name,
        scriptPath(bases, `commands.${name}`, target),
      ]),
    ),
    arguments: options.arguments ?? [],
    environment: Object.assign({}, ...variables.map(({ values }) => values)) as Record<string, string>,
    nodeOptions: variables
      .flatMap(({ values: { NODE_OPTIONS: value }, ...origin }) => (value === undefined ? [] : [{ value, ...origin }]))
      .at(-1),
    preload: preload.map((name) =>
      name.startsWith('.') ? place.seen(findScript(bases, name) ?? resolve(base.root, name)) : name,
    ),
    project,
    listsProject: options.projectFiles !== undefined && projectFiles !== false,
    files,
    isContainer: options.isContainer ?? false,
    finalExitCodes: options.finalExitCodes ?? [],
    mount: { host, profile: disk, initial: { paths: [...files.keys()], read } },
  }
}

/** A command in node_modules/.bin is a symbolic link, or with pnpm and on Windows a shell script. */
function scriptOfCommand(given: string): string {
  const path = realpathSync(given)
  if (!/[\\/]\.bin[\\/][^\\/]+$/.test(path)) return path
  const target = /"\$basedir\w*\/([^"]+)" +"\$@"/.exec(readFileSync(path, 'utf8'))?.[1]
  return target === undefined ? path : realpathSync(resolve(path, '..', target))
}

function entriesOf(option: string, value: unknown = {}): [string, unknown][] {
  if (typeof value === 'object' && value !== null && !(Symbol.iterator in value)) return Object.entries(value)
  throw new UsageError('bad-option', `${option} must be an object such as { name: './test/substitute.ts' }.`)
}

function scriptPath(bases: readonly string[], option: string, name: unknown): string {
  if (typeof name !== 'string') throw new UsageError('bad-option', `${option} must be the path of a file.`)
  const path = findScript(bases, name)
  if (path === undefined) throw missing(option, `file ${resolve(bases[0]!, name)}`)
  return path
}

function findScript(bases: readonly string[], name: string): string | undefined {
  return bases.map((base) => resolveFile(resolve(base, name))).find((path) => path !== undefined)
}

function hostPath(
  place: Place,
  bases: readonly string[],
  option: 'cwd' | 'envFile' | 'projectFiles',
  name: string,
): string {
  const path = bases.map((base) => resolve(base, name)).find((one) => existsSync(one)) ?? resolve(place.root, name)
  if (!existsSync(path) || (option !== 'projectFiles' && statSync(path).isFile() === (option === 'cwd')))
    throw missing(option, `${option === 'cwd' ? 'directory' : 'file'} ${path}`)
  if (option === 'projectFiles' && !isInside(place.workspace, path))
    throw new UsageError(
      'bad-option',
      `projectFiles: ${path} is outside the project ${place.workspace}. Pass its contents in files.`,
    )
  return path
}

function missing(option: string, what: string): UsageError {
  const advice = "Paths are relative to the directory of the program's package.json, or to the test file."
  return new UsageError('no-such-file', `${option}: there is no ${what}. ${advice}`)
}

/** Uses dotenv's parser, because `util.parseEnv` differs between versions of Node. */
export function readEnvFile(path: string): Record<string, string> {
  const dotenv = createRequire(import.meta.url)('dotenv') as { parse: typeof parse }
  return dotenv.parse(decodeInput(readFileSync(path), path))
}

export function pathOf(file: string | FileUrl | undefined, call: Error): string {
  const url = typeof file === 'object' ? file.href : file
  if (url?.startsWith('file:') === true) return fileURLToPath(url)
  if (url !== undefined && isAbsolute(url)) return url
  return url === undefined ? callerOf(call) : resolve(callerOf(call), '..', url)
}

function callerOf(call: Error): string {
  return userFrame(call)?.replace(/:\d+:\d+$/, '') ?? resolve('scenario')
}
