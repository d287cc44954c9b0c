/**
 * Keeps what a released Petrel stores and offers: see the README beside it.
 *
 *     node node_modules/jiti/lib/jiti-cli.mjs test/released/make.ts BUILD NAME [DATABASE_URL...]
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { documentsOf } from './support/documents.ts'
import { interfaceOf } from './support/interface.ts'
import { makeAsync } from './support/make-async.ts'
import { makeBackups } from './support/make-backups.ts'
import { makeDhtKv, makeRaftKv, makeRecording } from './support/make-clusters.ts'
import { makeExcuses } from './support/make-excuses.ts'
import { makeHistories, makePrograms, makeSweeps, makeTokens, readTokens } from './support/make-files.ts'
import { makeJourneys } from './support/make-journeys.ts'
import { makeLab } from './support/make-lab.ts'
import { makeOperations } from './support/make-operations.ts'
import { makePipeline } from './support/make-pipelines.ts'
import { makeProject } from './support/make-project.ts'
import { makeRegister } from './support/make-register.ts'
import { makeRingRecording } from './support/make-ring-recordings.ts'
import { makeSearch } from './support/make-search.ts'
import { makeServices } from './support/make-services.ts'
import { makeSuite, makeSuiteFlags } from './support/make-suite.ts'
import { MODEL_CHECKS, type ModelCheck, runModelCheck } from './support/model-checks.ts'
import { buildAt } from './support/petrel.ts'

const [, , root, name, ...databaseUrls] = process.argv
if (root === undefined || name === undefined) throw new Error('usage: make.ts BUILD NAME [DATABASE_URL...]')
const build = buildAt(resolve(root))
const folder = fileURLToPath(new URL(name, import.meta.url))
const keep = (file: string, value: unknown): void =>
  writeFileSync(join(folder, file), `${JSON.stringify(value, (_key, item) => (item === Infinity ? '∞' : item), 1)}\n`)

// Fails where the folder is there: what was kept once is never made anew.
mkdirSync(folder)
makePrograms(build, folder)
makeTokens(build, folder)
makeSweeps(build, folder)
makeHistories(build, folder)
await makeRecording(build, folder)
keep('raft-kv.json', await makeRaftKv(build, folder))
keep('dht-kv.json', await makeDhtKv(build, folder))
keep('tokens.json', await readTokens(build, folder))
keep('interface.json', await interfaceOf(build))
keep('documents.json', await documentsOf(build, folder))
makeProject(build, folder)
makeAsync(build, folder)
await makeRegister(build, folder)
await makeBackups(build, folder)
await makePipeline(build, folder, 'coffee-shop', '--transactions 800')
await makePipeline(build, folder, 'bike-rides', '--trips 2500')
await makeSearch(build, folder)
await makeRingRecording(build, folder, 'dht-kv')
await makeRingRecording(build, folder, 'distrisearch')

// These are slow to test, so a release keeps them only if it has changed their formats.
if (databaseUrls.length > 0) {
  makeServices(build, folder)
  makeOperations(build, folder)
  makeJourneys(build, folder, databaseUrls)
  const withPostgres = buildAt(build.root, { DATABASE_URL: databaseUrls.find((url) => url.startsWith('postgres:')) })
  makeSuite(withPostgres, folder)
  keep('suite-flags.json', makeSuiteFlags(withPostgres, folder))
  makeExcuses(build, folder)
  const checks: Record<string, ModelCheck> = {}
  for (const args of MODEL_CHECKS) checks[args] = await runModelCheck(build, folder, args)
  keep('model-checks.json', checks)
  makeLab(build, folder)
}
