import { spawnSync } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { Place } from '../helpers/place.ts'
import { asOwnWork } from '../helpers/own-work.ts'

const COMPILER_OPTIONS = ['-std=gnu11', '-O1', '-U_FORTIFY_SOURCE', '-Wall', '-Wextra', '-Wno-unused-parameter']

/** The error for a missing requirement, such as a C compiler. The command line exits with code 69. */
export function unavailable(message: string): UsageError {
  return new UsageError('unavailable', message)
}

export function installAdvice(commands: readonly string[]): string {
  return `Install it with "${commands.join('" or "')}"`
}

export function packageCommands(apt: string, dnf: string): readonly string[] {
  return [`sudo apt-get install ${apt}`, `sudo dnf install ${dnf}`]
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
  const partial = `${path}.${asOwnWork(randomUUID)}`
  try {
    create(partial)
    fs.renameSync(partial, path)
  } finally {
    fs.rmSync(partial, { force: true })
  }
  return path
}

/** Compiles C sources in the folder `cwd`, once, and returns the path of the result. */
export function compiledFile(name: string, cwd: string, inputs: readonly string[]): string {
  const sources = fs
    .readdirSync(cwd, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.h') || inputs.includes(path))
    .sort()
    .map((path) => fs.readFileSync(join(cwd, path), 'utf8'))
  // A project directory may be shared between a host and a container with another C library.
  const system = fs.existsSync('/etc/os-release') ? fs.readFileSync('/etc/os-release', 'utf8') : ''
  const options = [...COMPILER_OPTIONS, ...(process.env['PETREL_TEST_CFLAGS']?.match(/\S+/g) ?? []), ...inputs]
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
