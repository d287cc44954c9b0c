import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { ProjectFiles } from './project-files.ts'
import type { Place } from '../helpers/place.ts'

/** What a program is started with. */
export interface ProgramSpec {
  /** Its main module: an absolute path. */
  readonly file: string
  readonly place: Place
  /** The initial working directory, as the program sees it. */
  readonly cwd: string
  /** The host paths of substitutes, by specifier or host path. False stands for a module that must not be used. */
  readonly modules: ReadonlyMap<string, string | false>
  /** The host paths of the scripts that stand in for executables. */
  readonly commands: ReadonlyMap<string, string>
  readonly arguments: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  /** `NODE_OPTIONS` as the program's options set it, and the env file that it came from, if any. */
  readonly nodeOptions: { readonly value: string; readonly envFile: string | undefined } | undefined
  /** For an inline function, the exports that stand in for a main module. */
  readonly exports?: unknown
  /** True for an async node: an inline program that can also load modules of its own. */
  readonly isAsyncNode?: boolean
  /** True for a tab, whose packages resolve to their builds for browsers. */
  readonly isTab?: boolean
  /** Set for the body of a script test: the global scope of its file. */
  readonly testScope?: typeof globalThis
  /** Modules to import before the main module. */
  readonly preload: readonly string[]
  readonly project: ProjectFiles
  /** Whether a listing of `/app` includes the project's files. */
  readonly listsProject: boolean
  /** The initial files on its disk, by path. They take precedence over the project's. */
  readonly files: ReadonlyMap<string, Uint8Array>
  /** Whether each start has a new pid namespace. */
  readonly isContainer?: boolean
  /** The exit codes after which the supervisor does not restart it. */
  readonly finalExitCodes?: readonly number[]
  /** Its host and disk profile. */
  readonly mount?: AnyMachine['mount']
}
