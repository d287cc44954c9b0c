import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { createRequire } from 'node:module'
import { delimiter, dirname, join, resolve } from 'node:path'
import { emitWarning } from 'node:process'
import { type Remark, remark } from '../../../checks/remarks.ts'
import { compiledFile, installAdvice, unavailable } from '../../../nodejs/modules/native-cache.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'

export { cachedFile, digestOf, packageCommands, unavailable } from '../../../nodejs/modules/native-cache.ts'

/** How to find and install a server. */
export interface Product {
  readonly name: string
  /** The names that the server's program may have. */
  readonly servers: readonly string[]
  /** Other programs that must be beside it. */
  readonly tools?: readonly string[]
  readonly isThreaded?: boolean
  /** Versions whose runs are known to repeat, such as `15` or `10.11`. */
  readonly testedVersions: readonly string[]
  readonly variable: string
  /** Set if it can also be simulated on a server that is already running. */
  readonly external?: { readonly variable: string; readonly example: string }
  readonly minVersion: number
  /** Searched after PATH. */
  readonly usualDirectories: () => readonly string[]
  readonly installCommands: readonly string[]
}

export interface Installation {
  readonly directory: string
  readonly server: string
  readonly version: string
}

const warnings = new Set<string>()

export function warnOnce(message: Remark): void {
  if (!warnings.has(message)) emitWarning(message, 'PetrelWarning')
  warnings.add(message)
}

function requireSupportedHost({ name, isThreaded = false }: Product): void {
  const skip = 'To skip such tests, use isAvailable().'
  if (isThreaded && process.arch !== 'x64')
    throw unavailable(`Simulating ${name} needs Linux on x86-64, but this processor is ${process.arch}. ${skip}`)
  if (process.platform !== 'linux')
    throw unavailable(
      `Simulating ${name} needs Linux. Run these tests in a Linux container ("npx petrel init --dev-container" writes one), or in WSL 2 on Windows. ${skip}`,
    )
}

/** Its error names everything that the native engine lacks here, and the way to do without. */
export function findInstallation(product: Product, option: string | undefined): Installation {
  const problems: string[] = []
  const attempt = <Result>(step: () => Result): Result | undefined => {
    try {
      return step()
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      problems.push(error.message)
      return undefined
    }
  }
  attempt(() => requireSupportedHost(product))
  if (problems.length === 0) {
    const installation = attempt(() => findPrograms(product, option))
    attempt(() => compiled('supervisor'))
    if (problems.length === 0) return installation!
  }
  const { external, name } = product
  if (external !== undefined)
    problems.push(
      `Or use a ${name} server that is already running, such as one in Docker: set ${external.variable} or the server option to its URL, like ${external.example}.`,
    )
  throw unavailable(problems.join('\n'))
}

function findPrograms(product: Product, option: string | undefined): Installation {
  const { name, servers, tools = [], variable, minVersion, testedVersions } = product
  const given = option ?? (process.env[variable] || undefined)
  const onPath = (process.env['PATH'] ?? '').split(delimiter).filter((path) => path !== '')
  const server = (given === undefined ? [...onPath, ...product.usualDirectories()] : [given])
    .map((path) => resolve(isFile(path) ? dirname(path) : path))
    .filter((path) => tools.every((tool) => isFile(join(path, tool))))
    .flatMap((path) => servers.map((program) => join(path, program)))
    .find(isFile)
  const advice = `${installAdvice(product.installCommands)}, or set the binaries option or ${variable} to the directory of ${[servers.join(' or '), ...tools].join(' and ')}.`
  if (server === undefined)
    throw unavailable(`${name} was not found${given === undefined ? '' : ` in ${given}`}. ${advice}`)
  const { stdout, stderr, error } = spawnSync(server, ['--version'], { encoding: 'utf8', timeout: 60_000 })
  const version = /(?:\) |v=| Ver |version v)(\d[\w.]*(?:-MariaDB)?)/.exec(stdout ?? '')?.[1]
  if (version === undefined)
    throw unavailable(
      `${server} --version did not print a version: ${error?.message ?? (stdout + stderr).trim()}\n${advice}`,
    )
  if (Number.parseInt(version) < minVersion)
    throw unavailable(`${server} is ${name} ${version}, but Petrel needs ${minVersion} or later. ${advice}`)
  if (!testedVersions.some((tested) => version.startsWith(`${tested}.`)))
    warnOnce(
      remark(
        'advice',
        `Petrel is not tested with ${name} ${version}, so a failure might not replay. Tested versions: ${testedVersions.join(', ')}.`,
      ),
    )
  return { directory: dirname(server), server, version }
}

function isFile(path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).isFile()
}

const NATIVE_INPUTS = {
  supervisor: ['supervisor.c'],
  preload: ['-shared', '-fPIC', 'turns.c', 'host.c', 'postgres.c', 'confinement.c', '-ldl', '-lpthread'],
  threaded: [
    '-shared',
    '-fPIC',
    '-Wl,-z,now,-z,initfirst',
    // Coroutines switch stacks, which a shadow stack would forbid.
    '-fcf-protection=none',
    ...['traps', 'threads', 'descriptors', 'host', 'files', 'requests'].map((name) => `threaded/${name}.c`),
    '-ldl',
  ],
}

/** Compiles C sources in ../native, once, and returns the path of the result. */
export function compiled(name: keyof typeof NATIVE_INPUTS): string {
  const cwd = join(createRequire(import.meta.url).resolve('petrel/package.json'), '../stores/databases/native')
  return compiledFile(name, cwd, NATIVE_INPUTS[name])
}
