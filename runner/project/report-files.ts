/** The files that a failure leaves in the folder of reports, and the paths that its report prints. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { LONGEST_TOKEN, scenarioOfToken } from '../tokens/token.ts'
import { RECIPES } from '../../service-checks/reports/operations/remedy-words.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { pagePath, reportsFolder } from './saved-page.ts'
import { packageRoot } from '../../runtime/installation/version.ts'

/** Creates the folder if necessary, in a way that keeps it out of Git. */
export function writeReportFile(path: string, text: string): void {
  if (mkdirSync(reportsFolder(), { recursive: true }) !== undefined)
    writeFileSync(join(reportsFolder(), '.gitignore'), '*\n')
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}

/** Saves a token, and returns what to put in a replay command: its file, or the token itself if that cannot be written. */
export function savedToken(scenario: string, token: string): string {
  return quoted(writeTokenFile(scenario, token))
}

function writeTokenFile(scenario: string, token: string): string {
  const path = pagePath(scenario, token).replace(/\.html$/, '.token')
  try {
    writeReportFile(path, `${token}\n`)
    return path
  } catch {
    return token
  }
}

/** Two rows of 80 columns, less the command that comes before the token. */
const MAX_TERMINAL_TOKEN_LENGTH = 130

/** Where a command is read. A `document`, such as an HTML report, is passed on without the files beside it. */
export type Medium = 'output' | 'document'

/** What a replay command takes: in a terminal, the file of a long token. A log outlives files, so it keeps the token. */
export function replayArgument(token: string, medium: Medium = 'output'): string {
  const maxLength = medium === 'output' && isReadInTerminal() ? MAX_TERMINAL_TOKEN_LENGTH : LONGEST_TOKEN
  return token.length <= maxLength ? token : writeTokenFile(scenarioOfToken(token), token)
}

/** The same, quoted for a shell. */
export function tokenForPeople(token: string, medium: Medium = 'output'): string {
  return quoted(replayArgument(token, medium))
}

/** A worker of vitest has no terminal of its own, and gets `FORCE_TTY` instead. Some CI systems emulate a terminal. */
function isReadInTerminal(): boolean {
  const { CI, FORCE_TTY } = process.env
  return (process.stdout.isTTY || FORCE_TTY === 'true') && (!CI || CI === 'false')
}

/** The path of the manual's recipes, relative to a folder. */
export function recipesFrom(folder: string): string {
  const path = existsSync(RECIPES) ? RECIPES : join(packageRoot(), 'docs/guides/recipes.md')
  return relative(resolve(folder), resolve(path)).replaceAll(sep, '/')
}
