/**
 * Builds `dist/`, without checking types: `npm run typecheck` does that.
 *
 * Usage: node scripts/build.mjs [--if-changed] [--no-declarations]
 */
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const DIST = join(ROOT, 'dist')
const CONFIG = join(ROOT, 'tsconfig.build.json')
const SETTINGS = [
  'scripts/build.mjs',
  'scripts/bundle.mjs',
  'scripts/unshipped.mjs',
  'scripts/vendor.mjs',
  'package-lock.json',
  'tsconfig.base.json',
  'tsconfig.build.json',
]
/** The compiler options that give the same output as tsc does with `tsconfig.base.json`. */
const TRANSFORM_OPTIONS = {
  target: 'es2026',
  tsconfig: false,
  typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: 'rewrite' },
}

const require = createRequire(import.meta.url)

// Skip the build when npx links this project into its cache: it is already built, and another petrel may be running. A
// failure at that point would also break npx for this folder permanently.
const { npm_command: command, npm_lifecycle_event: event } = process.env
if (command !== 'exec' || event !== 'prepare') await build()

async function build() {
  try {
    const options = { 'if-changed': { type: 'boolean' }, 'no-declarations': { type: 'boolean' } }
    const flags = parseArgs({ options }).values
    const { include } = JSON.parse(readFileSync(CONFIG, 'utf8'))
    const sources = include.flatMap((place) => listPaths(join(ROOT, place)))
    if (!flags['if-changed'] || isOutdated(sources)) await buildCode(sources)
    if (!flags['no-declarations'] && !existsSync(join(DIST, 'index.d.ts'))) buildDeclarations()
  } catch (error) {
    process.stderr.write(`The build failed: ${error.message}\n`)
    process.exitCode = 1
  }
}

/** Lists folders too, because a folder's time changes when one of its files is deleted. */
function listPaths(place) {
  if (!statSync(place).isDirectory()) return [place]
  // The application of a benchmark may have its packages installed.
  const names = readdirSync(place).filter((name) => name !== 'node_modules')
  return [place, ...names.flatMap((name) => listPaths(join(place, name)))]
}

function isOutdated(sources) {
  const builtAtMs = statSync(join(DIST, 'cli.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0
  const inputs = [...sources, ...SETTINGS.map((name) => join(ROOT, name))]
  return inputs.some((path) => statSync(path).mtimeMs > builtAtMs)
}

/**
 * Compiles the sources. Works in a temporary folder, so a failed build keeps the previous output and a successful one
 * leaves no stale files.
 */
async function buildCode(sources) {
  const startedAt = new Date()
  const fresh = join(ROOT, `dist.${process.pid}`)
  try {
    await compile(sources, fresh)
    const { bundle } = await import('./bundle.mjs')
    await bundle(fresh)
    const { vendor } = await import('./vendor.mjs')
    await vendor(fresh)
    // Users need only this data folder, which includes its license, and not the PDF library around it.
    const cmaps = join(dirname(require.resolve('pdf.js-extract')), 'cmaps')
    cpSync(cmaps, join(fresh, 'vendor', 'cmaps'), { recursive: true })
    const { markUnshipped } = await import('./unshipped.mjs')
    markUnshipped(fresh)
    // A file that was saved during the build must count as newer than the build.
    utimesSync(join(fresh, 'cli.js'), startedAt, startedAt)
    rmSync(DIST, { recursive: true, force: true })
    renameSync(fresh, DIST)
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
}

async function compile(sources, outputFolder) {
  const { transformSync } = await import('rolldown/utils')
  for (const source of sources) {
    if (!source.endsWith('.ts') || source.endsWith('.d.ts')) continue
    const { code, errors } = transformSync(source, readFileSync(source, 'utf8'), TRANSFORM_OPTIONS)
    if (errors.length > 0) throw new Error(`${source}: ${errors[0].message}`)
    const output = join(outputFolder, relative(ROOT, source).replace(/\.ts$/, '.js'))
    mkdirSync(dirname(output), { recursive: true })
    writeFileSync(output, code)
  }
}

function buildDeclarations() {
  const compiler = join(dirname(require.resolve('typescript/package.json')), 'bin', 'tsc')
  // The compiler is a Go program, which by default spends much of its short life collecting garbage.
  const env = { GOGC: '400', ...process.env }
  try {
    // Several threads repeat each other's work here, and end no sooner.
    execFileSync(process.execPath, [compiler, '-p', CONFIG, '--singleThreaded'], { env, stdio: 'inherit' })
    removeUnreachableDeclarations()
  } catch (error) {
    // The next build takes this file as proof that all declarations exist.
    rmSync(join(DIST, 'index.d.ts'), { force: true })
    throw error
  }
}

/** Keeps the declarations that an entry point of the package refers to, directly or not. */
function removeUnreachableDeclarations() {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  const entries = Object.values(exports).flatMap(({ types }) => types ?? [])
  const reachable = new Set(entries.map((path) => join(ROOT, path)))
  for (const file of reachable) {
    for (const [, stem] of readFileSync(file, 'utf8').matchAll(/['"](\.\.?\/[^'"]+)\.[jt]s['"]/g)) {
      const imported = join(dirname(file), `${stem}.d.ts`)
      // A path in a comment's example matches too.
      if (existsSync(imported)) reachable.add(imported)
    }
  }
  for (const path of listPaths(DIST)) if (path.endsWith('.d.ts') && !reachable.has(path)) rmSync(path)
}
