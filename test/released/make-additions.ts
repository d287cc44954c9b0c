/**
 * Keeps the interface of a release and what 0.6 added, without the formats that `make.ts` has kept before.
 *
 *     node node_modules/jiti/lib/jiti-cli.mjs test/released/make-additions.ts BUILD NAME POSTGRES_URL
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { interfaceOf } from './support/interface.ts'
import { makeDeclarations } from './support/make-declarations.ts'
import { makeExcuses } from './support/make-excuses.ts'
import { makePrograms, removeKeptPrograms } from './support/make-files.ts'
import { makeSuiteFlags } from './support/make-suite.ts'
import { MODEL_CHECKS, type ModelCheck, runModelCheck } from './support/model-checks.ts'
import { buildAt } from './support/petrel.ts'

const [, , root, name, postgresUrl] = process.argv
if (root === undefined || name === undefined) throw new Error('usage: make-additions.ts BUILD NAME POSTGRES_URL')
const build = buildAt(resolve(root))
const folder = fileURLToPath(new URL(name, import.meta.url))

function keep(file: string, value: unknown): void {
  writeFileSync(join(folder, file), `${JSON.stringify(value, null, 1)}\n`)
}

// This fails if the folder exists, because fixtures are never regenerated.
mkdirSync(folder)
makeExcuses(build, folder)
keep('suite-flags.json', makeSuiteFlags(buildAt(build.root, { DATABASE_URL: postgresUrl }), folder))
keep('interface.json', await interfaceOf(build))
makeDeclarations(build, folder)
makePrograms(build, folder)
removeKeptPrograms(folder)
const checks: Record<string, ModelCheck> = {}
for (const args of MODEL_CHECKS) checks[args] = await runModelCheck(build, folder, args)
keep('model-checks.json', checks)
