/**
 * Builds a page. No build is kept for a later process, because nobody can list its inputs: a configuration or a plugin
 * may read any file or variable.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import { PETREL } from '../../../nodejs/host/stacks.ts'
import { announceWork } from '../../../nodejs/helpers/long-work.ts'
import type { BuildOptions, BuildRequest, Bundle } from './bundle.ts'

const BUILDER = join(PETREL, 'async-nodes/browser/page/vite-build.js')
/** The host's own values of these would make the page differ between computers and test runners. */
const HOST_VARIABLE = /^(?:VITE_|VITEST|JEST_|NODE_ENV$|NODE_OPTIONS$|TEST$|MODE$|BASE_URL$|DEV$|PROD$|SSR$)/
/** Enough for the end of a compiler's output. */
const MAX_ERROR_LINES = 30
/** The name under which Node copies a thread's bundles to each worker that it starts. */
const SHARED_BUNDLES = 'petrel:page-bundles'

/** By what was built. The workers of a sweep test the bundles of the thread that has started them. */
const inherited = (getEnvironmentData(SHARED_BUNDLES) ?? new Map()) as ReadonlyMap<string, Bundle>
const latest = new Map(inherited)
/** The roles that have been defined, each with the bundles that were built since then. */
const bundlesByRole = new WeakMap<ProgramSpec, Map<string, Bundle>>()
const definedRoles: WeakRef<ProgramSpec>[] = []

/** The folder of a package that a page needs. Throws with the install command if the project lacks it. */
export function findPeer(name: 'vite' | 'jsdom', entry: string): string {
  try {
    return dirname(createRequire(entry).resolve(`${name}/package.json`))
  } catch {
    throw new UsageError('bad-scenario', `A role with page needs ${name}. Run: npm install --save-dev ${name}`)
  }
}

/**
 * Call this when a role with a page is defined. A build that begins later is not stale for it, so the scenarios at the
 * top of a test file share one build.
 */
export function expectPage(spec: ProgramSpec): void {
  if (bundlesByRole.has(spec)) return
  bundlesByRole.set(spec, new Map())
  definedRoles.push(new WeakRef(spec))
}

export function buildPage(entry: string, spec: ProgramSpec, { keepsStyles = false }: BuildOptions = {}): Bundle {
  expectPage(spec)
  const settings = { entry, viteFolder: findPeer('vite', entry), modules: [...spec.modules], keepsStyles }
  const key = JSON.stringify([settings, spec.environment])
  const known = inherited.get(key) ?? bundlesByRole.get(spec)!.get(key)
  if (known !== undefined) return known

  announceWork({ phrase: `Building ${relative(process.cwd(), entry)} with Vite` })
  const bundle = buildInTemporaryFolder(settings, spec.environment)
  share(key, bundle)
  return bundle
}

function share(key: string, bundle: Bundle): void {
  for (const role of definedRoles.flatMap((reference) => reference.deref() ?? [])) {
    const bundles = bundlesByRole.get(role)!
    if (!bundles.has(key)) bundles.set(key, bundle)
  }
  setEnvironmentData(SHARED_BUNDLES, latest.set(key, bundle))
}

function buildInTemporaryFolder(
  settings: Omit<BuildRequest, 'outputFile'>,
  environment: ProgramSpec['environment'],
): Bundle {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-build-'))
  try {
    const outputFile = join(folder, 'bundle.json')
    runBuilder({ ...settings, outputFile }, environment)
    return JSON.parse(readFileSync(outputFile, 'utf8')) as Bundle
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function runBuilder(request: BuildRequest, environment: ProgramSpec['environment']): void {
  const ofHost = Object.entries(process.env).filter(([name]) => !HOST_VARIABLE.test(name))
  const env = { ...Object.fromEntries(ofHost), NODE_ENV: 'production', ...environment }
  const options = { env, encoding: 'utf8', maxBuffer: Infinity } as const
  const { status, stderr, error } = spawnSync(process.execPath, [BUILDER, JSON.stringify(request)], options)
  if (status === 0) return
  const lines = stripVTControlCharacters(error?.message ?? stderr)
    .trim()
    .split('\n')
  const cause = lines.slice(-MAX_ERROR_LINES).join('\n')
  throw new UsageError('bad-scenario', `Vite could not build ${request.entry}:\n${cause}`)
}
