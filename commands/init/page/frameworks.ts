/** The frameworks whose pages come from their own server, and how each server is run. */
import { existsSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { foldersUpFrom, installed } from '../../service/package-file.ts'
import { type Command, startCommands } from '../../service/scripts.ts'
import type { Project } from './project.ts'
import { nextStarts, nuxtStarts, reactRouterStarts, svelteKitStarts } from './starts.ts'

export const SERVER_HOST = 'web'
export const SERVER_PORT = 3000
export const SERVER_ORIGIN = `http://${SERVER_HOST}:${SERVER_PORT}`

/** A framework's production server. Paths are absolute, and need not exist yet. */
export interface BuiltServer {
  readonly command: Command
  /** The file that shows that the application has been built. */
  readonly output: string
  /** The path below which the application lives, such as `/shop`. */
  readonly basePath: string | undefined
  /** True if the build gives the server a package.json of its own. */
  readonly isPackage: boolean
  readonly env: Readonly<Record<string, string>>
  /** Settings that the project must change before its build has this server. */
  readonly obstacles: readonly string[]
  readonly packages?: readonly string[]
  /** Folders that the server needs and the build does not put beside it. */
  readonly copies?: readonly { readonly from: string; readonly to: string }[]
}

export interface Framework {
  readonly name: string
  /** The package by which it is recognized. */
  readonly marker: string
  /** For a project without a build script. */
  readonly buildCommand: string
  readonly server: (project: Project) => BuiltServer
  readonly starts: (project: Project) => readonly string[]
}

const NEXT_SETTINGS = 'required-server-files.json'
const LOCKFILES = ['package-lock.json', 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock', 'bun.lockb']

const FRAMEWORKS: readonly Framework[] = [
  { name: 'Next.js', marker: 'next', buildCommand: 'next build', server: nextServer, starts: nextStarts },
  { name: 'Nuxt', marker: 'nuxt', buildCommand: 'nuxt build', server: nuxtServer, starts: nuxtStarts },
  {
    name: 'SvelteKit',
    marker: '@sveltejs/kit',
    buildCommand: 'vite build',
    server: svelteKitServer,
    starts: svelteKitStarts,
  },
  {
    name: 'React Router',
    marker: '@react-router/dev',
    buildCommand: 'react-router build',
    server: reactRouterServer,
    starts: reactRouterStarts,
  },
]

export function frameworkOf(project: Project): Framework | undefined {
  return FRAMEWORKS.find(({ marker }) => project.uses(marker))
}

function nextServer(project: Project): BuiltServer {
  const { root } = project
  const { distDir, basePath, output } = readNextSettings(project)
  const folder = standaloneFolder(root, distDir)
  const file = join(folder, 'server.js')
  // The setting may have been added since the last build.
  const isStandalone = existsSync(file) || [output, project.readSetting('next.config', 'output')].includes('standalone')
  const staticFolders = [`${distDir}/static`, ...(existsSync(join(root, 'public')) ? ['public'] : [])]
  return {
    command: { file },
    output: file,
    basePath,
    isPackage: true,
    env: { HOSTNAME: '0.0.0.0' },
    obstacles: isStandalone ? [] : ["The test runs the standalone server. Set output: 'standalone' in next.config."],
    copies: staticFolders.map((name) => ({ from: join(root, name), to: join(folder, name) })),
  }
}

function readNextSettings(project: Project): { distDir: string; basePath?: string | undefined; output?: string } {
  const distDir = project.readSetting('next.config', 'distDir') ?? '.next'
  const built = project.findOutput(distDir, NEXT_SETTINGS)
  if (built === undefined) return { distDir, basePath: project.readSetting('next.config', 'basePath') }
  return { ...JSON.parse(project.read(join(built, NEXT_SETTINGS))).config, distDir: built }
}

/** The build repeats the project's path below its workspace, which Next.js takes to be the outermost folder with a lockfile. */
function standaloneFolder(root: string, distDir: string): string {
  const below = (workspace: string): string => join(root, distDir, 'standalone', relative(workspace, root))
  const folders = foldersUpFrom(root)
  const built = folders.find((folder) => existsSync(join(below(folder), 'server.js')))
  const withLockfile = folders.filter((folder) => LOCKFILES.some((name) => existsSync(join(folder, name))))
  return below(built ?? withLockfile.at(-1) ?? root)
}

function nuxtServer(project: Project): BuiltServer {
  const expected = project.readSetting('nuxt.config', 'nitro.output.dir') ?? '.output'
  const built = project.findOutput(expected, 'nitro.json')
  const file = resolve(project.root, built ?? expected, 'server/index.mjs')
  const preset: string =
    built === undefined
      ? (project.readSetting('nuxt.config', 'nitro.preset') ?? 'node-server')
      : JSON.parse(project.read(join(built, 'nitro.json'))).preset
  const runtime = ['nitro/nitro.mjs', '_/nitro.mjs', 'runtime.mjs'].map((name) =>
    project.readIfPresent(built ?? expected, 'server/chunks', name),
  )
  const basePath =
    /"baseURL": *"([^"]*)"/.exec(runtime.join())?.[1] ?? project.readSetting('nuxt.config', 'app.baseURL')
  const obstacle = `The preset ${preset} builds no Node.js server. Build with the variable NITRO_PRESET=node-server, or remove the preset from nuxt.config.`
  const obstacles = /^node[-_]server$/.test(preset) ? [] : [obstacle]
  return { command: { file }, output: file, basePath, isPackage: true, env: {}, obstacles }
}

function svelteKitServer(project: Project): BuiltServer {
  const adapter = '@sveltejs/adapter-node'
  const readSetting = (path: string): string | undefined =>
    project.readSetting('svelte.config', `kit.${path}`) ?? project.readSetting('vite.config', path)
  const expected = readSetting('out') ?? 'build'
  const built = project.findOutput(expected, 'index.js', 'handler.js', 'client')
  const file = resolve(project.root, built ?? expected, 'index.js')
  const manifest = project.readIfPresent(built ?? expected, 'server/manifest.js')
  // The path of the framework's own files is the base and their folder, such as `shop/_app`.
  const [ownPath, ownFolder] = [/app_?path: *"(.*?)"/i, /app_?dir: *"(.*?)"/i].map((one) => one.exec(manifest)?.[1])
  const config = project.readConfig('svelte.config') + project.readConfig('vite.config')
  const obstacle = `The test runs a Node.js server. In your SvelteKit configuration, import the adapter from '${adapter}'.`
  return {
    command: { file },
    output: file,
    basePath: ownPath?.slice(0, -(ownFolder ?? '_app').length) ?? readSetting('paths.base'),
    isPackage: false,
    // Without its origin, SvelteKit refuses every form as cross-site.
    env: { ORIGIN: SERVER_ORIGIN },
    obstacles: built !== undefined || config.includes(adapter) ? [] : [obstacle],
    packages: [adapter],
  }
}

function reactRouterServer(project: Project): BuiltServer {
  const { root, manifest } = project
  const readSetting = (path: string): string | undefined => project.readSetting('react-router.config', path)
  const expected = readSetting('buildDirectory') ?? 'build'
  const build = `${project.findOutput(expected, 'server/index.js', 'client/assets') ?? expected}/server/index.js`
  const builtBase = /\b(?:const|var) basename = "(.*?)"/.exec(project.readIfPresent(build))?.[1]
  const obstacle = 'With ssr: false, the build has no server. Set ssr: true in react-router.config for this build.'
  const server = {
    output: resolve(root, build),
    basePath: builtBase ?? readSetting('basename'),
    isPackage: false,
    env: {},
    obstacles: builtBase === undefined && readSetting('ssr') === 'false' ? [obstacle] : [],
  }
  const hasOwnServer = /\b(?:node|tsx)\s/.test(manifest.scripts?.['start'] ?? '')
  const [own] = hasOwnServer ? startCommands(root) : []
  if (own !== undefined) return { ...server, command: own }
  const program = '.bin/react-router-serve'
  const file = installed(root, program) ?? join(root, 'node_modules', program)
  return { ...server, command: { file, arguments: [build] }, packages: ['@react-router/serve'] }
}
