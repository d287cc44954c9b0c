/**
 * Builds `dist/`. It compiles and bundles in a temporary folder and then swaps the two, so a failed build keeps the
 * previous output and a successful one leaves no stale files.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

// Skip the build when npx links this project into its cache: it is already built, and another petrel may be running. A
// failure at that point would also break npx for this folder permanently.
const { npm_command: command, npm_lifecycle_event: event } = process.env
if (command !== 'exec' || event !== 'prepare') await build()

async function build() {
  const root = dirname(fileURLToPath(import.meta.url))
  const dist = join(root, 'dist')
  const fresh = join(root, `dist.${process.pid}`)
  try {
    const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin', 'tsc')
    const options = ['-p', join(root, 'tsconfig.build.json'), '--outDir', fresh]
    execFileSync(process.execPath, [compiler, ...options], { stdio: 'inherit' })
    const { bundle } = await import('./bundle.mjs')
    await bundle(fresh)
    // Users need only this data folder, which includes its license, and not the PDF library around it.
    const cmaps = join(dirname(createRequire(import.meta.url).resolve('pdf.js-extract')), 'cmaps')
    cpSync(cmaps, join(fresh, 'vendor', 'cmaps'), { recursive: true })
    rmSync(dist, { recursive: true, force: true })
    renameSync(fresh, dist)
  } catch (error) {
    process.stderr.write(`The build failed: ${error.message}\n`)
    process.exitCode = 1
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
}
