import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { isLeadingThread } from '../../../nodejs/helpers/command-thread.ts'

/** The named pipe that a directory's supervisor reads. If nobody reads it, the directory is abandoned. */
export const REQUESTS = 'requests'
export const REQUEST_BYTES = 64

const IN_MEMORY = '/dev/shm'
const MIN_IN_MEMORY_BYTES = 3 * 2 ** 30
const NOBODY = 65_534
const MAX_SETUP_MS = 600_000
const MAX_EXIT_WAIT_MS = 10_000

/** The user id for servers: the current user, or `nobody` instead of root, which PostgreSQL refuses. */
export function serverUid(): number {
  return process.geteuid!() || NOBODY
}

export function giveToServer(path: string): void {
  if (process.geteuid!() === 0) fs.lchownSync(path, NOBODY, NOBODY)
}

/** The prefix of this process's directories. It includes the PID namespace, since containers may share /tmp. */
function ownPrefix(): string {
  return `petrel-db-${process.pid}-${fs.statSync('/proc/self/ns/pid', { throwIfNoEntry: false })?.ino ?? 0}-`
}

/** Prefers an in-memory file system, because some disks take seconds to delete a data directory's many files. */
function parentDirectory(): string {
  try {
    fs.accessSync(IN_MEMORY, fs.constants.W_OK)
    const { blocks, bsize } = fs.statfsSync(IN_MEMORY)
    if (!process.env['TMPDIR'] && blocks * bsize >= MIN_IN_MEMORY_BYTES) return IN_MEMORY
  } catch {
    // Not every container has an in-memory file system.
  }
  return resolve(tmpdir())
}

function directories(prefix: string): readonly string[] {
  const parent = parentDirectory()
  return (fs.existsSync(parent) ? fs.readdirSync(parent) : [])
    .filter((name) => name.startsWith(prefix) && /^petrel-db-\d+-\d+-\w{6}$/.test(name))
    .map((name) => join(parent, name))
    .filter((path) => {
      const status = fs.lstatSync(path, { throwIfNoEntry: false })
      return status?.isDirectory() === true && status.uid === process.geteuid!()
    })
}

/** Returns the error code if the supervisor cannot be reached. */
function writeToSupervisor(directory: string, bytes: Uint8Array): string | undefined {
  let fd: number | undefined
  try {
    fd = fs.openSync(join(directory, REQUESTS), fs.constants.O_WRONLY | fs.constants.O_NONBLOCK)
    fs.writeSync(fd, bytes)
    return undefined
  } catch (error) {
    return (error as NodeJS.ErrnoException).code
  } finally {
    if (fd !== undefined) fs.closeSync(fd)
  }
}

function removeIfAbandoned(directory: string): void {
  const code = writeToSupervisor(directory, new Uint8Array(0))
  const ageMs = Date.now() - (fs.statSync(directory, { throwIfNoEntry: false })?.mtimeMs ?? Infinity)
  if (code === 'ENXIO' || (code === 'ENOENT' && ageMs > MAX_SETUP_MS))
    fs.rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
}

/** Creates a directory that only this user can enter, and removes those whose supervisor was killed. */
export function createDirectory(): string {
  directories('').forEach(removeIfAbandoned)
  return fs.mkdtempSync(join(parentDirectory(), ownPrefix()))
}

/** Supervisors clean up by themselves after this process. This makes a normal exit wait for them, workers' included. */
export function cleanUpAtExit(): void {
  if (isLeadingThread() && process.platform === 'linux' && !process.listeners('exit').includes(stopSupervisors))
    process.once('exit', stopSupervisors)
}

function stopSupervisors(): void {
  const own = directories(ownPrefix())
  // A request of zeros means "quit".
  for (const directory of own)
    if (writeToSupervisor(directory, new Uint8Array(REQUEST_BYTES)) !== undefined)
      fs.rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  const sleeper = new Int32Array(new SharedArrayBuffer(4))
  for (let waitedMs = 0; waitedMs < MAX_EXIT_WAIT_MS && own.some(fs.existsSync); waitedMs += 5)
    Atomics.wait(sleeper, 0, 0, 5)
}
