/**
 * Keeps the compiled files that nothing loads out of the package, by listing them in `.npmignore` files. Most only
 * re-export from a chunk (see bundle.mjs). They stay in a clone, whose tests and tools import them.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, posix, sep } from 'node:path'
import picomatch from 'picomatch'

const ROOT = join(import.meta.dirname, '..')
const CODE_FILE = /\.c?js$/
/** Any quoted name of a script counts, because workers and child processes are started by path and not imported. */
const QUOTED_SCRIPT = /(?<=["'`])[\w@./-]+\.c?js(?=["'`])/g
/** A path such as `./${protocol}-server.js`, which names every script that fits it. */
const COMPUTED_PATH = /(?<=`)\.\.?\/[\w./-]*\$\{[^`]*(?=`, import\.meta\.url)/g

/** `dist` is the folder of a finished build, under any name. */
export function markUnshipped(dist) {
  const files = new Map([...codeFilesIn(dist, 'dist'), ...codeFilesIn(join(ROOT, 'bin'), 'bin')])
  const paths = [...files.keys()].sort()
  const loaded = new Set([...exportedPaths(), ...paths.filter((path) => path.startsWith('bin/'))])
  for (const path of loaded) {
    const code = readFileSync(files.get(path), 'utf8')
    const named = (code.match(QUOTED_SCRIPT) ?? []).flatMap((name) => pathsNamed(name, path, files))
    const computed = (code.match(COMPUTED_PATH) ?? []).flatMap((template) => pathsFitting(template, path, paths))
    for (const target of [...named, ...computed]) loaded.add(target)
  }
  const unshipped = paths.filter((path) => !loaded.has(path))
  // npm tries every rule of a list on every file below it, so one long list would make packing twice as slow.
  for (const [folder, inFolder] of Map.groupBy(unshipped, (path) => dirname(files.get(path)))) {
    const rules = inFolder.map((path) => `/${posix.basename(path)}\n`)
    writeFileSync(join(folder, '.npmignore'), rules.join(''))
  }
}

/** Pairs the path that each script has in the package with its place on disk. */
function codeFilesIn(folder, nameInPackage) {
  const names = readdirSync(folder, { recursive: true }).filter((name) => CODE_FILE.test(name))
  return names.map((name) => [posix.join(nameInPackage, name.replaceAll(sep, '/')), join(folder, name)])
}

function exportedPaths() {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  return Object.values(exports).flatMap((entry) => (entry.default === undefined ? [] : posix.join(entry.default)))
}

/** A name is relative to the file that has it. One like `helpers/worker.js` may instead be joined to any folder. */
function pathsNamed(name, namingPath, files) {
  const beside = posix.join(namingPath, '..', name)
  if (files.has(beside)) return [beside]
  return name.includes('/') ? [...files.keys()].filter((path) => path.endsWith(`/${name}`)) : []
}

function pathsFitting(template, namingPath, paths) {
  const fits = picomatch(posix.join(namingPath, '..', template.replaceAll(/\$\{[^}]*\}/g, '*')))
  return paths.filter((path) => fits(path))
}
