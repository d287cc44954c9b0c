/** Builds a page once, and keeps the result until one of its inputs changes. */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { performance } from 'node:perf_hooks'
import { stripVTControlCharacters } from 'node:util'
import { threadId } from 'node:worker_threads'
import { UsageError } from '../../../explore/usage-error.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import { PETREL } from '../../../nodejs/host/stacks.ts'
import { isInPackage } from '../../../nodejs/modules/resolve-file.ts'
import { announceWork } from '../../../nodejs/helpers/long-work.ts'
import type { BuildRequest, Bundle } from './bundle.ts'

const BUILDER = join(PETREL, 'async-nodes/browser/page/vite-build.js')
/** The host's own values of these would make the page differ between computers and test runners. */
const HOST_VARIABLE = /^(?:VITE_|VITEST|JEST_|NODE_ENV$|NODE_OPTIONS$|TEST$|MODE$|BASE_URL$|DEV$|PROD$|SSR$)/
/** Enough for the end of a compiler's output. */
const MAX_ERROR_LINES = 30

interface CacheEntry {
  readonly bundle: Bundle
  readonly inputsHash: string
  readonly buildMs: number
}

/** The folder of a package that a page needs. Throws with the install command if the project lacks it. */
export function findPeer(name: 'vite' | 'jsdom', entry: string): string {
  try {
    return dirname(createRequire(entry).resolve(`${name}/package.json`))
  } catch {
    throw new UsageError('bad-scenario', `A role with page needs ${name}. Run: npm install --save-dev ${name}`)
  }
}

export function buildPage(entry: string, { modules, environment, place }: ProgramSpec): Bundle {
  const viteFolder = findPeer('vite', entry)
  const settings = { entry, viteFolder, modules: [...modules] }
  const folder = join(place.root, 'node_modules', '.cache', 'petrel', 'pages')
  const file = join(folder, `${hash(JSON.stringify([settings, environment]))}.json`)
  const cached = readCache(file)
  if (cached !== undefined && cached.inputsHash === hashInputs(cached.bundle, entry)) return cached.bundle

  mkdirSync(folder, { recursive: true })
  const outputFile = `${file}.${process.pid}.${threadId}`
  announceWork({ phrase: `Building ${relative(process.cwd(), entry)} with Vite`, expectedMs: cached?.buildMs })
  const startMs = performance.now()
  runBuilder({ ...settings, outputFile }, environment)
  const bundle = JSON.parse(readFileSync(outputFile, 'utf8')) as Bundle
  const built: CacheEntry = { bundle, inputsHash: hashInputs(bundle, entry), buildMs: performance.now() - startMs }
  writeFileSync(outputFile, JSON.stringify(built))
  renameSync(outputFile, file)
  return bundle
}

function runBuilder(request: BuildRequest, environment: Readonly<Record<string, string>>): void {
  const inherited = Object.entries(process.env).filter(([name]) => !HOST_VARIABLE.test(name))
  const env = { ...Object.fromEntries(inherited), NODE_ENV: 'production', ...environment }
  const options = { env, encoding: 'utf8', maxBuffer: Infinity } as const
  const { status, stderr, error } = spawnSync(process.execPath, [BUILDER, JSON.stringify(request)], options)
  if (status === 0) return
  const lines = stripVTControlCharacters(error?.message ?? stderr)
    .trim()
    .split('\n')
  const cause = lines.slice(-MAX_ERROR_LINES).join('\n')
  throw new UsageError('bad-scenario', `Vite could not build ${request.entry}:\n${cause}`)
}

function readCache(file: string): CacheEntry | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as CacheEntry
  } catch {
    // A missing or damaged entry is built again.
    return undefined
  }
}

/** Covers the names in the source folders too, because `import.meta.glob` finds new files. */
function hashInputs({ inputs }: Bundle, entry: string): string {
  const versions = [BUILDER, ...inputs].map((path) => {
    const { mtimeMs, size } = statSync(path, { throwIfNoEntry: false }) ?? {}
    return [path, mtimeMs, size]
  })
  const folders = new Set(inputs.filter((path) => !isInPackage(path) && existsSync(path)).map(dirname))
  // The top folder also gets reports and logs.
  const listings = [...folders].filter((one) => !entry.startsWith(one)).map((one) => readdirSync(one).sort())
  return hash(JSON.stringify([versions, listings]))
}

function hash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32)
}
