/**
 * Finds the programs of a command that are neither test runners nor launchers. Node.js itself is not among them, because
 * the agent in that process reports what it runs.
 */
import { existsSync } from 'node:fs'
import { basename, delimiter, join } from 'node:path'

export const RUNNERS: ReadonlySet<string> = new Set(['vitest', 'jest', 'jest-cli', 'mocha'])
/** These packages start another command, which the agent then inspects. */
export const LAUNCHERS: ReadonlySet<string> = new Set(
  'npm pnpm yarn corepack npm-run-all npm-run-all2 cross-env dotenv-cli env-cmd tsx c8 nyc'.split(' '),
)

/** The commands that those packages install. */
const PACKAGE_COMMANDS = new Set([...RUNNERS, ...LAUNCHERS, '_mocha', 'run-s', 'run-p', 'dotenv'])
const NODE_PROGRAMS = new Set(['node', 'npm', 'npx', 'pnpm', 'yarn', 'corepack'])
/** These commands change nothing outside their shell. pnpm runs `ps` after a script has failed. */
const INERT_PROGRAMS = new Set(['cd', 'echo', 'exit', 'export', 'false', 'ps', 'set', 'sleep', 'true', 'unset'])
const SHELLS = new Set(['sh', 'bash', 'dash', 'zsh'])
/** These words come before the program that does the work. */
const PREFIX = /^(?:\w+=.*|env|exec|time|cross-env)$/s
const QUOTED = /'[^']*'|"(?:[^"\\]|\\.)*"/g
const SUBSTITUTION = /^".*(?:\$\(|`)/s
const REDIRECTION = /\d?>&\d|&>/g
const SEPARATOR = /[;&|()`\n]/
const PACKAGE_PROGRAMS = /node_modules[\\/]/

/** @param path the search path of the command */
export function findOthersInCommand(command: readonly string[], path: string): readonly string[] {
  const [program, option, script] = command.slice(command.findIndex((word) => !PREFIX.test(word)))
  if (program === undefined) return []
  const name = basename(program).replace(/\.(?:exe|cmd)$/i, '')
  if (SHELLS.has(name) && option === '-c' && script !== undefined) return findOthersInScript(script, path)
  // Node's `shell` option gives cmd.exe its script in quotes.
  if (name === 'cmd' && command.includes('/c'))
    return findOthersInScript(command.at(-1)!.replace(/^"(.*)"$/s, '$1'), path)
  if (NODE_PROGRAMS.has(name) || INERT_PROGRAMS.has(name)) return []
  return PACKAGE_COMMANDS.has(name) && isOfPackage(program, path) ? [] : [name]
}

/** Shell syntax that this does not know, such as a loop, counts as a program. */
function findOthersInScript(script: string, path: string): readonly string[] {
  const unquoted = script.replaceAll(QUOTED, (quoted) => {
    const text = quoted.slice(1, -1)
    return SUBSTITUTION.test(quoted) ? text : text.replaceAll(/[\s;&|()`]/g, '_')
  })
  const commands = unquoted.replaceAll(REDIRECTION, '>').split(SEPARATOR)
  return commands.flatMap((command) => {
    const words = command.split(/\s+/).filter((word) => word !== '')
    const program = words.find((word) => !PREFIX.test(word))
    return program === undefined ? [] : findOthersInCommand([program], path)
  })
}

function isOfPackage(program: string, path: string): boolean {
  const folders = path.split(delimiter).filter((folder) => PACKAGE_PROGRAMS.test(folder))
  return PACKAGE_PROGRAMS.test(program) || folders.some((folder) => existsSync(join(folder, program)))
}
