import { existsSync, readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { preloadsIn, shellWords } from '../../nodejs/helpers/command-line.ts'
import { resolveFile } from '../../nodejs/modules/resolve-file.ts'
import { installed, readPackage } from './package-file.ts'

/** A Node.js program that a script of package.json runs. Paths are absolute. */
export interface Command {
  readonly file: string
  /** Where it runs, if not in the package of the service. */
  readonly folder?: string
  readonly arguments?: readonly string[]
  readonly preload?: readonly string[]
  readonly envFiles?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

const START_SCRIPTS = ['start', 'start:prod', 'prod', 'dev', 'start:dev', 'serve']
const USUAL_ENTRIES = ['src/main', 'src/server', 'server', 'src/index', 'index', 'src/app', 'app']
const MIGRATION_SCRIPT = /^(?:db:)?migrat(?:e|ions?)(?::(?:up|run|latest|deploy))?$|^bootstrap$/
const GENERATING_SCRIPT = /^(?:pre(?:build|dev|start)|postinstall|codegen|(?:(?:prisma|db):)?generate)$/
/** Commands that run the file among their arguments. */
const RUNNER = /^(?:node|nodemon|tsx|ts-node(?:-dev|-esm)?|tsnd|babel-node|vite-node|pm2(?:-runtime)?)$/
const WRAPPER = /^(?:cross-env|env|exec|npx|dotenvx?|env-cmd|npm|pnpm|yarn|run|--)$/
/** Build tools, and commands that only start others. */
const TOOL =
  /^(?:nest|tsc|turbo|nx|lerna|concurrently|npm-run-all|run-[ps]|rimraf|vite|webpack|tsup|esbuild|pino-pretty|prisma)$/
const FLAG_WITH_VALUE = /^(?:-[rwePC]|--(?:require|import|loader|config|project|tsconfig|env-file|ignore|ext))$/

/** The commands that may start a package's service, likeliest first, or the one that runs the given file. */
export function startCommands(root: string, given?: string): readonly Command[] {
  const scripted = START_SCRIPTS.flatMap((name) => commandsOf(root, name).slice(-1))
  if (given !== undefined) return [scripted.find(({ file }) => file === given) ?? { file: given }]
  const sourcesOf = (paths: readonly string[]): string[] => paths.flatMap((path) => sourceOf(root, path) ?? [])
  const usual = sourcesOf(USUAL_ENTRIES)
  const listening = usual.filter((path) => /\b(?:listen|serve)\(/.test(readFileSync(path, 'utf8')))
  const files = [...sourcesOf([readPackage(root)?.main ?? []].flat()), ...listening, ...usual]
  return distinct([...scripted, ...files.map((file) => ({ file }))])
}

/** The commands of these packages that may create the schema, likeliest first. */
export function migrationCommands(folders: readonly string[]): readonly Command[] {
  return distinct(folders.flatMap((folder) => migrationsOf(folder).map((command) => ({ ...command, folder }))))
}

function migrationsOf(root: string): readonly Command[] {
  const named = Object.keys(readPackage(root)?.scripts ?? {}).filter((name) => MIGRATION_SCRIPT.test(name))
  const before = [...commandsOf(root, 'prestart'), ...commandsOf(root, 'start').slice(0, -1)]
  return distinct([
    ...named.flatMap((name) => commandsOf(root, name).slice(-1)),
    ...before.filter((command) => /migrat|bootstrap/.test(`${basename(command.file)} ${command.arguments}`)),
  ])
}

/** The scripts that may create source files which the service imports. */
export function generatingScripts(root: string): readonly string[] {
  return Object.keys(readPackage(root)?.scripts ?? {}).filter((name) => GENERATING_SCRIPT.test(name))
}

export function distinct(commands: readonly Command[]): readonly Command[] {
  const keys = commands.map(({ file, arguments: items = [] }) => JSON.stringify([file, items]))
  return commands.filter((_command, index) => keys.indexOf(keys[index]!) === index)
}

function commandsOf(
  root: string,
  script: string,
  callers: readonly string[] = [],
  more: readonly string[] = [],
): readonly Command[] {
  const { scripts = {} } = readPackage(root) ?? {}
  if (typeof scripts[script] !== 'string' || callers.includes(script)) return []
  const segments: string[][] = [[]]
  for (const word of [...shellWords(scripts[script]), ...more])
    if (/^[;&|<>]+$/.test(word)) segments.push([])
    else segments.at(-1)!.push(word)
  return segments.flatMap((words) => {
    const isEnvFile = (_word: string, at: number): boolean => /^-[ef]$/.test(words[at - 1] ?? '')
    const prefix = words.slice(
      0,
      words.findIndex((word, at) => !WRAPPER.test(word) && !/^-|^\w+=/.test(word) && !isEnvFile(word, at)),
    )
    const [name = '', ...rest] = words.slice(prefix.length).filter((word) => word !== '--')
    const env = Object.fromEntries(
      prefix.filter((word) => /^\w+=[^$]*$/.test(word)).map((word) => word.split(/=(.*)/s)),
    )
    const isScript = prefix.some((word) => /^(?:p?npm|yarn)$/.test(word)) && name in scripts
    return (isScript ? commandsOf(root, name, [...callers, script], rest) : commandOf(root, name, rest)).map(
      (command) =>
        Object.assign(command, {
          env: { ...env, ...command.env },
          envFiles: [...prefix.filter(isEnvFile), ...(command.envFiles ?? [])]
            .map((path) => resolve(root, path))
            .filter((path) => existsSync(path)),
        }),
    )
  })
}

function commandOf(root: string, name: string, items: readonly string[]): readonly Command[] {
  if (!RUNNER.test(basename(name))) {
    const file = TOOL.test(name) || name === '' ? undefined : installed(root, join('.bin', basename(name)))
    return file === undefined ? [] : [{ file, arguments: items.map((item) => item.replace(/^\$\{?PORT.*/, '3000')) }]
  }
  const words = items.flatMap((item) => /^(--[\w-]+)=(.*)/.exec(item)?.slice(1) ?? item)
  const isWatched = (at: number): boolean => name === 'nodemon' && items[at - 1] === '--watch'
  const at = items.findIndex(
    (item, index) => !FLAG_WITH_VALUE.test(items[index - 1] ?? '') && !isWatched(index) && sourceOf(root, item),
  )
  if (at < 0) return []
  const envFiles = words.filter((_word, index) => words[index - 1]?.startsWith('--env-file'))
  return [
    {
      file: sourceOf(root, items[at]!)!,
      arguments: items.slice(at + 1),
      preload: preloadsIn(items.slice(0, at)),
      envFiles,
    },
  ]
}

/** Sources come before build output, which may be stale. */
function sourceOf(root: string, given: string): string | undefined {
  const path = given === '.' ? (readPackage(root)?.main ?? 'index') : given
  return [path.replace(/^(?:\.\/)?(?:dist|build|lib|out)\/(?:src\/)?/, 'src/'), path]
    .map((one) => resolveFile(resolve(root, one)))
    .find((file) => file !== undefined && !file.endsWith('.json'))
}
