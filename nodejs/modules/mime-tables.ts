import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { compileFunction } from 'node:vm'

/** SHA-256 of `index.js` in mime-types 2.1.35 and 3.0.2, whose tables depend on nothing but mime-db. */
const KNOWN_SOURCES = new Set([
  '8cfccaac306beb650d60c7f069ae0f4b39d648f1e3914696b18c133ab33e6419',
  '7de0cc894fd1d45cc9e4d0b5ad76d00aca6cb04966bed947bdfbf7d710c61c06',
])
const LOAD = "var db = require('mime-db')"
const POPULATE = 'populateMaps(exports.extensions, exports.types)'
const DATABASE = 'mime-db/db.json'

interface Tables {
  readonly types?: object
  readonly extensions?: object
  readonly _extensionConflicts?: readonly unknown[]
}

/**
 * Express, Koa and NestJS load mime-types, which builds its tables on every start and takes as long as the rest of
 * Express. This writes the result into its source, without moving any line. Other modules and versions are unchanged.
 */
export function withMimeTables(file: string, source: string): string {
  if (!source.includes(POPULATE) || !KNOWN_SOURCES.has(createHash('sha256').update(source).digest('hex'))) return source
  const { types, extensions, _extensionConflicts: conflicts } = computeTables(file, source)
  if (extensions === undefined) return source
  const loaded = `require.cache[require.resolve('${DATABASE}')]`
  const assign = [
    `exports.types = Object.setPrototypeOf(${JSON.stringify(types)}, null)`,
    `${JSON.stringify(Object.keys(extensions))}.forEach((type) => { exports.extensions[type] = db[type].extensions })`,
    conflicts === undefined ? '' : `exports._extensionConflicts = ${JSON.stringify(conflicts)}`,
  ]
  // A program that has loaded or replaced mime-db may have added types of its own.
  return source
    .replace(LOAD, `var isFirstUse = !${loaded}; ${LOAD}`)
    .replace(POPULATE, () => `if (isFirstUse && db === ${loaded}?.exports) { ${assign.join('; ')} } else ${POPULATE}`)
}

function computeTables(file: string, source: string): Tables {
  const nodeRequire = createRequire(file)
  const require = (name: string): unknown =>
    name === 'mime-db' ? JSON.parse(readFileSync(nodeRequire.resolve(DATABASE), 'utf8')) : nodeRequire(name)
  const tables: Tables = {}
  try {
    compileFunction(source, ['exports', 'require'])(tables, require)
    return tables
  } catch {
    // The program reports a broken installation when it runs the original code.
    return {}
  }
}
