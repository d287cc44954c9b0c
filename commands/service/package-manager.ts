/** Words commands for the package manager that a project uses. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { quoted } from '../../reports/text/quoted.ts'
import { type PackageFile, readPackage } from './package-file.ts'

export interface PackageManager {
  readonly name: 'npm' | 'pnpm' | 'yarn'
  /** Adds development dependencies. */
  readonly add: string
  /** Runs the program of an installed package. */
  readonly exec: string
}

const NPM: PackageManager = { name: 'npm', add: 'npm install --save-dev', exec: 'npx' }
const MANAGERS: readonly (readonly [manager: PackageManager, files: readonly string[]])[] = [
  [{ name: 'pnpm', add: 'pnpm add --save-dev', exec: 'pnpm exec' }, ['pnpm-lock.yaml', 'pnpm-workspace.yaml']],
  [{ name: 'yarn', add: 'yarn add --dev', exec: 'yarn' }, ['yarn.lock']],
  [NPM, ['package-lock.json']],
]

/** The scripts that most likely call the API come first. */
const TEST_SCRIPTS = [/^(?:test[:-])?(?:e2e|integration|api)$/, /^test$/]
/** What `npm init` writes, and similar scripts that run nothing. */
const PLACEHOLDER = /^\s*(?:echo\b[^&|;]*(?:(?:&&|;)\s*exit \d+)?|exit \d+|true)?\s*$/

export function packageManagerOf(root: string): PackageManager {
  const manager = nearestManager(root)
  // pnpm refuses to add to the root of a workspace unless it is told to.
  const isPnpmRoot = manager.name === 'pnpm' && existsSync(join(root, 'pnpm-workspace.yaml'))
  return isPnpmRoot ? { ...manager, add: `${manager.add} --workspace-root` } : manager
}

function nearestManager(folder: string): PackageManager {
  const declared = readPackage(folder)?.packageManager?.split('@')[0]
  const [manager] =
    MANAGERS.find(([{ name }]) => name === declared) ??
    MANAGERS.find(([, files]) => files.some((file) => existsSync(join(folder, file)))) ??
    []
  const isTop = folder === dirname(folder) || existsSync(join(folder, '.git'))
  return manager ?? (isTop ? NPM : nearestManager(dirname(folder)))
}

/** The command that runs the project's tests of its API. Undefined if it has none. */
export function testCommandOf({ scripts = {} }: PackageFile = {}, { name }: PackageManager = NPM): string | undefined {
  const names = Object.keys(scripts).filter((one) => !PLACEHOLDER.test(scripts[one]!))
  const [script] = TEST_SCRIPTS.flatMap((pattern) => names.filter((one) => pattern.test(one)))
  return script && `${name} ${script === 'test' ? script : `run ${quoted(script)}`}`
}
