import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Guarded } from './guard-process.ts'

const ENTRY = fileURLToPath(new URL('guard-process.js', import.meta.url))

/** Starts a small process that cleans up if this one is killed. */
export class Guard {
  private readonly child: ChildProcess

  constructor() {
    // Use a separate process group, so that a signal to the command's group does not kill it too.
    this.child = spawn(process.execPath, [ENTRY], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] })
    this.child.unref()
    // The guard is best effort: a normal run cleans up without it.
    this.child.on('error', () => undefined)
    this.child.stdin?.on('error', () => undefined)
  }

  watch(guarded: Guarded): void {
    if (this.child.stdin?.writable === true) this.child.stdin.write(`${JSON.stringify(guarded)}\n`)
  }

  /** Stops the guard without cleaning anything up. */
  async close(): Promise<void> {
    if (this.child.stdin?.writable !== true) return
    const ended = once(this.child, 'exit')
    this.watch({ pids: [], folder: null })
    this.child.ref()
    this.child.stdin.end()
    await ended
  }
}
