import { randomBytes } from 'node:crypto'
import { rmSync, statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as passes } from 'node:timers/promises'
import { makeFolder } from '../../disk/make-folder.ts'
import { makeLock, readLock, type LockFound } from './lock-file.ts'
import { holderIn, lifeOf, thisProcess } from './lock-holder.ts'

/** Thrown if another process holds the data directory. */
export class DataDirectoryInUse extends Error {
  override readonly name = 'DataDirectoryInUse'
  readonly dataDirectory: string

  constructor(dataDirectory: string, sentence: string) {
    super(sentence)
    this.dataDirectory = dataDirectory
  }
}

/** An exclusive lock on a data directory. */
export interface DataLock {
  /**
   * Throws {@link DataDirectoryInUse} if another process has taken over, or the I/O error if the lock cannot be read.
   * Call it before each write and each message that depends on the data. It usually only reads the clocks.
   */
  readonly mustHold: () => void
  /** Releases the lock. */
  readonly unlock: () => void
}

export interface LockOptions {
  /** Called when another process has taken over because this one's heartbeat stopped for too long. */
  readonly onLost?: (error: DataDirectoryInUse) => void
  /** Called if locking has to wait, because the previous holder is in another container or on another host. */
  readonly onWait?: (sentence: string) => void
  /** Do not keep the process alive while waiting. */
  readonly inBackground?: boolean
}

/** The holder's heartbeat interval, and how long it trusts its last check of the lock. */
const HEARTBEAT_MS = 500
const TRUST_MS = 1_000
/**
 * A remote holder is presumed dead after `SILENT_POLLS` polls without a heartbeat. Its lock is then replaced, and in
 * case it was only paused, it gets `GRACE_POLLS` to notice before its data is touched. Polls are counted instead of
 * time, because this process could be paused too.
 */
const POLL_MS = 100
const SILENT_POLLS = 30
const GRACE_POLLS = 15

/** Returns the path of a data directory's lock file. */
export function lockFileOf(dataDirectory: string): string {
  return join(dataDirectory, 'lock')
}

/**
 * Locks a data directory until this process unlocks it or dies. The lock file names the process, and a dead process's
 * lock is taken over. Rejects with {@link DataDirectoryInUse} if the holder is alive.
 *
 * A holder in the same container is checked through the kernel. One in another container or on another host is presumed
 * dead if it has not touched the file for three seconds. If it resumes, it notices the takeover before it writes or
 * replies.
 */
export async function lockDataDirectory(dataDirectory: string, options: LockOptions = {}): Promise<DataLock> {
  makeFolder(dataDirectory)
  const file = lockFileOf(dataDirectory)
  const content = JSON.stringify({ ...thisProcess(), token: randomBytes(8).toString('hex') })
  for (;;) {
    let wasSilent = false
    await makeLock(file, content, async (found, path) => {
      if (await isKnownDead(dataDirectory, found, path, options)) return
      wasSilent = true
    })
    const lock = new HeldLock(dataDirectory, content)
    if (wasSilent && !(await staysOurs(lock, options))) continue
    lock.onLost = options.onLost
    return lock
  }
}

/**
 * Returns the holder's pid if it is certainly alive, meaning that its start time matches the lock. Always undefined on
 * systems that do not report process start times.
 */
export function processIn(dataDirectory: string): number | undefined {
  const holder = holderIn(readLock(lockFileOf(dataDirectory))?.words ?? '')
  return holder !== undefined && holder.started !== null && lifeOf(holder) === 'alive' ? holder.pid : undefined
}

/** Throws if the holder is alive. Returns true if it is certainly dead, or false if that is only presumed. */
async function isKnownDead(
  dataDirectory: string,
  found: LockFound,
  path: string,
  { inBackground = false, onWait }: LockOptions,
): Promise<boolean> {
  const holder = holderIn(found.words)
  const inUse = (who: string): Error =>
    new DataDirectoryInUse(
      dataDirectory,
      `${dataDirectory} is in use by ${who}: stop it first, or use another directory`,
    )
  // A power loss can leave a lock without its content, which then has no heartbeat either.
  const life = holder === undefined ? 'unknown' : lifeOf(holder)
  if (life === 'alive') throw inUse(`process ${holder!.pid}`)
  if (life === 'dead') return true
  onWait?.(
    `${dataDirectory} was in use in another container, on another host or before a reboot: waiting to see whether that process is alive`,
  )
  for (let polls = 0; polls < SILENT_POLLS; polls++) {
    await passes(POLL_MS, undefined, { ref: !inBackground })
    const now = readLock(path)
    // The lock was released or replaced in the meantime.
    if (now?.words !== found.words) return false
    if (now.sign === found.sign) continue
    throw inUse(holder === undefined ? 'an unknown process' : `process ${holder.pid} of another container or host`)
  }
  return false
}

/** Waits long enough for a paused former holder to notice the takeover. Returns whether the lock is still held. */
async function staysOurs(lock: HeldLock, { inBackground = false }: LockOptions): Promise<boolean> {
  for (let polls = 0; polls < GRACE_POLLS; polls++) {
    await passes(POLL_MS, undefined, { ref: !inBackground })
    if (!lock.isOurs()) return false
  }
  return true
}

class HeldLock implements DataLock {
  private readonly dataDirectory: string
  private readonly file: string
  private readonly words: string
  onLost: LockOptions['onLost']
  private readonly heartbeatTimer = setInterval(() => this.heartbeat(), HEARTBEAT_MS).unref()
  private isOver = false
  private inode: bigint | undefined
  /** The last successful check, on two clocks: the monotonic one stops during suspend, and the wall clock can jump. */
  private seenMs = -Infinity
  private seenWallMs = -Infinity

  constructor(dataDirectory: string, content: string) {
    this.dataDirectory = dataDirectory
    this.file = lockFileOf(dataDirectory)
    this.words = content
  }

  readonly mustHold = (): void => {
    const isSure = performance.now() - this.seenMs < TRUST_MS && Math.abs(Date.now() - this.seenWallMs) < TRUST_MS
    if (!isSure && !this.isOurs()) throw this.lost()
  }

  readonly unlock = (): void => {
    try {
      if (this.isOurs()) rmSync(this.file, { force: true })
    } catch {
      // The next process takes over a lock whose holder has ended.
    }
    this.end()
  }

  /** Rereads the lock file. Throws if that fails, because an I/O error says nothing about the owner. */
  isOurs(): boolean {
    if (this.isOver) return false
    const [nowMs, wallMs] = [performance.now(), Date.now()]
    if (this.isThere()) [this.seenMs, this.seenWallMs] = [nowMs, wallMs]
    else {
      this.end()
      // Defer the callback so that it does not interrupt the current operation.
      queueMicrotask(() => this.onLost?.(this.lost()))
    }
    return !this.isOver
  }

  private isThere(): boolean {
    try {
      const found = readLock(this.file)
      this.inode = found?.inode
      return found?.words === this.words
    } catch (error) {
      const hasNoFilesLeft = ['EMFILE', 'ENFILE'].includes((error as NodeJS.ErrnoException).code ?? '')
      if (!hasNoFilesLeft) throw error
      return statSync(this.file, { bigint: true, throwIfNoEntry: false })?.ino === this.inode
    }
  }

  private heartbeat(): void {
    const now = new Date()
    try {
      if (this.isOurs()) utimesSync(this.file, now, now)
    } catch {
      // The next heartbeat tries again. If missed ones lead to a takeover, the next check detects it.
    }
  }

  private end(): void {
    this.isOver = true
    this.seenMs = -Infinity
    clearInterval(this.heartbeatTimer)
  }

  private lost(): DataDirectoryInUse {
    return new DataDirectoryInUse(
      this.dataDirectory,
      `another process has taken ${this.dataDirectory} over while this one was paused`,
    )
  }
}
