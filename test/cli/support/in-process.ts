import { createRequire } from 'node:module'
import { join } from 'node:path'
import type * as commandLine from '../../../main.ts'
import { ROOT } from '../../support/compiler.ts'
import type { Outcome } from './petrel.ts'

/** The built command line. `require` keeps it out of vitest's module graph, so Node loads it once per process. */
export function builtCommandLine(): typeof commandLine {
  return createRequire(import.meta.url)(join(ROOT, 'dist', 'main.js')) as typeof commandLine
}

/**
 * Like `petrel()`, without starting a process. It borrows this process's working directory and output, so calls must
 * not overlap. Do not use it for commands that read standard input or run a server.
 */
export async function petrelInProcess(folder: string, args: readonly string[]): Promise<Outcome> {
  const { main } = builtCommandLine()
  const output = { stdout: '', stderr: '' }
  const restore = saveProcessState()
  try {
    const { FORCE_COLOR: _force, GITHUB_ACTIONS: _actions, PETREL_STACK: _stack, ...env } = process.env
    process.env = { ...env, NO_COLOR: '1', LC_ALL: 'C.UTF-8' }
    process.chdir(folder)
    for (const name of ['stdout', 'stderr'] as const) {
      process[name].write = (chunk: string | Uint8Array): boolean => {
        output[name] += Buffer.from(chunk).toString()
        return true
      }
    }
    const status = await main(args)
    return { status, ...output }
  } finally {
    restore()
  }
}

/** The document that a command prints with `--json`. */
// oxlint-disable-next-line typescript/no-explicit-any
export async function petrelJsonInProcess(folder: string, args: readonly string[]): Promise<any> {
  const { stdout, stderr } = await petrelInProcess(folder, [...args, '--json'])
  if (stdout === '') throw new Error(`no JSON document: ${stderr}`)
  return JSON.parse(stdout)
}

function saveProcessState(): () => void {
  const { env, exitCode } = process
  const cwd = process.cwd()
  const savedConsole = globalThis.console
  const streams = [process.stdout, process.stderr].map((stream) => ({ stream, write: stream.write }))
  const signals = (['SIGINT', 'SIGTERM', 'SIGHUP'] as const).map((name) => ({ name, before: process.listeners(name) }))
  return () => {
    Object.assign(process, { env, exitCode })
    process.chdir(cwd)
    globalThis.console = savedConsole
    for (const { stream, write } of streams) stream.write = write
    for (const { name, before } of signals)
      for (const listener of process.listeners(name)) if (!before.includes(listener)) process.off(name, listener)
  }
}
