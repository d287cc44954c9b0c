/**
 * Keeps the interface of a release and its tokens of async nodes, without the formats that earlier releases have kept.
 *
 *     node node_modules/jiti/lib/jiti-cli.mjs test/released/make-additions.ts BUILD NAME
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { interfaceOf } from './support/interface.ts'
import { makeAsync } from './support/make-async.ts'
import { makeDeclarations } from './support/make-declarations.ts'
import { makePrograms, removeKeptPrograms } from './support/make-files.ts'
import { buildAt } from './support/petrel.ts'

const [, , root, name] = process.argv
if (root === undefined || name === undefined) throw new Error('usage: make-additions.ts BUILD NAME')
const build = buildAt(resolve(root))
const folder = fileURLToPath(new URL(name, import.meta.url))

// This fails if the folder exists, because fixtures are never regenerated.
mkdirSync(folder)
makeAsync(build, folder)
writeFileSync(join(folder, 'interface.json'), `${JSON.stringify(await interfaceOf(build), null, 1)}\n`)
makeDeclarations(build, folder)
makePrograms(build, folder)
removeKeptPrograms(folder)
