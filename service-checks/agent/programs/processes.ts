/**
 * Notes every program of the command other than a test runner and the launchers that lead to it, because a further run
 * would repeat that program. The notes are files, since a script may exit before it has connected to the hub.
 */
import { ChildProcess } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { isMainThread } from 'node:worker_threads'
import { intercept } from '../native.ts'
import { findOthersInCommand, LAUNCHERS, RUNNERS } from './commands.ts'

/** This variable is set in a runner and in all that it starts, such as its workers and the servers of its tests. */
const IN_RUNNER = 'PETREL_IN_TEST_RUNNER'
/** c8 and nyc start a process with this code beside their command, which ends that command if they are killed. */
const WATCHDOG = 'foreground-child watchdog'

/** The file that names this process, as long as it is not known to run tests. */
let ownNote: string | undefined

export function watchPrograms(folder: string): void {
  if (process.env[IN_RUNNER] !== undefined) return markChildren()
  if (!isMainThread || process.execArgv.some((word) => word.includes(WATCHDOG))) return
  const entry = process.argv[1]
  const isNodeRunner = process.execArgv.includes('--test') || process.env['NODE_TEST_CONTEXT'] !== undefined
  const packageName = findPackageName(entry) ?? ''
  if (isNodeRunner || RUNNERS.has(packageName)) return markChildren()
  const note = join(folder, randomUUID())
  if (LAUNCHERS.has(packageName)) return watchLauncher(note)
  appendFileSync(note, `${basename(entry ?? 'node')}\n`)
  ownNote = note
}

/** A file with tests of `node:test` is its own runner. That shows only when its first test or hook runs. */
export function noteOwnTests(): void {
  if (ownNote === undefined) return
  rmSync(ownNote, { force: true })
  ownNote = undefined
  markChildren()
}

function markChildren(): void {
  process.env[IN_RUNNER] = '1'
  // A test may give its server an environment of its own.
  intercept(ChildProcess.prototype, 'spawn', (proceed, [options]) => {
    const envPairs = new Set<string>(options.envPairs).add(`${IN_RUNNER}=1`)
    return proceed([{ ...options, envPairs: [...envPairs] }])
  })
}

function watchLauncher(note: string): void {
  intercept(ChildProcess.prototype, 'spawn', (proceed, [options]) => {
    const pairs: readonly string[] = options.envPairs ?? []
    const path = pairs.find((pair) => /^path=/i.test(pair))?.slice('path='.length) ?? ''
    const command: readonly string[] = [options.file, ...options.args.slice(1)]
    for (const program of findOthersInCommand(command, path)) appendFileSync(note, `${program}\n`)
    return proceed()
  })
}

/** Returns the name of the package that has the main file of this process. */
function findPackageName(entry: string | undefined): string | undefined {
  if (entry === undefined) return undefined
  try {
    let folder = dirname(createRequire(entry).resolve(entry))
    while (!existsSync(join(folder, 'package.json')) && folder !== dirname(folder)) folder = dirname(folder)
    return (JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { name?: string }).name
  } catch {
    // The argument is no file, as after `node -e`, or its file is in no package.
    return undefined
  }
}
