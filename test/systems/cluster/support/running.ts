import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { layoutOf } from '../../../../systems/cluster/layout.ts'
import { setUp } from '../../../../systems/cluster/setup/set-up.ts'
import { reservePorts } from '../../../support/ports.ts'
import { raftKvSystem } from '../../../../systems/raft-kv-entry.ts'
import { ROOT } from '../../../support/compiler.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { until } from '../../../runtime/host/support/hosted.ts'
import { spawn } from '../../../support/child-process.ts'

/** A long-running command. */
export interface Running {
  readonly pid: number
  /** Its output so far. */
  readonly text: () => string
  /** Waits until the output matches. */
  readonly says: (pattern: RegExp) => Promise<RegExpExecArray>
  readonly signal: (name: NodeJS.Signals) => void
  readonly write: (text: string) => void
  readonly closed: Promise<number | null>
}

/** Starts the built CLI in `code` and kills it when the test ends. */
export function running(
  args: readonly string[],
  folder: string = ROOT,
  environment: Readonly<Record<string, string>> = {},
  code: string = ROOT,
): Running {
  const child = spawn(process.execPath, [join(code, 'dist/cli.js'), ...args], {
    cwd: folder,
    env: { ...process.env, NO_COLOR: '1', ...environment },
  })
  let text = ''
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk: Buffer) => (text += chunk.toString()))
  const closed = new Promise<number | null>((resolve) => void child.once('close', resolve))
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await closed
  })
  return {
    pid: child.pid!,
    text: () => text,
    says: async (pattern) => {
      await until(
        () => pattern.test(text),
        () => text,
      )
      return pattern.exec(text)!
    },
    signal: (name) => void child.kill(name),
    write: (words) => void child.stdin.write(words),
    closed,
  }
}

/** Sets up a cluster on free loopback ports and returns its folder. */
export async function setUpFolder(servers = 3): Promise<string> {
  const ports = await reservePorts(servers)
  const addresses = Object.fromEntries(
    ports.map((port, place) => [`n${place + 1}`, { host: '127.0.0.1', port }] as const),
  )
  const folder = join(temporaryFolder(), 'kv')
  setUp(layoutOf(folder), raftKvSystem, { addresses, clients: 1 })
  return folder
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}

/** The latest process id of each server, parsed from the output of `petrel up`. */
export function processesIn(text: string): ReadonlyMap<string, number> {
  return new Map(
    [...text.matchAll(/^([\w-]+) +is up at \S+, process (\d+)$/gm)].map(([, id, pid]) => [id!, Number(pid)]),
  )
}
