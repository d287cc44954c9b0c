import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Guarded } from './guard-process.ts'

const ENTRY = fileURLToPath(new URL('guard-process.js', import.meta.url))

/** A small process that clears up after this one, should it be killed outright. */
export class Guard {
  private readonly child: ChildProcess

  constructor() {
    // In a group of its own, so that what ends the command does not end it as well.
    this.child = spawn(process.execPath, [ENTRY], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] })
    this.child.unref()
    // Without it there is no harm as long as nobody is killed.
    this.child.on('error', () => undefined)
    this.child.stdin?.on('error', () => undefined)
  }

  watch(guarded: Guarded): void {
    if (this.child.stdin?.writable === true) this.child.stdin.write(`${JSON.stringify(guarded)}\n`)
  }

  /** There is nothing left to clear up. */
  async close(): Promise<void> {
    if (this.child.stdin?.writable !== true) return
    const ended = once(this.child, 'exit')
    this.watch({ pids: [], folder: null })
    this.child.ref()
    this.child.stdin.end()
    await ended
  }
}
