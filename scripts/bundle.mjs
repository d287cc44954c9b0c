/**
 * Merges the modules that `petrel` and `petrel/testing` load into a few chunks, because Node spends far longer resolving
 * and linking hundreds of small files than running them.
 *
 * Every merged file stays in place and re-exports from its chunk, so each module exists once however it is imported. A
 * chunk stays in its modules' folder, where the code hash and the stack frame filters expect the code to be.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix, relative, resolve, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseSync } from 'oxc-parser'
import { build } from 'rolldown'

/**
 * The modules that are not merged. The agent finds its own files by their paths, and pages embed the text of functions,
 * which merging may rename.
 */
const NOT_BUNDLED = /^(?:service-checks\/agent|reports\/(?:run-page|timeline))\//
/** Every run needs most of one of these if it needs any. The other areas are merged folder by folder. */
const MERGED_WHOLE = new Set(['sim', 'checks', 'async-nodes'])
/** These keep a file of their own: `user-frame.ts` recognises them by name in stack traces. */
const NOT_MERGED = [
  'sim/process/handlers.js',
  'sim/process/processes.js',
  'sim/process/user-frame.js',
  'explore/run/asked.js',
  'explore/run/run.js',
  'explore/run/watch.js',
]
/** What a process may load on its own. Modules share a chunk only if the same entry points load them. */
const ENTRY_POINTS =
  /^(?:api\/(?:simulator|nodejs|system|replicated)|nodejs\/host\/(?:calls|inlining|microtasks|stop-gate)|nodejs\/modules\/user-files|checks\/index|runner\/runtime\/index|(?:systems|commands)\/[\w-]+\/(?:system|node))\.js$/
/** The command line, which counts as one entry point with the files that declare its commands. */
const COMMAND_LINE = /^(?:cli|bench\/options|commands\/(?:[\w-]+\/)?(?!tls-)[\w-]+-options)\.js$/
/** Further entry points, which divide only the modules that `import 'petrel'` does not load. A pattern counts as one. */
const SERVICE_ENTRY_POINTS = [
  /^runner\/testing\/index\.js$/,
  /^runner\/sweep\/worker\.js$/,
  /^bench\/command\.js$/,
  /^commands\/record\/record\.js$/,
  /^commands\/run\/run\.js$/,
  /^commands\/test\/test\.js$/,
  /^service-checks\/agent\/.*\.js$/,
  /^stores\/databases\/helpers\/clean-up\.js$/,
  /^stores\/databases\/\w+\/(?:client|relay\/server|external\/host|worker)\.js$/,
]

/** Rewrites the compiled files in `dist`. */
export async function bundle(dist) {
  await bundleAgent(dist, 'service-checks/agent/agent.js', 'agent.cjs')
  await bundleAgent(dist, 'service-checks/agent/recorder/agent.js', 'recorder.cjs')
  await mergeModules(dist)
}

/** `petrel test` and `petrel record` load their agents with --require into every process, so each agent is one file. */
async function bundleAgent(dist, input, name) {
  await build({
    input: join(dist, input),
    // The agent only recognises stores. What their definitions load on demand runs in the hub, or in a thread of its own.
    plugins: [{ name: 'static imports only', resolveDynamicImport: () => false }],
    platform: 'node',
    tsconfig: false,
    output: { file: join(dist, 'service-checks', 'agent', name), format: 'cjs', comments: false },
  })
}

async function mergeModules(dist) {
  const loadedBy = staticImportsIn(dist)
  const rootModules = loadedBy('index.js')
  const publicModules = [...loadedBy('index.js', 'runner/testing/index.js')]
  const { ownFolderOf } = await import(pathToFileURL(join(dist, 'sim/process/own-folders.js')).href)
  const isBundled = (path) => path === 'index.js' || ownFolderOf(path)?.isBundled === true
  const modules = new Set(publicModules.filter((path) => isBundled(path) && !NOT_BUNDLED.test(path)))
  const pathOf = (file) => relative(dist, resolve(dist, file)).replaceAll(sep, '/')
  const paths = readdirSync(dist, { recursive: true }).map(pathOf).sort()
  const pathsMatching = (pattern) => paths.filter((path) => pattern.test(path))
  const entryClosures = pathsMatching(ENTRY_POINTS).map((entry) => loadedBy(entry))
  const rootClosures = [loadedBy(...pathsMatching(COMMAND_LINE)), ...entryClosures]
  const serviceClosures = SERVICE_ENTRY_POINTS.map((pattern) => loadedBy(...pathsMatching(pattern)))
  const allClosures = [...serviceClosures, ...rootClosures]
  const chunkOf = (file) => {
    const path = pathOf(file)
    const [area, folder, ...rest] = path.split('/')
    const isWholeArea = MERGED_WHOLE.has(area)
    if ((rest.length === 0 && !isWholeArea) || NOT_MERGED.includes(path)) return undefined
    if (rest.length > 1 && /new URL\(.*import\.meta\.url/.test(readFileSync(join(dist, path), 'utf8')))
      throw new Error(`${path} resolves a path relative to itself. Add it to NOT_MERGED in bundle.mjs.`)
    // Chunks must not import each other in a cycle. Sibling folders never do (see test/tidy), and modules that import
    // an unmerged file are kept apart from those that it imports.
    const loaded = loadedBy(path)
    const closures = rootModules.has(path) ? rootClosures : allClosures
    const traits = [...closures.map((closure) => closure.has(path)), ...NOT_MERGED.map((other) => loaded.has(other))]
    return `${isWholeArea ? area : `${area}/${folder}`}/chunk-${traits.reduce((bits, trait) => bits * 2 + Number(trait), 0).toString(16)}`
  }
  await build({
    cwd: dist,
    input: Object.fromEntries([...modules].map((path) => [path.slice(0, -'.js'.length), join(dist, path)])),
    external: (id, importer, isResolved) =>
      isResolved ? !modules.has(pathOf(id)) : importer !== undefined && !id.startsWith('.'),
    platform: 'node',
    tsconfig: false,
    treeshake: false,
    preserveEntrySignatures: 'allow-extension',
    output: {
      dir: dist,
      chunkFileNames: '[name].js',
      minifyInternalExports: false,
      keepNames: true,
      comments: false,
      codeSplitting: { includeDependenciesRecursively: false, groups: [{ name: chunkOf, debugName: 'folders' }] },
    },
  })
}

/** Returns a function that lists files and everything they import statically, directly or not. */
function staticImportsIn(dist) {
  const known = new Map()
  const importsOf = (path) => {
    const { staticImports, staticExports } = parseSync(path, readFileSync(join(dist, path), 'utf8')).module
    return [...staticImports, ...staticExports.flatMap(({ entries }) => entries)]
      .map(({ moduleRequest }) => moduleRequest?.value ?? '')
      .filter((specifier) => specifier.startsWith('.'))
      .map((specifier) => posix.join(path, '..', specifier))
  }
  return (...entries) => {
    const paths = new Set(entries)
    for (const path of paths) {
      if (!known.has(path)) known.set(path, importsOf(path))
      for (const imported of known.get(path)) paths.add(imported)
    }
    return paths
  }
}
