import { spawnSync } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { createRequire } from 'node:module'
import { homedir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { emitWarning } from 'node:process'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { Place } from '../../modules/place.ts'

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

/** The host lacks something. The command line exits with 69. */
export function unavailable(message: string): UsageError {
  return new UsageError('unavailable', message)
}

export function packageCommands(apt: string, dnf: string): readonly string[] {
  return [`sudo apt-get install ${apt}`, `sudo dnf install ${dnf}`]
}

function installAdvice(commands: readonly string[]): string {
  return `Install it with "${commands.join('" or "')}"`
}

const warnings = new Set<string>()

export function warnOnce(message: string): void {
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

export function findInstallation(product: Product, option: string | undefined): Installation {
  const { name, servers, tools = [], variable, minVersion, testedVersions } = product
  requireSupportedHost(product)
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
      `Petrel is not tested with ${name} ${version}, so a failure might not replay. Tested versions: ${testedVersions.join(', ')}.`,
    )
  return { directory: dirname(server), server, version }
}

function isFile(path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).isFile()
}

export function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16)
}

function cacheDirectory(): string {
  const given = process.env['PETREL_CACHE_DIR']
  const inProject = join(new Place(resolve('package.json')).root, 'node_modules/.cache/petrel')
  const failures: string[] = []
  for (const base of given ? [given] : [inProject, join(homedir(), '.cache/petrel')]) {
    const directory = resolve(base, `databases-${process.getuid!()}`)
    try {
      fs.mkdirSync(directory, { recursive: true })
      fs.accessSync(directory, fs.constants.W_OK)
      return directory
    } catch (error) {
      failures.push((error as Error).message)
    }
  }
  throw unavailable(
    `Cannot write the database cache (${failures.join('; ')}). Set PETREL_CACHE_DIR to a writable directory.`,
  )
}

/** Returns the path of a cached file. Several processes may create it at once: each publishes a complete one. */
export function cachedFile(name: string, key: unknown, create: (path: string) => void): string {
  const path = join(cacheDirectory(), `${name}-${digestOf([process.arch, key])}`)
  if (fs.existsSync(path)) return path
  const partial = `${path}.${randomUUID()}`
  try {
    create(partial)
    fs.renameSync(partial, path)
  } finally {
    fs.rmSync(partial, { force: true })
  }
  return path
}

const NATIVE_INPUTS = {
  supervisor: ['supervisor.c'],
  preload: ['-shared', '-fPIC', 'turns.c', 'host.c', 'postgres.c', '-ldl', '-lpthread'],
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
const COMPILER_OPTIONS = ['-std=gnu11', '-O1', '-U_FORTIFY_SOURCE', '-Wall', '-Wextra', '-Wno-unused-parameter']

/** Compiles C sources in ../native, once, and returns the path of the result. */
export function compiled(name: keyof typeof NATIVE_INPUTS): string {
  const cwd = join(createRequire(import.meta.url).resolve('petrel/package.json'), '../programs/databases/native')
  const sources = fs
    .readdirSync(cwd, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.h') || NATIVE_INPUTS[name].includes(path))
    .sort()
    .map((path) => fs.readFileSync(join(cwd, path), 'utf8'))
  // A project directory may be shared between a host and a container with another C library.
  const system = isFile('/etc/os-release') ? fs.readFileSync('/etc/os-release', 'utf8') : ''
  const options = [
    ...COMPILER_OPTIONS,
    ...(process.env['PETREL_TEST_CFLAGS']?.match(/\S+/g) ?? []),
    ...NATIVE_INPUTS[name],
  ]
  return cachedFile(name, [sources, system, options], (path) => {
    const { error, status, stderr } = spawnSync('cc', ['-o', path, ...options], { cwd, encoding: 'utf8' })
    const advice = `${installAdvice(packageCommands('gcc libc6-dev', 'gcc'))}.`
    if (error !== undefined)
      throw unavailable(`Simulating a database needs a C compiler, but cc was not found. ${advice}`)
    if (status !== 0)
      throw unavailable(
        `Simulating a database needs a C compiler for glibc, but cc failed. ${advice}\n${stderr.slice(0, 2000)}`,
      )
    fs.chmodSync(path, 0o755)
  })
}
