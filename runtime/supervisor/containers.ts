import { execFile } from 'node:child_process'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Launcher, ProcessSpec } from './launcher.ts'

const run = promisify(execFile)
const RETRY_MS = 1_000

/**
 * Starts existing containers by name. A container that is already running is adopted. Containers belong to the engine,
 * so they keep running if this process is killed.
 *
 * @param docker The container engine's executable.
 */
export function containers(docker = 'docker'): Launcher {
  return {
    launch: ({ name }) => ({
      pid: undefined,
      ended: startAndWait(docker, name),
      // Ignore the error if the container has already stopped.
      signal: (signal) => void run(docker, ['kill', '--signal', signal, name]).catch(() => undefined),
    }),
  }
}

/** Lists the running and stopped containers that have a label, for a supervisor to manage. */
export async function labelledContainers(label = 'role=node', docker = 'docker'): Promise<readonly ProcessSpec[]> {
  const args = ['ps', '--all', '--filter', `label=${label}`, '--format', '{{.Names}}']
  const { stdout } = await run(docker, args)
  const names = stdout.split('\n').filter((name) => name !== '')
  return names.map((name) => ({ name, command: docker, args: ['start', name] }))
}

/** Resolves once the engine has confirmed the change. A container that does not stop in time is killed. */
export async function changeContainer(action: 'start' | 'stop', name: string, docker = 'docker'): Promise<void> {
  await run(docker, [action, name])
}

async function startAndWait(docker: string, name: string): Promise<string> {
  try {
    await changeContainer('start', name, docker)
  } catch (error) {
    return `it could not be started: ${(error as Error).message}`
  }
  for (;;) {
    try {
      const { stdout } = await run(docker, ['wait', name])
      return `exit code ${stdout.trim()}`
    } catch (error) {
      // Only the engine can confirm that a container has stopped, so keep retrying rather than start a second one.
      if (/no such container/i.test((error as Error).message)) return 'it was removed'
      await setTimeout(RETRY_MS)
    }
  }
}
