/** `node:child_process` with a default timeout. A test's own timeout cannot interrupt a synchronous child. */
import * as node from 'node:child_process'
import { TEST_TIMEOUT_MS } from './timeouts.ts'

export type { ChildProcess } from 'node:child_process'

/** The timeout is above that of a test, so that it ends only a child that hangs. */
const DEFAULTS = { timeout: 2 * TEST_TIMEOUT_MS, killSignal: 'SIGKILL' }

function withTimeout<Start>(start: Start): Start {
  return ((command: string, args: readonly string[] = [], options: object = {}) =>
    (start as (...all: unknown[]) => unknown)(command, args, { ...DEFAULTS, ...options })) as Start
}

export const execFileSync = withTimeout(node.execFileSync)
export const fork = withTimeout(node.fork)
export const spawn = withTimeout(node.spawn)
export const spawnSync = withTimeout(node.spawnSync)
