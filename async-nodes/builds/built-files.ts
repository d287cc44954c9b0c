/** Finds out whether a file is the output of a build, and which files that build reads. */
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { linkedSourceMap } from '../../nodejs/modules/source-maps.ts'

export interface Build {
  /** The files that the build has written, of which the newest gives its time. */
  readonly outputs: readonly string[]
  readonly sources: readonly string[]
}

/** The package that has built a file, and the folder of that package into which it builds. */
interface Builder {
  readonly root: string
  readonly outputFolder: string
}

const USUAL_OUTPUT_FOLDER = /^(?:dist|build|out|\.next|\.output)$/
const OUTPUT_FILE = /\.(?:[cm]?js|html)$/
const SOURCE_FILE = /\.(?:[cm]?[jt]sx?|vue|svelte|astro|mdx|html|css|scss)$/
/** A change to these needs no build. */
const OTHER_FILE = /\.(?:test|spec|stories|config|d)\.\w+$/
const OTHER_FOLDER = /^(?:\..*|node_modules|(?:__)?(?:tests?|mocks)(?:__)?|simulation|e2e|coverage)$/
const OTHER_TOP_FOLDER = /^(?:docs|scripts|examples)$/

/** Undefined for a file that may be written by hand. */
export function findBuild(file: string): Build | undefined {
  if (file.split(sep).includes('node_modules')) return undefined
  const mapped = listMappedSources(file)
  const builder = findBuilder(file, mapped)
  if (builder === undefined) return mapped.length === 0 ? undefined : { outputs: [file], sources: mapped }
  const { root, outputFolder } = builder
  // An incremental build writes only the files that have changed.
  const outputs = listFiles(join(root, outputFolder), (name) => name === 'node_modules' || name === 'cache')
  return { outputs: outputs.filter((one) => OUTPUT_FILE.test(one)), sources: [...mapped, ...listSources(builder)] }
}

function listMappedSources(file: string): readonly string[] {
  const sources = linkedSourceMap(file, readFileSync(file, 'utf8'))?.sources.map((url) => fileURLToPath(url)) ?? []
  return sources.filter((one) => one !== file && !one.split(sep).includes('node_modules') && existsSync(one))
}

/** A server that a framework builds has a package.json of its own, so the nearest one may not be the builder's. */
function findBuilder(file: string, mapped: readonly string[]): Builder | undefined {
  for (let root = dirname(file); root !== dirname(root); root = dirname(root)) {
    const [outputFolder, ...below] = relative(root, file).split(sep)
    const builder = { root, outputFolder: outputFolder! }
    if (below.length > 0 && existsSync(join(root, 'package.json')) && buildsInto(builder, file, mapped)) return builder
  }
  return undefined
}

function buildsInto({ root, outputFolder }: Builder, file: string, mapped: readonly string[]): boolean {
  const topFolders = mapped.map((source) => relative(root, source).split(sep)[0])
  if (topFolders.some((folder) => folder !== '..') && !topFolders.includes(outputFolder)) return true
  const { scripts = {} } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts?: object }
  const commands = Object.entries(scripts).flatMap(([name, command]) => (/build|compile/.test(name) ? command : []))
  if (commands.length === 0 || gitAgrees(root, 'ls-files', '--error-unmatch', file)) return false
  if (USUAL_OUTPUT_FOLDER.test(outputFolder)) return true
  // A developer may keep a server of their own out of Git, so the settings of the build must name the folder too.
  const isIgnored = gitAgrees(root, 'check-ignore', file) && !gitAgrees(root, 'check-ignore', 'package.json')
  return (
    isIgnored &&
    [...commands, ...readSettings(root)]
      .join(' ')
      .split(/[^\w.-]+/)
      .includes(outputFolder)
  )
}

/** Leaves out the settings of tests, which name every server that they run. */
function readSettings(root: string): readonly string[] {
  const isOfBuild = (name: string): boolean =>
    /config\./.test(name) && !/^(?:petrel|vitest|jest|playwright|eslint)/.test(name)
  const files = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isFile() && isOfBuild(entry.name))
  return files.map(({ name }) => readFileSync(join(root, name), 'utf8'))
}

function listSources({ root, outputFolder }: Builder): readonly string[] {
  const isOtherTopFolder = (name: string): boolean =>
    name === outputFolder || USUAL_OUTPUT_FOLDER.test(name) || OTHER_TOP_FOLDER.test(name)
  const isSkipped = (name: string, parent: string): boolean =>
    OTHER_FOLDER.test(name) ||
    (parent === root && isOtherTopFolder(name)) ||
    existsSync(join(parent, name, 'package.json'))
  const files = listFiles(root, isSkipped).filter((one) => SOURCE_FILE.test(one) && !OTHER_FILE.test(one))
  // Other tools write the files that Git ignores.
  const options = { cwd: root, input: files.join('\0'), encoding: 'utf8' } as const
  const ignored = new Set(spawnSync('git', ['check-ignore', '--stdin', '-z'], options).stdout?.split('\0'))
  return files.filter((one) => !ignored.has(one))
}

function listFiles(folder: string, isSkipped: (name: string, parent: string) => boolean): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return isSkipped(entry.name, folder) ? [] : listFiles(path, isSkipped)
    return entry.isFile() ? [path] : []
  })
}

/** False without Git or a repository too. */
function gitAgrees(folder: string, ...command: readonly string[]): boolean {
  return spawnSync('git', command, { cwd: folder, stdio: 'ignore' }).status === 0
}
