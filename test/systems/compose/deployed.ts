import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { type Running, running } from '../cluster/support/running.ts'

const PACKAGE = process.env['PETREL_TEST_PACKAGE'] ?? ROOT
/** Ends only a command that hangs. */
const COMMAND_TIMEOUT_MS = 240_000

/** A system in containers. Commands resolve to their output, and reject unless they exit with 0. */
export interface Deployed {
  readonly folder: string
  /** The first published address. */
  readonly address: string
  readonly petrel: (command: string, ...args: string[]) => Promise<string>
  readonly startClient: (...args: string[]) => Running
  readonly compose: (...args: string[]) => Promise<string>
  readonly docker: (...args: string[]) => Promise<string>
  /** Removes all containers, and creates new ones. */
  readonly recreate: () => Promise<void>
}

export async function deploy(system: string, ...flags: string[]): Promise<Deployed> {
  const folder = temporaryFolder()
  const run = async (program: string, ...args: string[]): Promise<string> => {
    const options = { cwd: folder, timeout: COMMAND_TIMEOUT_MS, maxBuffer: Infinity }
    const { stdout } = await promisify(execFile)(program, args, options)
    return stdout.trim()
  }
  const petrel: Deployed['petrel'] = (command, ...args) =>
    run(process.execPath, join(PACKAGE, 'dist/cli.js'), command, system, ...args)
  const compose: Deployed['compose'] = (...args) =>
    run('docker-compose', '--progress', 'quiet', '-f', `petrel-data/${system}/compose.yaml`, ...args)
  const { published } = JSON.parse(await petrel('setup', '--compose', '--json', ...flags))
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(await compose('logs', '--tail', '15'))
    await compose('down', '--volumes')
  }, COMMAND_TIMEOUT_MS)
  await compose('up', '--build', '--wait')
  return {
    folder,
    address: published[0],
    petrel,
    compose,
    docker: (...args) => run('docker', ...args),
    startClient: (...args) => running(['client', system, ...args], folder, {}, PACKAGE),
    recreate: async () => {
      await compose('down')
      expect(await compose('ps', '--all', '--quiet')).toBe('')
      await compose('up', '--wait')
    },
  }
}
