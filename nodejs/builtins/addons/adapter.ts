import type { Program } from '../../host/program.ts'
import type { Later } from '../later.ts'

/** The parts of a program that the adapter of a native addon can use. */
export interface AddonHost {
  readonly program: Program
  readonly later: Later
  /** One of the program's built-in modules, without `node:`. */
  builtin(name: string): unknown
  /** Loads a file of the host, such as one of Petrel's dependencies, into the program. */
  requireHostFile(path: string): unknown
}

/** Keeps a native addon inside the simulation: away from the real disk, clock, threads and random numbers. */
export interface AddonAdapter {
  /** Tested against the path of a `.node` file, with forward slashes. */
  readonly matches: RegExp
  /** The specifier of its Linux binary, if that is a separate package, which other hosts do not install. */
  readonly binaryPackage?: string
  /** Returns the addon's exports. `path` is the host's path of the binary, or of the module that asks for `binaryPackage`. */
  create(host: AddonHost, path: string): unknown
}
