/** Tests that use this run only inside .ci/lib/container-engine.sh, so that they never touch another engine. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { EXTENDED } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { type Running, running } from '../cluster/support/running.ts'

export const PACKAGE = process.env['PETREL_TEST_PACKAGE'] ?? ROOT
export const HAS_ENGINE = process.env['PETREL_TEST_CONTAINERS'] === '1'
export const RUNS_ALL = HAS_ENGINE && EXTENDED
export const LONG = { timeout: 900_000 }
export const PATIENT = { timeout: 120_000, interval: 250 }
/** Ends only a command that hangs. */
const COMMAND_TIMEOUT_MS = 240_000

/** A user's terminal. Commands resolve to their output, and reject unless they exit with 0. */
export interface Terminal {
  readonly folder: string
  readonly code: string
  readonly environment: NodeJS.ProcessEnv
  readonly run: (program: string, ...args: string[]) => Promise<string>
  readonly shell: (line: string) => Promise<string>
  /** Runs a command that must be refused, and returns its message. */
  readonly refusal: (line: string) => Promise<string>
}

/** @param code the package that provides the command `petrel` */
export function openTerminal(code = PACKAGE, folder = temporaryFolder()): Terminal {
  const bin = temporaryFolder()
  writeFileSync(join(bin, 'petrel'), `#!/bin/sh\nexec node '${code}/dist/cli.js' "$@"\n`, { mode: 0o755 })
  const environment = { ...process.env, PATH: `${bin}:${process.env['PATH']}`, HOME: folder, NO_COLOR: '1' }
  const run: Terminal['run'] = async (program, ...args) => {
    const options = { cwd: folder, env: environment, timeout: COMMAND_TIMEOUT_MS, maxBuffer: Infinity }
    const { stdout } = await promisify(execFile)(program, args, options)
    return stdout.trim()
  }
  const shell: Terminal['shell'] = (line) => run('sh', '-c', line)
  return { folder, code, environment, run, shell, refusal: (line) => shell(`${line} 2>&1; [ $? = 64 ]`) }
}

/** The indented commands in a message. */
export function commandsIn(message: string): readonly string[] {
  return [...message.matchAll(/^ {2}((?:petrel|docker|curl|mkdir) .*)$/gm)].map(([, command]) => command!)
}

/** A system in containers. */
export interface Deployed extends Terminal {
  readonly directory: string
  /** The first published address. */
  readonly address: string
  /** The output of `petrel setup`. */
  readonly printed: string
  readonly petrel: (command: string, ...args: string[]) => Promise<string>
  readonly startClient: (...args: string[]) => Running
  readonly compose: (...args: string[]) => Promise<string>
  readonly docker: (...args: string[]) => Promise<string>
  /** Removes all containers, and creates new ones. */
  readonly recreate: () => Promise<void>
}

export function deploy(system: string, ...flags: string[]): Promise<Deployed> {
  return deployBy(openTerminal(), ['petrel setup', system, '--compose', ...flags].join(' '))
}

/** Runs a setup command, and the command that it prints to start the containers. */
export async function deployBy(terminal: Terminal, setupCommand: string): Promise<Deployed> {
  const { folder, code, run, shell } = terminal
  const printed = await shell(setupCommand)
  const [, system = '', directory = ''] = /^(\S+) is set up in (.*)$/m.exec(printed)!
  const compose: Deployed['compose'] = (...args) =>
    run('docker', 'compose', '--progress', 'quiet', '-f', join(directory, 'compose.yaml'), ...args)
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(await compose('logs', '--tail', '15'))
    await compose('down', '--volumes')
  }, COMMAND_TIMEOUT_MS)
  await shell(commandsIn(printed)[0]!)
  return {
    ...terminal,
    directory,
    address: await run('head', '-n', '1', join(directory, 'published-addresses')),
    printed,
    petrel: (command, ...args) => run('petrel', command, system, ...args),
    compose,
    docker: (...args) => run('docker', ...args),
    startClient: (...args) => running(['client', system, ...args], folder, {}, code),
    recreate: async () => {
      await compose('down')
      expect(await compose('ps', '--all', '--quiet')).toBe('')
      await compose('up', '--wait')
    },
  }
}
