import { join } from 'node:path'
import { spawn, spawnSync } from '../../support/child-process.ts'

/** A released or current build of Petrel, located by the folder of its package.json. */
export interface Build {
  readonly root: string
  /** Runs a command to its end. */
  readonly run: (folder: string, args: readonly string[], input?: string) => Ended
  /** Like `run`, but may use this process. Calls must not overlap. */
  readonly call: (folder: string, args: readonly string[]) => Promise<Ended>
  /** Runs Node in the folder of the build. */
  readonly node: (args: readonly string[]) => Ended
  /** Starts a long-running command. */
  readonly start: (folder: string, args: readonly string[]) => Going
}

export interface Ended {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface Going {
  /** Waits until the output matches, and returns all output so far. */
  readonly says: (pattern: RegExp) => Promise<string>
  readonly interrupt: (signal?: NodeJS.Signals) => Promise<void>
}

const POLL_INTERVAL_MS = 20
const TIMEOUT_MS = 120_000

export function buildAt(root: string, variables: NodeJS.ProcessEnv = {}): Build {
  const command = join(root, 'dist', 'cli.js')
  const env = { ...process.env, NO_COLOR: '1', LC_ALL: 'C.UTF-8', ...variables }
  const build: Build = {
    root,
    call: async (folder, args) => build.run(folder, args),
    run: (folder, args, input = '') => {
      const { status, stdout, stderr } = spawnSync(process.execPath, [command, ...args], {
        cwd: folder,
        encoding: 'utf8',
        env,
        input,
        maxBuffer: 256 * 1024 * 1024,
      })
      return { status, stdout, stderr }
    },
    node: (args) => spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8', env }),
    start: (folder, args) => {
      const child = spawn(process.execPath, [command, ...args], { cwd: folder, env })
      let text = ''
      for (const output of [child.stdout, child.stderr]) output.on('data', (chunk: Buffer) => (text += chunk))
      const closed = new Promise<void>((resolve) => void child.once('close', () => resolve()))
      return {
        says: async (pattern) => {
          const startedMs = performance.now()
          while (!pattern.test(text)) {
            if (performance.now() - startedMs > TIMEOUT_MS) throw new Error(`it never said ${pattern}: ${text}`)
            await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
          }
          return text
        },
        interrupt: async (signal = 'SIGINT') => {
          child.kill(signal)
          await closed
        },
      }
    },
  }
  return build
}

/** Runs a command whose arguments contain no spaces, and returns its output. Throws on any other exit code. */
export function mustRun(build: Build, folder: string, line: string, { exits = 0, input = '' } = {}): string {
  const { status, stdout, stderr } = build.run(folder, line.split(' '), input)
  if (status !== exits) throw new Error(`petrel ${line} exited with ${status}:\n${stdout}${stderr}`)
  return stdout
}
