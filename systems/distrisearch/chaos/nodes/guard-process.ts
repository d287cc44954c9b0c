import { rmSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'

/**
 * Kills the nodes and removes their data if the parent command is killed. A paused node would otherwise stay forever,
 * because it cannot notice that its parent is gone.
 */

/** What to clean up, as last reported by the parent. */
export interface Guarded {
  readonly pids: readonly number[]
  /** Null keeps the data. */
  readonly folder: string | null
}

const MAX_ATTEMPTS = 20
const RETRY_MS = 100

let guarded: Guarded = { pids: [], folder: null }

async function cleanUp(): Promise<void> {
  for (const pid of guarded.pids) {
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It has already exited.
    }
  }
  for (let tries = 0; guarded.folder !== null && tries < MAX_ATTEMPTS; tries++) {
    try {
      rmSync(guarded.folder, { recursive: true, force: true })
      break
    } catch {
      // A node was still writing.
      await pause(RETRY_MS)
    }
  }
  process.exit()
}

// Unlike IPC events, standard input is not lost if the command is killed while this module is still loading.
for await (const line of createInterface({ input: process.stdin })) guarded = JSON.parse(line) as Guarded
await cleanUp()
