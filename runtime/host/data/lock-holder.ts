import { readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'

/** The process that holds a lock. Locks from the first release have no `place`. */
export interface LockHolder {
  readonly pid: number
  /** The process's start time, which guards against pid reuse. Null if unavailable. */
  readonly started: string | null
  /** Identifies the pid namespace. Null if unknown. */
  readonly place?: string | null
}

export function thisProcess(): LockHolder {
  const place = pidScope()
  return { pid: process.pid, started: place === null ? null : (statusOf('self')?.started ?? null), place }
}

/** Parses a lock file. Returns undefined if it is invalid. */
export function holderIn(content: string): LockHolder | undefined {
  try {
    const { pid, started = null, place } = JSON.parse(content) as Partial<LockHolder>
    if (!Number.isSafeInteger(pid) || pid! <= 0) return undefined
    return { pid: pid!, started, ...(place === undefined ? {} : { place }) }
  } catch {
    return undefined
  }
}

/** Checks whether a process is alive. The result is unknown for another container or host. A zombie counts as dead. */
export function lifeOf({ pid, started, place }: LockHolder): 'alive' | 'dead' | 'unknown' {
  if (place === null || (place !== undefined && place !== pidScope())) return 'unknown'
  if (!pidExists(pid)) return 'dead'
  const status = statusOf(pid)
  if (status === undefined || started === null) return place === undefined ? 'alive' : 'unknown'
  return status.started === started && !'ZX'.includes(status.state) ? 'alive' : 'dead'
}

export function pidExists(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/**
 * Identifies the scope of pids: the boot id and pid namespace on Linux, or the host name elsewhere. Returns null if
 * `/proc` belongs to another namespace.
 */
function pidScope(): string | null {
  if (process.platform !== 'linux') return hostname()
  try {
    if (readlinkSync('/proc/self') !== String(process.pid)) return null
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    return `${boot} ${readlinkSync('/proc/self/ns/pid')}`
  } catch {
    return null
  }
}

/** Reads a process's state and start time from `/proc`, if available. */
function statusOf(pid: number | 'self'): { readonly state: string; readonly started: string } | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The name in parentheses can contain anything. The state is the first field after it, and the start the 20th.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
    return { state: fields[0]!, started: fields[19]! }
  } catch {
    return undefined
  }
}
