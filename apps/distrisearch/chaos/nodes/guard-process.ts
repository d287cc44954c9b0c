import { rmSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'

/**
 * Outlives a command that is killed outright, for as long as it takes to end its nodes and to remove their data. A node
 * that is halted just then would never learn that nobody is left to let it go on.
 */

/** What the command told last. */
export interface Guarded {
  readonly pids: readonly number[]
  /** Null: it stays. */
  readonly folder: string | null
}

const MOST_TRIES = 20
const AGAIN_MS = 100

let guarded: Guarded = { pids: [], folder: null }

async function clearUp(): Promise<void> {
  for (const pid of guarded.pids) {
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It has ended.
    }
  }
  for (let tries = 0; guarded.folder !== null && tries < MOST_TRIES; tries++) {
    try {
      rmSync(guarded.folder, { recursive: true, force: true })
      break
    } catch {
      // One of them was still writing.
      await pause(AGAIN_MS)
    }
  }
  process.exit()
}

// Unlike IPC events, standard input is not lost if the command is killed while this module is still loading.
for await (const line of createInterface({ input: process.stdin })) guarded = JSON.parse(line) as Guarded
await clearUp()
