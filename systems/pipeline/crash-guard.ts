import { closeSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { WorkGuard } from '../../nodes/pipeline/worker/options.ts'
import { DiskError } from '../../sim/machine/machine.ts'
import { writeJson } from '../cluster/setup/write-json.ts'
import { isIoError, pathExists } from '../../runtime/disk/io-error.ts'

/** The crashes in a row that block a session. It is below the five restarts after which monitors give up on a node. */
const MAX_CRASHES = 4

const unitSchema = z.tuple([z.string(), z.string()])
const historySchema = z.object({ suspects: z.array(unitSchema), blocked: z.array(z.string()) })
const MAX_BLOCKED = 100

/**
 * Finds the session that hangs or crashes this node. The broker's delivery count cannot: it also rises for the prefetched
 * batches of other sessions. A file names the work in progress, unsynced because it only has to outlive the process.
 * A session is blocked once the node has died twice in the same unit of its work, or four times in a row in any.
 */
export function crashGuard(directory: string): { readonly guard: WorkGuard; readonly close: () => void } {
  const currentPath = join(directory, 'work-in-progress')
  const historyPath = join(directory, 'crashes.json')
  const interrupted = unitSchema.safeParse(readJson(currentPath, (text) => text.split('\n')[0]!)).data
  const history = historySchema.safeParse(readJson(historyPath)).data ?? { suspects: [], blocked: [] }
  const suspectIndex = (session: string, unit: string): number =>
    history.suspects.findIndex((one) => one[0] === session && one[1] === unit)
  if (interrupted === undefined) history.suspects = []
  else {
    const [session] = interrupted
    const crashes = 1 + history.suspects.filter(([other]) => other === session).length
    if (suspectIndex(...interrupted) >= 0 || crashes >= MAX_CRASHES)
      history.blocked = [...history.blocked, session].slice(-MAX_BLOCKED)
    history.suspects.push(interrupted)
  }
  if (interrupted !== undefined || pathExists(historyPath)) writeJson(historyPath, history)
  const file = openSync(currentPath, 'w')
  const noteWork = (line: string): void => asDiskOperation(currentPath, () => writeSync(file, `${line}\n`, 0))
  // This reserves the block, so that the writes below succeed on a full disk.
  noteWork('')
  // A power loss would otherwise bring the last entry back, and one crash would count twice.
  fsyncSync(file)
  const guard: WorkGuard = (session, unit, work) => {
    if (history.blocked.includes(session))
      throw new Error("this session's data repeatedly hung or crashed a node. Check the input for extreme values")
    noteWork(JSON.stringify([session, unit]))
    try {
      return work()
    } finally {
      noteWork('')
      const cleared = suspectIndex(session, unit)
      if (cleared >= 0) {
        history.suspects.splice(cleared, 1)
        asDiskOperation(historyPath, () => writeJson(historyPath, history))
      }
    }
  }
  return { guard, close: () => closeSync(file) }
}

/** A disk error stops the node, which then restarts. Any other error would fail the session, whose data is not at fault. */
function asDiskOperation(path: string, write: () => void): void {
  try {
    write()
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new DiskError(code === 'ENOSPC' ? 'ENOSPC' : 'EIO', path, `(${message})`)
  }
}

/** Tolerates a missing or torn file, in which case no session is blamed for the crash. */
function readJson(path: string, select = (text: string): string => text): unknown {
  try {
    return JSON.parse(select(readFileSync(path, 'utf8')))
  } catch (error) {
    if (isIoError(error)) throw error
    return undefined
  }
}
