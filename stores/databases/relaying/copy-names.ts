/** The name of a copy tells which process has made it, so that a later run can remove what a killed one has left. */
import { createHash, randomBytes } from 'node:crypto'
import { existsSync, readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'

const COPY_NAME = /^petrel_copy_(\d+)_([\da-f]{6})[\da-f]{6}$/
const PID_NAMESPACE = '/proc/self/ns/pid'
/** Differs between machines and containers, whose process ids mean nothing to each other. */
const MACHINE = createHash('sha256')
  .update(hostname() + (existsSync(PID_NAMESPACE) ? readlinkSync(PID_NAMESPACE) : ''))
  .digest('hex')
  .slice(0, 6)

export function newCopyName(): string {
  return `petrel_copy_${process.pid}_${MACHINE}${randomBytes(3).toString('hex')}`
}

/** Whether this is a copy whose process does not run here. It may still run on another machine. */
export function hasNoLocalOwner(name: string): boolean {
  const processId = COPY_NAME.exec(name)?.[1]
  if (processId === undefined) return false
  try {
    process.kill(Number(processId), 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return true
  }
  return isZombie(processId)
}

/** A killed orphan keeps its id until the init process collects it, which in many containers is never. */
function isZombie(processId: string): boolean {
  try {
    const hasOwnProcFolder = readlinkSync('/proc/self') === String(process.pid)
    return hasOwnProcFolder && /^State:\s+[ZX]/m.test(readFileSync(`/proc/${processId}/status`, 'utf8'))
  } catch {
    // Only Linux has these files. The copy then stays until a later run.
    return false
  }
}

export function isFromThisMachine(name: string): boolean {
  return COPY_NAME.exec(name)?.[2] === MACHINE
}
