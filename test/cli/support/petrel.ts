import { join } from 'node:path'
import { ROOT } from '../../support/compiler.ts'
import { spawn, spawnSync } from '../../support/child-process.ts'

export const COMMAND = join(ROOT, 'dist', 'cli.js')

export interface Outcome {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

/** Runs the built command in a folder, without colours and outside of any CI. */
export function petrel(
  folder: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  input: string | Uint8Array = '',
): Outcome {
  return spawnSync(process.execPath, [COMMAND, ...args], {
    cwd: folder,
    encoding: 'utf8',
    env: environmentOf(environment),
    input,
    maxBuffer: 64 * 1024 * 1024,
  })
}

/** The document that a command prints with `--json`. */
// oxlint-disable-next-line typescript/no-explicit-any
export function petrelJson(folder: string, args: readonly string[]): any {
  const { stdout, stderr } = petrel(folder, [...args, '--json'])
  try {
    return JSON.parse(stdout)
  } catch {
    throw new Error(`not one JSON document: ${stdout}\n${stderr}`)
  }
}

/** Starts the command and sends the signals as soon as it writes to standard error. */
export function interrupted(
  folder: string,
  args: readonly string[],
  signals: readonly NodeJS.Signals[] = ['SIGINT'],
): Promise<Outcome> {
  const child = spawn(process.execPath, [COMMAND, ...args], { cwd: folder, env: environmentOf({}) })
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', (text: Buffer) => {
    stdout += text.toString()
  })
  child.stderr.on('data', (text: Buffer) => {
    if (stderr === '') for (const signal of signals) child.kill(signal)
    stderr += text.toString()
  })
  return new Promise((resolve) => child.on('close', (status) => resolve({ status, stdout, stderr })))
}

/** Signals in quick succession would be treated as one. */
const POLL_MS = 700

/** Starts the command, sends the signals in turn once it is ready, and returns how it exited. */
export function endedBy(
  folder: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
  signals: readonly NodeJS.Signals[],
  isReady: () => boolean,
): Promise<Pick<Outcome, 'status' | 'stdout'> & { readonly signal: NodeJS.Signals | null }> {
  const child = spawn(process.execPath, [COMMAND, ...args], {
    cwd: folder,
    env: environmentOf(environment),
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  let stdout = ''
  child.stdout.on('data', (text: Buffer) => {
    stdout += text.toString()
  })
  const left = [...signals]
  const looking = setInterval(() => {
    if (left.length === signals.length && !isReady()) return
    const signal = left.shift()
    if (signal === undefined) clearInterval(looking)
    else child.kill(signal)
  }, POLL_MS)
  return new Promise((resolve) =>
    child.on('close', (status, signal) => {
      clearInterval(looking)
      resolve({ status, signal, stdout })
    }),
  )
}

function environmentOf(more: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  const { FORCE_COLOR: _force, GITHUB_ACTIONS: _actions, ...rest } = process.env
  return { ...rest, NO_COLOR: '1', LC_ALL: 'C.UTF-8', ...more }
}
