import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { UsageError } from '../sim/validation/usage-error.ts'
import { writeReportFile } from '../runner/project/report-files.ts'
import { reportsFolder } from '../runner/project/saved-page.ts'
import { ExitCode } from '../runner/terminal/exit-code.ts'
import { print } from '../runner/terminal/output.ts'
import type { RunOptions } from './run/run-options.ts'
import { runCommand } from './run/run.ts'

const CONFIG_FILE = 'petrel.config.mjs'
const DATABASE_PACKAGE = 'node-sqlite3-wasm'

/** Checks a copy of the shop, because reports skip the source lines in node_modules and the user should edit it. */
export async function demoCommand(folder: string, options: RunOptions): Promise<number> {
  const config = join(folder, CONFIG_FILE)
  if (!isShop(folder)) copyShop(folder)
  const html = join(reportsFolder(), 'shop.html')
  // This creates the folder of reports, which --html expects to exist.
  writeReportFile(html, '')
  const code = await runCommand([], { ...options, config, html })
  if (code === ExitCode.violated)
    print(
      `\nFix ${join(folder, 'server.mjs')} and run this command again. ${join(folder, 'README.md')} has the answer.`,
    )
  return code
}

function isShop(folder: string): boolean {
  return [CONFIG_FILE, 'shop.test.mjs', 'server.mjs'].every((name) => existsSync(join(folder, name)))
}

function copyShop(folder: string): void {
  if (existsSync(folder) && readdirSync(folder).length > 0)
    throw new UsageError('bad-option', `${folder} is not empty. Name another folder: petrel demo FOLDER`)
  const require = createRequire(import.meta.url)
  const rootOf = (name: string): string => dirname(require.resolve(`${name}/package.json`))
  cpSync(join(rootOf('petrel'), 'examples', 'shop'), folder, { recursive: true })
  // The folder may be outside the project in which Petrel is installed.
  const modules = join(folder, 'node_modules')
  mkdirSync(modules)
  symlinkSync(rootOf(DATABASE_PACKAGE), join(modules, DATABASE_PACKAGE), 'junction')
}
