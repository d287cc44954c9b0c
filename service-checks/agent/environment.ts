/** Makes every Node process of a command load an agent: that of `petrel test` or that of `petrel record`. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { markOwner, removeAbandonedFolders } from './abandoned-folders.ts'
import type { AgentSettings } from './protocol.ts'

export interface AgentEnvironment<Settings> {
  /** What the agent's `start` is given. */
  readonly settings: Settings
  readonly variables: NodeJS.ProcessEnv
  remove(): void
}

export interface SuiteEnvironment extends AgentEnvironment<AgentSettings>, Pick<AgentSettings, 'hubPath'> {
  /** Returns the programs that have run, apart from test runners and their launchers. */
  listOtherPrograms(): readonly string[]
}

/** Made by bundle.mjs. */
const AGENT_FILES = { test: 'agent.cjs', record: 'recorder.cjs' }

const IS_WINDOWS = process.platform === 'win32'
/** The path of a Unix socket has at most 103 bytes on macOS, of which Petrel's own part takes 23. */
const MAX_TEMPORARY_PATH_BYTES = 80

/** A task runner must not answer from its cache or hand the work to a daemon, and no tool should call home. */
const TOOL_SETTINGS = {
  TURBO_FORCE: 'true',
  TURBO_DAEMON: 'false',
  NX_SKIP_NX_CACHE: 'true',
  NX_DAEMON: 'false',
  npm_config_update_notifier: 'false',
  CHECKPOINT_DISABLE: '1',
}

function shellLiteral(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`
}

/** Node's own runner takes its concurrency only from the command line, so this shell code rewrites the arguments. */
const ONE_TEST_FILE_AT_A_TIME = `previous=
for word do
  shift
  case "$previous $word" in
    '--test-concurrency '*) set -- "$@" 1 ;;
    "$previous --test-concurrency="*) set -- "$@" --test-concurrency=1 ;;
    *) set -- "$@" "$word" ;;
  esac
  previous=$word
done
case " $* " in *' --test '*) set -- --test-concurrency=1 "$@" ;; esac`

/** A script such as `NODE_OPTIONS=--experimental-vm-modules jest` replaces the variable, so `node` puts the agent back. */
function nodeShim(folder: string, preloadOption: string, isParallel: boolean): string {
  return `#!/bin/sh
${isParallel ? '' : ONE_TEST_FILE_AT_A_TIME}
preload=${shellLiteral(preloadOption)}
case "$NODE_OPTIONS" in *"$preload"*) ;; *) export NODE_OPTIONS="$preload $NODE_OPTIONS" ;; esac
rest=\${PATH##*${shellLiteral(folder)}:}
exec "$(PATH=$rest command -v node || echo ${shellLiteral(process.execPath)})" "$@"
`
}

export function prepareEnvironment(
  options: Omit<AgentSettings, 'hubPath' | 'preloadOption' | 'programsFolder'>,
): SuiteEnvironment {
  const settingsOf = (folder: string, preloadOption: string): AgentSettings => {
    const hubPath = IS_WINDOWS ? `\\\\.\\pipe\\${basename(folder)}` : join(folder, 'hub')
    return { ...options, hubPath, preloadOption, programsFolder: join(folder, 'programs') }
  }
  const environment = prepareAgent('test', settingsOf, options.isParallel === true)
  const { hubPath, programsFolder } = environment.settings
  mkdirSync(programsFolder)
  const readNames = (file: string): string[] =>
    readFileSync(join(programsFolder, file), 'utf8').split('\n').slice(0, -1)
  return { ...environment, hubPath, listOtherPrograms: () => readdirSync(programsFolder).flatMap(readNames).sort() }
}

/** `settingsOf` is given a temporary folder that only its owner can open. */
export function prepareAgent<Settings>(
  command: keyof typeof AGENT_FILES,
  settingsOf: (folder: string, preloadOption: string) => Settings,
  isParallel = true,
): AgentEnvironment<Settings> {
  const parent = IS_WINDOWS || Buffer.byteLength(tmpdir()) <= MAX_TEMPORARY_PATH_BYTES ? tmpdir() : '/tmp'
  removeAbandonedFolders(parent)
  const folder = mkdtempSync(join(parent, `petrel-${command}-`))
  markOwner(folder)
  const [preload, shims] = [join(folder, 'preload.cjs'), join(folder, 'bin')]
  // Unlike --import, --require leaves the loading of the entry file as it is, which tools such as ts-node depend on.
  const preloadOption = `--require ${JSON.stringify(preload)}`
  // The settings are in the file, because Turborepo passes on NODE_OPTIONS but few other variables.
  const settings = settingsOf(folder, preloadOption)
  const agent = fileURLToPath(new URL(AGENT_FILES[command], import.meta.url))
  writeFileSync(preload, `require(${JSON.stringify(agent)}).start(${JSON.stringify(settings)})\n`)
  mkdirSync(shims)
  writeFileSync(join(shims, 'node'), nodeShim(shims, preloadOption, isParallel), { mode: 0o755 })
  const variables = {
    ...process.env,
    ...TOOL_SETTINGS,
    NODE_OPTIONS: `${preloadOption} ${process.env['NODE_OPTIONS'] ?? ''}`,
    ...(!IS_WINDOWS && { PATH: shims + delimiter + (process.env['PATH'] ?? '') }),
  }
  const remove = (): void => {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
    // A process that a signal has ended leaves its copy of an SQLite file.
    removeAbandonedFolders(tmpdir())
  }
  return { settings, variables, remove }
}
